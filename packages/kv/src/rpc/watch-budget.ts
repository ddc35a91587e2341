/** The memory that a member gives to watches and streams, and to the responses that wait for their clients. */
import { RpcError, type ServerCall, StatusCode } from "@sagong/rpc";
import type { KeyRange } from "../mvcc/key-range.ts";

/** Heap bytes per watch, excluding its keys. Rounded up. */
const WATCH_BYTES = 1_024;
/** Heap bytes per stream of our own HTTP/2, and per stream of the JSON gateway, a lock or an election. */
const STREAM_BYTES = 6 * 1_024;
const RELAYED_STREAM_BYTES = 24 * 1_024;
/** The last part of the heap is only for streams of renewals, so that a flood of watches ends no lease. */
const RENEWAL_SHARE = 1 / 8;
/**
 * Maximum total size of the responses buffered for slow clients, across all of a member's watch
 * streams.
 */
const BYTES_MAX = 256 * 1024 * 1024;

/**
 * Limits the memory of all watch streams. Above the limit, streams with waiting responses accept no
 * more events. Their watchers lag behind, and continue from the store when their clients read
 * again. Streams without waiting responses are not affected.
 *
 * Also limits the heap that watches and open streams use themselves. Further ones are refused.
 */
export class WatchBudget {
  #bytes = 0;
  #heapBytes = 0;
  readonly #heapBytesMax: number;

  /** `heapBytesMax` limits the heap of the watches and streams themselves. Default: no limit. */
  constructor(heapBytesMax: number = Infinity) {
    this.#heapBytesMax = heapBytesMax;
  }

  /** Returns the reason to refuse a new watch or stream, or undefined if there is room. */
  refusal(isRenewal = false): string | undefined {
    const limitBytes = this.#heapBytesMax * (isRenewal ? 1 : 1 - RENEWAL_SHARE);
    if (this.#heapBytes < limitBytes) return undefined;
    return (
      `too many watches and streams: they use ${this.#heapBytes} bytes of the member's heap, expected ` +
      `less than ${Math.floor(limitBytes)}; close some, or raise --max-old-space-size in NODE_OPTIONS`
    );
  }

  /** Counts a watch that begins (1) or ends (-1). */
  countWatch({ start, end = "" }: KeyRange, change: 1 | -1): void {
    this.#heapBytes += change * (WATCH_BYTES + start.length + end.length);
  }

  /** Counts a stream until the returned function is called. Throws `RpcError` if there is no room. */
  openStream(call: Pick<ServerCall, "connection">, isRenewal: boolean): () => void {
    const refusal = this.refusal(isRenewal);
    if (refusal !== undefined) throw new RpcError(StatusCode.resourceExhausted, refusal);
    let bytes = call.connection ? STREAM_BYTES : RELAYED_STREAM_BYTES;
    this.#heapBytes += bytes;
    return () => {
      this.#heapBytes -= bytes;
      bytes = 0;
    };
  }

  get isSpent(): boolean {
    return this.#bytes >= BYTES_MAX;
  }

  add(bytes: number): void {
    this.#bytes += bytes;
  }
}
