/**
 * Combines several endpoints of one store. Calls go to one endpoint until it cannot be reached
 * ("pick first"). If it is safe, a failed call is then repeated at the next endpoint.
 */
import { type Clock, sleep } from "@sagong/base";
import { type Channel, type Metadata, NO_CONNECTION, RpcError, StatusCode } from "@sagong/rpc";
import { ETCD_ERRORS, NOT_APPLIED_TRAILER } from "../errors/etcd-errors.ts";
import type { ClientCallOptions } from "./etcd-client.ts";
import { asEtcdError, EtcdError, isEtcdError } from "./etcd-error.ts";
import { MemberProbe } from "./member-probe.ts";

interface EndpointsDependencies {
  readonly clock: Clock;
  readonly connect: (endpoint: string) => Channel;
  /**
   * If true, the client keeps its endpoint after a timeout. By default, the next call goes to
   * another endpoint.
   */
  readonly staysWhereSlow?: boolean | undefined;
}

export type RetryPolicy =
  /** A read: may be repeated any number of times. */
  | "always"
  /** A write: may be repeated only if it certainly never reached a member. */
  | "not-sent";

/** Makes a member refuse a call, and end a stream, while it has no leader. Otherwise they would wait. */
export const REQUIRE_LEADER: Metadata = { hasleader: "true" };

/** Maximum attempts per call. A call waits for a leader until its deadline, though. */
const MAX_ATTEMPTS = 100;
const RETRY_MS = 25;
const DEFAULT_TIMEOUT_MS = 10_000;
/** OpenSSL's name of the TLS alert. No retry cures it. */
const CERTIFICATE_REQUIRED = "alert certificate required";
const NO_CERTIFICATE = `${NO_CONNECTION}. Last error: the store requires a client certificate, and none was given`;

/** The cause of a call's timeout. */
export class FailedAttempts extends Error {
  /** The URLs that were asked, each with its last failure before the timeout. */
  readonly byEndpoint: ReadonlyMap<string, RpcError | undefined>;

  constructor(byEndpoint: ReadonlyMap<string, RpcError | undefined>) {
    super(`No answer from ${[...byEndpoint.keys()].join(", ")}`);
    this.byEndpoint = byEndpoint;
  }
}

export class Endpoints {
  readonly #clock: Clock;
  readonly #connect: (endpoint: string) => Channel;
  readonly #staysWhereSlow: boolean;
  /**
   * Every endpoint used so far. A former endpoint may still have running calls, and may be used
   * again.
   */
  readonly #known = new Map<string, Channel>();
  /** The endpoints in use. There is at least one. */
  #channels: readonly Channel[];
  /** The URLs of `#channels`. Empty if the caller passed channels. */
  #urls: readonly string[];
  readonly #listeners = new Set<() => void>();
  readonly #probes = new Map<Channel, MemberProbe>();
  #current = 0;
  #isClosed = false;

  /** Accepts URLs or existing channels. */
  constructor(
    endpoints: readonly string[] | readonly Channel[],
    { clock, connect, staysWhereSlow = false }: EndpointsDependencies,
  ) {
    if (endpoints.length === 0) throw new RangeError("Cannot make a client: no endpoint is given");
    this.#clock = clock;
    this.#connect = connect;
    this.#staysWhereSlow = staysWhereSlow;
    this.#urls = endpoints.filter((end) => typeof end === "string");
    this.#channels = endpoints.map((end) => (typeof end === "string" ? this.#channelTo(end) : end));
  }

  get all(): readonly Channel[] {
    return this.#channels;
  }

  get current(): Channel {
    return this.#channels[this.#current] as Channel; // There is at least one channel; see #next.
  }

