/**
 * The outgoing connection to one peer: a queue of messages, and one long-lived stream that sends
 * them in batches, one per turn. Without a stream, messages are dropped, because old raft messages
 * are useless.
 *
 * `flush` passes messages directly to the stream as long as the stream has accepted the earlier
 * ones. Both the bytes that the stream has not accepted (`UNTAKEN_BYTES_MAX`) and the queue behind
 * it are limited. Sending never waits.
 */
import {
  Backoff,
  type BackoffPolicy,
  type Clock,
  errorText,
  type Logger,
  sleep,
} from "@sagong/base";
import {
  type Channel,
  type DuplexCall,
  HealthCheckRequest,
  HealthService,
  RpcError,
  StatusCode,
} from "@sagong/rpc";
import type { Message } from "../core/message.js";
import type { NodeId } from "../core/types.js";
import { type ExchangeAck, type MessageBatch, PeerService } from "../gen/raft.js";
import { ENTRY_FORMAT } from "../storage/entry-format.js";
import { encodeMessages } from "./message-codec.js";
import { OutgoingQueue } from "./outgoing-queue.js";
import type { PeerAddress } from "./transport.js";

interface PeerLinkOptions {
  readonly clusterId: bigint;
  readonly self: PeerAddress;
  readonly peer: NodeId;
  /** The channel to the peer. The link closes it. */
  readonly channel: Channel;
}

interface PeerLinkDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly onUnreachable: () => void;
  readonly onReachable: () => void;
  /** Called when the peer reports that this member is no longer in the group. */
  readonly onRemoved: () => void;
  /** Called from time to time with the round-trip time of a call to the peer. */
  readonly onRoundTrip: (seconds: number) => void;
}

/** Maximum bytes of one batch. A single append may be as large (`maxAppendBytes`). */
const BATCH_BYTES_MAX = 1_048_576;
/**
 * Maximum bytes that may wait for the stream's flow control. Above this limit, only urgent messages
 * are passed on.
 */
const UNTAKEN_BYTES_MAX = 1_048_576;
/**
 * The limit for urgent messages. They are small, but would pile up forever if the peer stopped
 * reading.
 */
const UNTAKEN_URGENT_BYTES_MAX = 2 * UNTAKEN_BYTES_MAX;
/** Milliseconds between measurements of the round-trip time. */
const PROBE_MS = 5_000;
/** Pauses between attempts. They stay short: the next election needs a returning peer, and an attempt is cheap. */
const RETRY: BackoffPolicy = { firstMs: 20, maxMs: 250 };
/**
 * Number of failed attempts (about two seconds) before the first log line. Further lines follow
 * after 16, 32, 64, … attempts.
 */
const FAILURES_TOLD_MIN = 8;

export class PeerLink {
  readonly channel: Channel;
  readonly #options: PeerLinkOptions;
  readonly #dependencies: PeerLinkDependencies;
  readonly #closing = new AbortController();
  readonly #done: Promise<void>;
  readonly #queue = new OutgoingQueue();
  /** Set while the peer accepts messages. */
  #call: DuplexCall<MessageBatch, ExchangeAck> | undefined;
  #connectedMs = 0;
  /** Whether the peer can resume snapshots. Undefined before the first stream. */
  #resumesImages: boolean | undefined;
  /** Total bytes sent by this link, for metrics. */
  #sentBytes = 0;
  #failures = 0;
  #disconnects = 0;
  #untakenBytes = 0;
  readonly #backoff = new Backoff(RETRY);
  /** Ends the pause before the next attempt. */
  #pause = new AbortController();

  constructor(options: PeerLinkOptions, dependencies: PeerLinkDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.channel = options.channel;
    this.#done = this.#run();
  }

  get isConnected(): boolean {
    return this.#call !== undefined;
  }

  /** Monotonic time at which the current stream was opened, or undefined if there is no stream. */
  get connectedSinceMs(): number | undefined {
    return this.#call && this.#connectedMs;
  }

  /** Whether a snapshot can continue after a broken connection. Peers of older releases do not support it. */
  get resumesImages(): boolean {
    return this.#resumesImages ?? false;
  }

  /**
   * Whether the peer ran an older release when it was last connected. Undefined if the peer has
   * never been connected. Older peers do not report their version.
   */
  get isOlder(): boolean | undefined {
    return this.#resumesImages === undefined ? undefined : !this.#resumesImages;
  }

  get sentBytes(): number {
    return this.#sentBytes;
  }

  /** Number of dropped messages. */
  get failures(): number {
    return this.#failures;
  }

  /** Number of streams that have ended. */
  get disconnects(): number {
    return this.#disconnects;
  }

  /**
   * Retries the connection now instead of after the pause. Does nothing if a stream exists or an
   * attempt is in progress.
   */
  reconnect(): void {
    this.#backoff.reset();
    this.#pause.abort(new Error("the peer is reachable"));
  }

