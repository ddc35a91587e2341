/**
 * Elects one of several instances by a Lease. The lease lasts 15 s, and the leader gives up 12 s
 * after its last renewal, as with client-go. It renews every 5 s, and retries after 2 s.
 * The other instances watch the lease, and take it when it is released or has not changed for its
 * duration.
 *
 *   waiting ──lease is free, ours, or unchanged for its duration──▶ leading
 *      ▲──── another holds it, or 12 s since the start of the last renewal ────┘
 *
 * L1 There is never more than one leader. The leader stops 3 s before another instance may take the
 *    lease, even if its calls to the server still hang.
 * L2 `onStart` and `onStop` alternate, and each waits for the previous one. `onWait` is called between
 *    them.
 * L3 The watch only tells when to check the lease. The lease is taken with the version that was read.
 */
import { ifFound, ifUnchanged, isApiError, LEASES, type Stored } from "@sagong/api";
import type { Lease } from "@sagong/api/gen/coordination-v1";
import { microTimeText } from "@sagong/api/meta";
import {
  type Clock,
  errorText,
  type Logger,
  sleep,
  TaskGroup,
  type Timer,
  untilAborted,
  untilNextPeriod,
} from "@sagong/base";
import { Informer } from "../informer/informer.ts";
import type { ObjectClient } from "../object-client.ts";
import { LEASE_SECONDS, ObservedLease } from "./observed-lease.ts";

export interface LeaderElectorOptions {
  /** Name of the Lease. */
  readonly name: string;
  /** Namespace of the Lease. Default: `kube-system`. */
  readonly namespace?: string;
  readonly identity: string;
  /** Called with true when the server forbids the use of the lease, and with false after each use. */
  readonly onRefusal?: (isRefused: boolean) => void;
}

export interface LeaderElectorDependencies {
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called at each check of the lease while another instance leads. Can prepare a quick start. */
  readonly onWait?: () => void;
  /**
   * Starts the work. The start may be slow, because the lease is renewed in the meantime. `signal`
   * is aborted when the leadership ends. `version` is the resource version at which this instance
   * acquired the lease. The previous leader has changed nothing after that version.
   */
  readonly onStart: (signal: AbortSignal, version: string) => Promise<void>;
  readonly onStop: () => Promise<void>;
}

const NAMESPACE = "kube-system";
const RENEW_MS = 5_000;
const RENEW_DEADLINE_MS = 12_000;
/** Timeout of one attempt. A single lost response does not end the leadership. */
const ATTEMPT_LIMIT_MS = 5_000;
const RETRY_MS = 2_000;
/**
 * Retry delay until the API server responds for the first time. The normal delay would slow down
 * the start.
 */
const FIRST_RETRY_MS = 100;
/**
 * Timeout for releasing the lease. The release is optional, so an unreachable server must not delay
 * the shutdown.
 */
const RELEASE_LIMIT_MS = 1_000;

export class LeaderElector {
  readonly #options: LeaderElectorOptions;
  readonly #dependencies: LeaderElectorDependencies;
  readonly #tasks: TaskGroup;
  readonly #closing = new AbortController();
  /** Set while this instance leads. Aborted at the end of the leadership. */
  #lead: AbortController | undefined;
  /** The current or last leadership. Settles after `onStop`. */
  #leadership: Promise<void> = Promise.resolve();
  #deadline: Timer | undefined;
  #mayHold = false;
  /**
   * The lease as this instance last wrote it. Renewals start from this version without reading it
   * again.
   */
  #held: Lease | undefined;
  readonly #observed = new ObservedLease();
  /** Watch of the lease. Set while another instance leads. */
  #watch: Informer<Lease> | undefined;
  /** Time at which the lease may be taken, according to the last check or the watch. */
  #endMs = 0;
  /** Ends a pause early. */
  #wake: () => void = () => {};

