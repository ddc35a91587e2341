/**
 * Implements Maintenance.Snapshot: sends the store as an etcd database file, and the file's
 * SHA-256 in the last message. The first message carries the response header from when the snapshot
 * was taken.
 */
import { createHash } from "node:crypto";
import { type Clock, ETCD_API_VERSION } from "@sagong/base";
import { StoreError } from "../errors/store-error.ts";
import type { ResponseHeader, SnapshotResponse } from "../gen/rpc.ts";
import { planDatabase, writeDatabase } from "./bolt/write-database.ts";
import { openSnapshot, type SnapshotState } from "./snapshot-buckets.ts";

interface SnapshotStreamsOptions extends SnapshotState {
  readonly header: (revision: number) => ResponseHeader;
  readonly clock: Clock;
  /** Called after each complete snapshot, with its duration. */
  readonly onSent?: (seconds: number) => void;
}

/** A multiple of the page size. etcd sends 32 KiB, but each message costs time at both ends. */
const MESSAGE_BYTES_MAX = 256 * 1024;
/** Maximum number of concurrent snapshots. Each one reads the whole store twice. */
const STREAMS_MAX = 4;
/**
 * Maximum time that a client may take to read one message. The limit is needed because compacted
 * versions cannot be removed while the stream is open.
 */
const PATIENCE_MS = 60_000;

export class SnapshotStreams {
  readonly #options: SnapshotStreamsOptions;
  #open = 0;

  constructor(options: SnapshotStreamsOptions) {
    this.#options = options;
  }

  /** `signal` is the call's abort signal. Reading stops when the client disconnects. */
  async *stream(signal?: AbortSignal): AsyncGenerator<SnapshotResponse> {
    if (this.#open >= STREAMS_MAX) throw new StoreError("tooManyRequests");
    this.#open++;
    const { clock, header } = this.#options;
    const startedMs = clock.monotonicMs();
    const snapshot = openSnapshot(this.#options);
    const close = (): void => snapshot.close();
    signal?.addEventListener("abort", close, { once: true });
    let timer = clock.schedule(PATIENCE_MS, () => {});
    try {
      const plan = await planDatabase(snapshot.buckets);
      const hash = createHash("sha256");
      const version = ETCD_API_VERSION;
      let remainingBytes = plan.sizeBytes;
      let first: ResponseHeader | undefined = header(snapshot.revision);
      for await (const blob of limitLength(writeDatabase(snapshot.buckets, plan))) {
        hash.update(blob);
        remainingBytes -= blob.length;
        timer.cancel();
        timer = clock.schedule(PATIENCE_MS, close);
        yield { header: first, remainingBytes, blob, version };
        first = undefined;
      }
      yield { header: undefined, remainingBytes: 0, blob: hash.digest(), version };
      this.#options.onSent?.((clock.monotonicMs() - startedMs) / 1_000);
    } finally {
      timer.cancel();
      signal?.removeEventListener("abort", close);
      close();
      this.#open--;
    }
  }
}

async function* limitLength(parts: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for await (const part of parts) {
    for (let at = 0; at < part.length; at += MESSAGE_BYTES_MAX)
      yield part.subarray(at, at + MESSAGE_BYTES_MAX);
  }
}