  /** Queues a message. Call `flush` once after all messages of a turn. */
  send(message: Message): void {
    if (this.#call && this.#queue.push(message)) return;
    this.#failures++;
    this.#dependencies.onUnreachable();
  }

  flush(): void {
    const call = this.#call;
    if (!call) return;
    while (!this.#queue.isEmpty) {
      const isFull = this.#untakenBytes >= UNTAKEN_BYTES_MAX;
      if (this.#untakenBytes >= UNTAKEN_URGENT_BYTES_MAX) return;
      const messages = isFull ? this.#queue.takeUrgent() : this.#queue.take(BATCH_BYTES_MAX);
      if (messages.length === 0) return;
      this.#sendBatch(call, messages);
    }
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error("closed"));
    this.#pause.abort(new Error("closed"));
    this.#call?.cancel();
    await this.#done;
    await this.channel.close();
  }

  #sendBatch(call: DuplexCall<MessageBatch, ExchangeAck>, messages: readonly Message[]): void {
    const batch = encodeMessages(messages);
    this.#untakenBytes += batch.byteLength;
    this.#sentBytes += batch.byteLength;
    call.send(batch).then(
      () => {
        if (call !== this.#call) return;
        this.#untakenBytes -= batch.byteLength;
        this.flush();
      },
      () => call.cancel(), // The stream has ended. Its reader gets the reason.
    );
  }

  /**
   * Keeps a stream open. Never rejects. Broken streams are normal, and are replaced with new ones.
   */
  async #run(): Promise<void> {
    const { clock, logger } = this.#dependencies;
    const { signal } = this.#closing;
    const peer = this.#options.peer.toString(16);
    let failures = 0;
    while (!signal.aborted) {
      try {
        await this.#runStream();
        this.#backoff.reset();
        failures = 0;
      } catch (error) {
        if (this.#call) {
          this.#backoff.reset();
          failures = 0;
          logger.warn("lost the stream to a peer", { peer, error: errorText(error) });
        } else if (shouldLog(++failures)) {
          logger.warn("cannot reach a peer", { peer, attempts: failures, error: errorText(error) });
        }
      }
      if (this.#call) this.#disconnects++;
      this.#call = undefined;
      this.#queue.clear();
      this.#untakenBytes = 0;
      this.#dependencies.onUnreachable();
      if (signal.aborted) return;
      this.#pause = new AbortController();
      const { signal: pause } = this.#pause;
      await sleep(clock, this.#backoff.nextMs(), pause);
    }
  }

  /** Resolves or rejects when the stream has ended. */
  async #runStream(): Promise<void> {
    const { clusterId, peer, self } = this.#options;
    const call = this.channel.duplex(PeerService.methods.exchange, {
      signal: this.#closing.signal,
    });
    const over = new AbortController();
    try {
      const { nodeId: from, url } = self;
      const hello = call.send({ clusterId, format: ENTRY_FORMAT, from, url, messages: [] });
      hello.catch(() => {}); // The responses then end, too, with the reason.
      for await (const { removed, resumesImages } of call.responses) {
        if (removed) return this.#dependencies.onRemoved();
        this.#resumesImages = resumesImages;
        if (this.#call) continue;
        this.#call = call;
        this.#connectedMs = this.#dependencies.clock.monotonicMs();
        this.#dependencies.logger.info("stream to a peer is up", { peer: peer.toString(16) });
        this.#dependencies.onReachable();
        void this.#measureRoundTrips(over.signal); // `#probe` never rejects.
      }
    } finally {
      over.abort(new Error("the stream is over"));
      call.cancel();
    }
  }

  /**
   * Measures the round-trip time while the stream exists. The loop ends with the stream, not at the
   * next measurement. Otherwise a link that breaks often would have one loop for each former
   * stream.
   */
  async #measureRoundTrips(signal: AbortSignal): Promise<void> {
    const { clock, onRoundTrip } = this.#dependencies;
    while (!signal.aborted) {
      const startedMs = clock.monotonicMs();
      const request = HealthCheckRequest.create();
      const options = { signal, timeoutMs: PROBE_MS };
      const check = this.channel.unary(HealthService.methods.check, request, options);
      if (await waitForAnswer(check)) onRoundTrip((clock.monotonicMs() - startedMs) / 1_000);
      // The stream has ended, and the loop ends with it.
      await sleep(clock, PROBE_MS, signal);
    }
  }
}

/** Whether the peer answered at all. Older peers do not have this method, but their refusal is an answer, too. */
async function waitForAnswer(call: Promise<unknown>): Promise<boolean> {
  try {
    await call;
    return true;
  } catch (error) {
    return error instanceof RpcError && error.code === StatusCode.unimplemented;
  }
}

function shouldLog(failures: number): boolean {
  return failures >= FAILURES_TOLD_MIN && (failures & (failures - 1)) === 0;
}