  constructor(options: LeaderElectorOptions, dependencies: LeaderElectorDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#tasks = new TaskGroup((error) =>
      dependencies.logger.error("leader election stopped unexpectedly", {
        error: errorText(error),
      }),
    );
  }

  start(): void {
    this.#tasks.run("elect", () => this.#run());
  }

  /**
   * Stops the work, and then releases the lease, so that the next leader need not wait for the
   * lease to expire.
   */
  async close(): Promise<void> {
    this.#closing.abort(new Error("closed"));
    await this.#tasks.settled();
  }

  async #run(): Promise<void> {
    const { clock, logger } = this.#dependencies;
    const { signal } = this.#closing;
    let reached = false;
    let refused: string | undefined;
    while (!signal.aborted) {
      const begunMs = clock.monotonicMs();
      let pauseMs: number;
      try {
        const version = await this.#withTimeout(ATTEMPT_LIMIT_MS, (limit) =>
          this.#tryAcquireOrRenew(limit),
        );
        reached = true;
        this.#options.onRefusal?.(false);
        if (version === undefined) {
          this.#stopLeading();
          await this.#waitForLease();
          continue;
        }
        // Leaders on one machine renew together, so their writes share a sync.
        pauseMs = this.#lead ? untilNextPeriod(clock, RENEW_MS) : RETRY_MS;
        this.#resetDeadline(begunMs, version);
      } catch (error) {
        const text = errorText(error);
        if (isApiError(error, "Forbidden")) this.#options.onRefusal?.(true);
        // Without permission for the lease, this instance never starts. Other errors are transient.
        if (isApiError(error, "Forbidden") && text !== refused) {
          logger.warn("lease cannot be used: retrying", { error: text });
          refused = text;
        } else logger.debug("lease was not renewed", { error: text });
        pauseMs = begunMs + (reached ? RETRY_MS : FIRST_RETRY_MS) - clock.monotonicMs();
      }
      await sleep(clock, Math.max(0, pauseMs), signal);
    }
    this.#stopWatching();
    this.#stopLeading();
    await this.#leadership;
    if (this.#mayHold) await this.#release();
  }

  /** Resolves when the lease should be checked again. */
  async #waitForLease(): Promise<void> {
    const { clock, logger, onWait } = this.#dependencies;
    const { signal } = this.#closing;
    await this.#leadership;
    if (signal.aborted) return;
    onWait?.();
    if (!this.#watch)
      logger.info("waiting: another instance is the leader", { lease: this.#options.name });
    this.#watch ??= this.#startWatching();
    for (;;) {
      const leftMs = this.#endMs - clock.monotonicMs();
      if (leftMs <= 0 || signal.aborted) return;
      const pause = new AbortController();
      this.#wake = () => pause.abort(new Error("there is news"));
      signal.addEventListener("abort", this.#wake);
      await sleep(clock, leftMs, pause.signal);
      signal.removeEventListener("abort", this.#wake);
    }
  }

  #startWatching(): Informer<Lease> {
    const { name, namespace = NAMESPACE } = this.#options;
    const { clock } = this.#dependencies;
    const one = { namespace, fieldSelector: `metadata.name=${name}` };
    const watch = new Informer<Lease>({ resource: LEASES, ...one }, this.#dependencies);
    watch.onChange((lease) => {
      const nowMs = clock.monotonicMs();
      this.#endMs = lease ? this.#observed.expiryMs(lease, nowMs) : nowMs;
      this.#wake();
    });
    return watch.start();
  }

  #stopWatching(): void {
    const watch = this.#watch;
    this.#watch = undefined;
    if (watch) this.#tasks.run("stop watching", () => watch.close());
  }

  /**
   * Restarts the deadline after a successful renewal. The deadline counts from the start of the
   * renewal, because other instances may have seen the renewal at that time.
   */
  #resetDeadline(begunMs: number, version: string): void {
    if (this.#closing.signal.aborted) return;
    const { clock, logger } = this.#dependencies;
    const leftMs = begunMs + RENEW_DEADLINE_MS - clock.monotonicMs();
    this.#deadline?.cancel();
    if (leftMs <= 0) return this.#stopLeading();
    this.#deadline = clock.schedule(leftMs, () => {
      logger.warn("lease could not be renewed in time", { lease: this.#options.name });
      this.#stopLeading();
    });
    if (this.#lead) return;
    this.#stopWatching();
    const lead = new AbortController();
    this.#lead = lead;
    const before = this.#leadership;
    this.#leadership = this.#runAsLeader(lead, { before, version });
    this.#tasks.run("lead", () => this.#leadership);
  }

  #stopLeading(): void {
    this.#deadline?.cancel();
    this.#lead?.abort(new Error("no longer leading"));
    this.#lead = undefined;
  }

  async #runAsLeader(
    lead: AbortController,
    { before, version }: { readonly before: Promise<void>; readonly version: string },
  ): Promise<void> {
    const { onStart, onStop, logger } = this.#dependencies;
    const { signal } = lead;
    await before;
    if (signal.aborted) return;
    logger.info("became leader", { lease: this.#options.name, identity: this.#options.identity });
    const over = new Promise<void>((resolve) => signal.addEventListener("abort", () => resolve()));
    try {
      await onStart(signal, version);
      await over;
    } catch (error) {
      if (!signal.aborted) {
        logger.warn("component did not start on the new leader: retrying", {
          error: errorText(error),
        });
        this.#stopLeading();
      }
    }
    await onStop();
  }

  /**
   * Rejects after `limitMs` or when this elector is closed, even if the call ignores its signal.
   */
  async #withTimeout<T>(limitMs: number, call: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const abort = new AbortController();
    const timer = this.#dependencies.clock.schedule(limitMs, () =>
      abort.abort(new Error(`no answer within ${limitMs} ms`)),
    );
    const onClose = (): void => abort.abort(new Error("closed"));
    const closing = this.#closing.signal;
    if (!closing.aborted) closing.addEventListener("abort", onClose);
    try {
      return await untilAborted(call(abort.signal), abort.signal);
    } finally {
      timer.cancel();
      closing.removeEventListener("abort", onClose);
    }
  }

  /**
   * Tries to take or renew the lease. Resolves with the version of the lease if it is ours, and
   * with undefined if another instance holds it. Rejects if the holder is unknown.
   */
  async #tryAcquireOrRenew(signal: AbortSignal): Promise<string | undefined> {
    const { client, clock } = this.#dependencies;
    const { name, namespace = NAMESPACE, identity } = this.#options;
    const nowText = this.#nowText();
    const held = {
      holderIdentity: identity,
      leaseDurationSeconds: LEASE_SECONDS,
      renewTime: nowText,
    };
    const last = this.#lead && this.#held;
    this.#held = undefined; // Another instance may have changed the lease, unless this attempt succeeds.
    if (last) {
      const renewed = { ...last, spec: { ...last.spec, ...held } };
      const written = await ifUnchanged(client.update(LEASES, renewed, { signal }));
      if (written) return this.#recordHeldLease(written);
    }
    const lease = await this.#read(signal);
    if (!lease) {
      const spec = { ...held, acquireTime: nowText, leaseTransitions: 0 };
      const metadata = { namespace, name };
      this.#mayHold = true;
      return this.#recordHeldLease(await client.create(LEASES, { metadata, spec }, { signal }));
    }
    const { spec } = lease;
    const isOurs = spec?.holderIdentity === identity;
    const nowMs = clock.monotonicMs();
    this.#endMs = this.#observed.expiryMs(lease, nowMs);
    if (!isOurs && this.#endMs > nowMs) return undefined;
    const acquired = isOurs
      ? {}
      : { acquireTime: nowText, leaseTransitions: (spec?.leaseTransitions ?? 0) + 1 };
    this.#mayHold = true;
    const ours = { ...lease, spec: { ...spec, ...held, ...acquired } };
    // The update succeeds only for the version that was read. If two instances find a free lease,
    // one of them gets a Conflict and checks again.
    return this.#recordHeldLease(await client.update(LEASES, ours, { signal }));
  }

  /** Remembers the lease and returns its version. */
  #recordHeldLease(lease: Stored<Lease>): string {
    this.#held = lease;
    return lease.metadata.resourceVersion;
  }

  #read(signal: AbortSignal): Promise<Lease | undefined> {
    const { name, namespace = NAMESPACE } = this.#options;
    const key = { namespace, name };
    return ifFound(this.#dependencies.client.get(LEASES, key, { signal }));
  }

  /**
   * Releases the lease in the same way as client-go's ReleaseOnCancel: without a holder and with a
   * duration of one second.
   */
  async #release(): Promise<void> {
    const { client, logger } = this.#dependencies;
    try {
      await this.#withTimeout(RELEASE_LIMIT_MS, async (signal) => {
        const lease = await this.#read(signal);
        if (lease?.spec?.holderIdentity !== this.#options.identity) return;
        const renewTime = this.#nowText();
        const spec = { ...lease.spec, holderIdentity: "", leaseDurationSeconds: 1, renewTime };
        await client.update(LEASES, { ...lease, spec }, { signal });
      });
    } catch (error) {
      logger.debug("lease was not released: it will expire", { error: errorText(error) });
    }
  }

  #nowText(): string {
    return microTimeText(this.#dependencies.clock.wallMs());
  }
}
