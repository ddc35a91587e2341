/**
 * The outgoing link to one peer: two long-lived streams, each on its own TCP connection. The bulk
 * stream carries entries, and the control stream everything else. Streams of one connection would
 * not do, because a heartbeat would wait behind the megabytes in the socket's buffer.
 *
 * L1 the link is up only while both streams are. A leader that cannot send entries therefore sends
 *    no heartbeats either, and is replaced.
 * L2 messages are dropped while the link is down, because old raft messages are useless.
 * L3 both streams use the same method and handshake, so the peer need not tell them apart.
 */
import {
  Backoff,
  type BackoffPolicy,
  type Clock,
  EMPTY_BYTES,
  errorText,
  type Logger,
  sleep,
  untilAborted,
} from "@sagong/base";
import { type Channel, HealthCheckRequest, HealthService } from "@sagong/rpc";
import type { Message } from "../core/message.ts";
import type { NodeId } from "../core/types.ts";
import { ENTRY_FORMAT } from "../storage/entry-format.ts";
import { PeerStream } from "./peer-stream.ts";
import type { PeerAddress, PeerCheck } from "./transport.ts";

interface PeerLinkOptions {
  readonly clusterId: bigint;
  readonly self: PeerAddress;
  readonly peer: NodeId;
  readonly check?: PeerCheck | undefined;
  /** Opens a channel to the peer. The link closes it. */
  readonly connect: () => Channel;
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

/** The longest round trip that is measured. */
const PROBE_MS = 5_000;
/** Pauses between measurements. The first ones are short, because a peer that starts answers slowly. */
const PROBES: BackoffPolicy = { firstMs: 250, maxMs: 30_000 };
/** Pauses between attempts. They stay short: the next election needs a returning peer, and an attempt is cheap. */
const RETRY: BackoffPolicy = { firstMs: 20, maxMs: 250 };
/**
 * Number of failed attempts (about two seconds) before the first log line. Further lines follow
 * after 16, 32, 64, … attempts.
 */
const FAILURES_TOLD_MIN = 8;

export class PeerLink {
  /** The peer's declaration for the current streams. */
  bindsProposals = false;
  readonly #options: PeerLinkOptions;
  readonly #dependencies: PeerLinkDependencies;
  readonly #closing = new AbortController();
  readonly #done: Promise<void>;
  readonly #control: PeerStream;
  readonly #bulk: PeerStream;
  /** Set while the peer accepts messages on both streams. */
  #connectedMs: number | undefined;
  #roundTripMs: number | undefined;
  #failures = 0;
  #disconnects = 0;
  readonly #backoff = new Backoff(RETRY);
  /** Ends the pause before the next attempt. */
  #pause = new AbortController();

  constructor(options: PeerLinkOptions, dependencies: PeerLinkDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#control = new PeerStream(options.connect());
    this.#bulk = new PeerStream(options.connect());
    this.#done = this.#run();
  }

  /** The channel for other large transfers. */
  get bulkChannel(): Channel {
    return this.#bulk.channel;
  }

  get isConnected(): boolean {
    return this.#connectedMs !== undefined;
  }

  /** Monotonic time at which the link came up, or undefined if it is down. */
  get connectedSinceMs(): number | undefined {
    return this.#connectedMs;
  }

  /** The shortest round trip since the link last came up. Undefined before the first measurement. */
  get roundTripMs(): number | undefined {
    return this.#roundTripMs;
  }

  get sentBytes(): number {
    return this.#control.sentBytes + this.#bulk.sentBytes;
  }

  /** Number of dropped messages. */
  get failures(): number {
    return this.#failures;
  }

  /** Number of times that the link went down. */
  get disconnects(): number {
    return this.#disconnects;
  }

  /**
   * Retries the connection now instead of after the pause. Does nothing if the link is up or an
   * attempt is in progress.
   */
  reconnect(): void {
    this.#backoff.reset();
    this.#pause.abort(new Error("the peer is reachable"));
  }

  /** Queues a message. Call `flush` once after all messages of a turn. */
  send(message: Message): void {
    const stream = isBulk(message) ? this.#bulk : this.#control;
    if (this.isConnected && stream.push(message)) return;
    this.#failures++;
    this.#dependencies.onUnreachable();
  }

