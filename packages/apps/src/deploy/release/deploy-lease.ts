/**
 * The Lease that keeps the deployments of a project apart.
 *
 * L1 Another command takes the Lease only after it has seen no renewal for the whole duration, on
 *    its own clock. The clocks of two laptops need not agree.
 * L2 The holder stops well before that: when a renewal is refused, or none has succeeded in time.
 */
import { ifFound, isApiError, LEASES } from "@sagong/api";
import type { Lease } from "@sagong/api/gen/coordination-v1";
import { delay, errorText, type Timer } from "@sagong/base";
import { ObservedLease } from "@sagong/client/controller";
import type { ObjectSession } from "@sagong/client/objects";
import { CommandError } from "@sagong/client/session";

export interface LeaseRequest {
  /** Names the user for others who find the Lease taken. */
  readonly holder: string;
  readonly say: (sentence: string) => void;
  /** Ends the wait for the Lease. */
  readonly signal: AbortSignal;
}

export const LEASE_NAME = "sagong-deploy";
/** Long enough for the election of a new leader in the store. */
const LEASE_SECONDS = 20;
const RENEWAL_MS = 2_000;
/** The holder stops after this time without a renewal. */
const VALID_MS = 15_000;
const POLL_MS = 250;

export class DeployLease {
  readonly #session: ObjectSession;
  readonly #lost = new AbortController();
  readonly #ending = new AbortController();
  readonly #renewing: Promise<void>;
  #lease: Lease;
  /** By the wall clock, because the other clock stands still while a laptop sleeps. */
  #validUntilMs = 0;
  #expiry: Timer | undefined;
  #lastError = "";

  private constructor(session: ObjectSession, lease: Lease, writtenMs: number) {
    this.#session = session;
    this.#lease = lease;
    this.#extend(writtenMs);
    this.#renewing = this.#keepRenewing();
  }

  /** Waits for the Lease of a dead command. Rejects with `CommandError` if its holder is alive. */
  static async acquire(session: ObjectSession, request: LeaseRequest): Promise<DeployLease> {
    const { calls, clock, namespace } = session;
    const { holder, say, signal } = request;
    const key = { namespace, name: LEASE_NAME };
    const observed = new ObservedLease();
    for (let first: Lease | undefined; ; await delay(clock, POLL_MS, signal)) {
      const found: Lease | undefined = await ifFound(calls.get(LEASES, key));
      const nowMs = clock.monotonicMs();
      if (found && observed.expiryMs(found, nowMs) > nowMs) {
        const other = found.spec?.holderIdentity;
        if (first && first.spec?.renewTime !== found.spec?.renewTime)
          throw new CommandError(`${other} is deploying this project: try again afterwards`);
        if (!first) say(`Checking whether the deployment of ${other} still runs`);
        first = found;
        continue;
      }
      const writtenMs = clock.wallMs();
      const spec = {
        holderIdentity: holder,
        leaseDurationSeconds: LEASE_SECONDS,
        renewTime: microTime(writtenMs),
      };
      const metadata = found?.metadata ?? key;
      const object: Lease = { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata, spec };
      try {
        const lease = await (found
          ? calls.update(LEASES, key, { object })
          : calls.create(LEASES, object));
        return new DeployLease(session, lease, writtenMs);
      } catch (error) {
        if (!isApiError(error, "Conflict", "AlreadyExists", "NotFound")) throw error;
      }
    }
  }

  /** Aborted when the Lease is lost. */
  get signal(): AbortSignal {
    return this.#lost.signal;
  }

  /** Throws if the Lease is lost. Call it before a write: timers are late after a pause. */
  check(): void {
    if (this.#session.clock.wallMs() > this.#validUntilMs) this.#expire();
    this.signal.throwIfAborted();
  }

  /** Frees the Lease for the next command. */
  async release(): Promise<void> {
    const { calls, namespace } = this.#session;
    this.#ending.abort();
    try {
      await this.#renewing;
      if (this.signal.aborted) return;
      const { uid, resourceVersion } = this.#lease.metadata;
      const options = { preconditions: { uid, resourceVersion } };
      await calls.withSignal(this.signal).delete(LEASES, { namespace, name: LEASE_NAME }, options);
    } catch (error) {
      calls.warn(
        `cannot free lease/${LEASE_NAME}, so the next deployment waits for it: ${errorText(error)}`,
      );
    } finally {
      this.#expiry?.cancel();
    }
  }

  async #keepRenewing(): Promise<void> {
    const { clock } = this.#session;
    const signal = AbortSignal.any([this.signal, this.#ending.signal]);
    while (!signal.aborted) {
      try {
        await delay(clock, RENEWAL_MS, signal);
        await this.#renew();
      } catch (error) {
        this.#lastError = `: ${errorText(error)}`;
      }
    }
  }

  async #renew(): Promise<void> {
    const { calls, clock, namespace } = this.#session;
    this.check();
    const writtenMs = clock.wallMs();
    // The test also passes after a renewal whose answer got lost.
    const patch = [
      { op: "test", path: "/spec/holderIdentity", value: this.#lease.spec?.holderIdentity },
      { op: "replace", path: "/spec/renewTime", value: microTime(writtenMs) },
    ];
    const key = { namespace, name: LEASE_NAME };
    try {
      const own = calls.withSignal(this.signal);
      this.#lease = await own.patch(LEASES, key, { type: "json", patch });
      this.#extend(writtenMs);
    } catch (error) {
      if (!isApiError(error, "Invalid", "NotFound", "BadRequest")) throw error;
      this.#lose(`lease/${LEASE_NAME} was deleted, or another deployment has taken it`);
    }
  }

  #extend(writtenMs: number): void {
    const { clock } = this.#session;
    this.#validUntilMs = writtenMs + VALID_MS;
    this.#lastError = "";
    this.#expiry?.cancel();
    this.#expiry = clock.schedule(this.#validUntilMs - clock.wallMs(), () => this.#expire());
  }

  #expire(): void {
    this.#lose(`lease/${LEASE_NAME} could not be renewed in time${this.#lastError}`);
  }

  #lose(why: string): void {
    this.#lost.abort(new CommandError(`this deployment stops, because ${why}`));
  }
}

function microTime(ms: number): string {
  return new Date(ms).toISOString().replace("Z", "000Z");
}