  /**
   * Sends new calls to `urls`. Keeps the current endpoints if none of `urls` is usable, or if the
   * client was created with channels. A client that uses TLS ignores URLs without TLS, because its
   * calls carry tokens.
   */
  replace(urls: readonly string[]): readonly string[] {
    const usable = this.#urls.every(hasTls) ? urls.filter(hasTls) : urls;
    if (usable.length === 0 || this.#urls.length === 0) return this.#urls;
    const { current } = this;
    this.#urls = usable;
    this.#channels = usable.map((url) => this.#channelTo(url));
    this.#current = Math.max(0, this.#channels.indexOf(current));
    if (this.current !== current) this.#notifyPreferred();
    return usable;
  }

  /** Switches to the next endpoint if `failed` is still in use. */
  leave(failed: Channel): void {
    if (this.current === failed) this.#current = (this.#current + 1) % this.#channels.length;
  }

  /** Sends new calls to `channel`, and notifies streams that use another endpoint. */
  prefer(channel: Channel): void {
    const index = this.#channels.indexOf(channel);
    if (index < 0 || index === this.#current) return;
    this.#current = index;
    this.#notifyPreferred();
  }

  /** Calls `listener` when another endpoint is preferred. Returns a function that removes the listener. */
  onPreferred(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  probeOf(channel: Channel): MemberProbe {
    return this.#probes.getOrInsertComputed(channel, () => new MemberProbe(channel, this.#clock));
  }

  /** Rejects with errors whose `mayHaveHappened` covers all attempts. */
  async call<T>(
    repeat: RetryPolicy,
    options: ClientCallOptions,
    action: (channel: Channel, timeoutMs: number) => Promise<T>,
  ): Promise<T> {
    const deadlineMs = this.#clock.monotonicMs() + (options.timeoutMs ?? DEFAULT_TIMEOUT_MS);
    let mayHaveHappened = false;
    let failures: Map<string, RpcError | undefined> | undefined;
    for (let attempt = 1; ; attempt++) {
      const channel = this.current;
      const leftMs = deadlineMs - this.#clock.monotonicMs();
      try {
        return await action(channel, Math.max(1, leftMs));
      } catch (error) {
        if (!(error instanceof RpcError)) throw error;
        const isTimeout = error.code === StatusCode.deadlineExceeded;
        const url = this.#urls[this.#channels.indexOf(channel)];
        if (url !== undefined) {
          failures ??= new Map();
          failures.set(url, isTimeout ? failures.get(url) : error);
        }
        const isSlow = isTimeout && !this.#staysWhereSlow;
        if (error.code === StatusCode.unavailable || isSlow) this.leave(channel);
        mayHaveHappened ||= repeat !== "always" && !hadNoEffect(error);
        const lacksCertificate =
          attempt >= this.#channels.length && error.message.includes(CERTIFICATE_REQUIRED);
        // A change of any user's permissions makes the store refuse the writes that are under way.
        const isLast =
          (error.code !== StatusCode.unavailable && !isEtcdError(error, "oldAuthRevision")) ||
          lacksCertificate ||
          this.#isClosed ||
          (mayHaveHappened && !options.isRepeatable) ||
          this.#clock.monotonicMs() + RETRY_MS >= deadlineMs ||
          (attempt >= MAX_ATTEMPTS && !isEtcdError(error, "noLeader"));
        if (!isLast) await sleep(this.#clock, RETRY_MS, options.signal);
        if (!isLast && !options.signal?.aborted) continue;
        const text = lacksCertificate ? NO_CERTIFICATE : error.message;
        const { code, trailers } = error;
        const cause = isTimeout && failures ? new FailedAttempts(failures) : error.cause;
        throw asEtcdError(new RpcError(code, text, { cause, trailers, mayHaveHappened }));
      }
    }
  }

  /**
   * Makes a call that does no harm twice, or late. If the member fails its probe meanwhile, the next
   * one is asked, too. The first answer counts, because all members may be merely slow.
   */
  callHedged<T>(
    repeat: RetryPolicy,
    options: ClientCallOptions,
    action: (channel: Channel, timeoutMs: number) => Promise<T>,
  ): Promise<T> {
    if (this.#staysWhereSlow) return this.call(repeat, options, action);
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    let isAnswered = false;
    const attempt = (channel: Channel, timeoutMs: number): Promise<T> => {
      if (isAnswered) return promise;
      const { promise: outcome, resolve: succeed, reject: fail } = Promise.withResolvers<T>();
      const stop = this.probeOf(channel).listen((cause) => {
        // The probe's own text might say that nothing was sent.
        if (cause)
          fail(new RpcError(StatusCode.unavailable, "The member does not answer", { cause }));
      });
      action(channel, timeoutMs).then((answer) => {
        isAnswered = true;
        resolve(answer);
        succeed(answer);
      }, fail);
      return outcome.finally(stop);
    };
    this.call(repeat, options, attempt).then(resolve, reject);
    return promise;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    const all = new Set([...this.#channels, ...this.#known.values()]);
    await Promise.all([...all].map((channel) => channel.close()));
  }

  #channelTo(url: string): Channel {
    return this.#known.getOrInsertComputed(url, () => this.#connect(url));
  }

  #notifyPreferred(): void {
    for (const tell of this.#listeners) tell();
  }
}

/** Statuses with which a store refuses a request as a whole. */
const REFUSALS: ReadonlySet<StatusCode> = new Set([
  StatusCode.invalidArgument,
  StatusCode.notFound,
  StatusCode.permissionDenied,
  StatusCode.resourceExhausted,
  StatusCode.failedPrecondition,
  StatusCode.outOfRange,
  StatusCode.unauthenticated,
]);

/**
 * Whether the call certainly did not reach the log: either no connection was made, or the member
 * rejected the call before proposing it. A closed channel does not count. Closing also ends running
 * calls, and their writes may have been applied.
 */
export function wasNotSent({ message, trailers }: RpcError): boolean {
  const texts = [NO_CONNECTION, "ECONNREFUSED", `etcdserver: ${ETCD_ERRORS.noLeader[1]}`];
  return NOT_APPLIED_TRAILER in trailers || texts.some((text) => message.includes(text));
}

function hadNoEffect(error: RpcError): boolean {
  if (wasNotSent(error)) return true;
  const known = asEtcdError(error);
  // etcd applies the write that exceeds its quota, and then reports the error.
  return known instanceof EtcdError && REFUSALS.has(known.code) && known.reason !== "noSpace";
}

function hasTls(url: string): boolean {
  return url.startsWith("https:");
}