  flush(): void {
    this.#control.flush();
    this.#bulk.flush();
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error("closed"));
    this.#pause.abort(new Error("closed"));
    await this.#done;
    await Promise.all([this.#control.channel.close(), this.#bulk.channel.close()]);
  }

  /** Keeps the streams open. Never rejects. Broken streams are normal, and are replaced. */
  async #run(): Promise<void> {
    const { clock, logger } = this.#dependencies;
    const { signal } = this.#closing;
    const peer = this.#options.peer.toString(16);
    let failures = 0;
    while (!signal.aborted) {
      try {
        await this.#runStreams();
        this.#backoff.reset();
        failures = 0;
      } catch (error) {
        if (this.isConnected) {
          this.#backoff.reset();
          failures = 0;
          logger.warn("lost the stream to a peer", { peer, error: errorText(error) });
        } else if (shouldLog(++failures)) {
          logger.warn("cannot reach a peer", { peer, attempts: failures, error: errorText(error) });
        }
      }
      if (this.isConnected) this.#disconnects++;
      this.#connectedMs = undefined;
      this.#control.cancel();
      this.#bulk.cancel();
      this.#dependencies.onUnreachable();
      if (signal.aborted) return;
      this.#pause = new AbortController();
      const { signal: pause } = this.#pause;
      await sleep(clock, this.#backoff.nextMs(), pause);
    }
  }

  /** Resolves or rejects when one of the streams has ended. */
  async #runStreams(): Promise<void> {
    const { clusterId, self, check } = this.#options;
    const { nodeId: from, url } = self;
    const description = check
      ? await untilAborted(check.describe(), this.#closing.signal)
      : EMPTY_BYTES;
    const hello = { clusterId, format: ENTRY_FORMAT, from, url, description, messages: [] };
    const over = new AbortController();
    const unanswered = new Set([this.#control, this.#bulk]);
    const read = async (stream: PeerStream): Promise<void> => {
      for await (const ack of stream.open(hello, this.#closing.signal)) {
        // A peer of version 0.3.0 accepts everybody, so this end must check, too.
        if (check && !ack.removed) await check.accept(ack.description);
        if (over.signal.aborted) return;
        if (ack.removed) return this.#dependencies.onRemoved();
        this.bindsProposals = ack.bindsProposals;
        if (unanswered.delete(stream) && unanswered.size === 0) this.#onConnected(over.signal);
      }
    };
    try {
      await Promise.race([read(this.#control), read(this.#bulk)]);
    } finally {
      over.abort(new Error("the stream is over"));
    }
  }

  #onConnected(signal: AbortSignal): void {
    const { clock, logger, onReachable } = this.#dependencies;
    this.#connectedMs = clock.monotonicMs();
    logger.info("stream to a peer is up", { peer: this.#options.peer.toString(16) });
    onReachable();
    void this.#measureRoundTrips(signal); // The loop never rejects.
  }

  /**
   * Measures the round-trip time while the link is up. The loop ends with the streams, not at the
   * next measurement. Otherwise a link that breaks often would have one loop for each break.
   */
  async #measureRoundTrips(signal: AbortSignal): Promise<void> {
    const { clock, onRoundTrip } = this.#dependencies;
    const pauses = new Backoff(PROBES);
    let shortestMs = Number.POSITIVE_INFINITY;
    while (!signal.aborted) {
      const startedMs = clock.monotonicMs();
      const request = HealthCheckRequest.create();
      const options = { signal, timeoutMs: PROBE_MS };
      const check = this.#control.channel.unary(HealthService.methods.check, request, options);
      // A failed probe only lacks a figure: the streams report a broken link.
      if (await check.catch(() => undefined)) {
        const tookMs = clock.monotonicMs() - startedMs;
        this.#roundTripMs = shortestMs = Math.min(shortestMs, tookMs);
        onRoundTrip(tookMs / 1_000);
      }
      await sleep(clock, pauses.nextMs(), signal);
    }
  }
}

/** Whether the message has entries. A commit notice counts, because it must follow its appends. */
function isBulk({ kind }: Message): boolean {
  return kind === "append" || kind === "commit" || kind === "propose";
}

function shouldLog(failures: number): boolean {
  return failures >= FAILURES_TOLD_MIN && (failures & (failures - 1)) === 0;
}
