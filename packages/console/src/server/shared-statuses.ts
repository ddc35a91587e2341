/**
 * The status of the cluster and of its namespaces. All pages share one reading, and a slow reading
 * is repeated less often. A long reading ends early if all its pages have left.
 */
import type { Clock } from "@sagong/base";
import type { StatusReading } from "@sagong/insight/status";

/** `checkWanted` throws if nobody waits for the reading any more. */
type ReadStatus = (
  namespace: string | undefined,
  checkWanted: () => void,
) => Promise<StatusReading>;

interface SharedReading {
  readonly reading: Promise<StatusReading>;
  /** One signal for each caller that came while the reading was under way. */
  readonly callers: AbortSignal[];
  /** Infinite while the reading is under way. */
  expiresMs: number;
}

const MIN_AGE_MS = 2_000;
const MAX_AGE_MS = 60_000;
/** A reading is kept for this multiple of its duration, so it takes a tenth of the time at most. */
const AGE_FACTOR = 9;

export class SharedStatuses {
  readonly #read: ReadStatus;
  readonly #clock: Clock;
  readonly #readings = new Map<string | undefined, SharedReading>();

  constructor(read: ReadStatus, clock: Clock) {
    this.#read = read;
    this.#clock = clock;
  }

  /** Without a namespace, reads the whole cluster. May reject after `signal` is aborted. */
  read(namespace: string | undefined, signal: AbortSignal): Promise<StatusReading> {
    const beganMs = this.#clock.monotonicMs();
    for (const [key, { expiresMs }] of this.#readings) {
      if (expiresMs <= beganMs) this.#readings.delete(key);
    }
    const known = this.#readings.get(namespace);
    if (known?.expiresMs === Infinity) known.callers.push(signal);
    if (known) return known.reading;
    const callers = [signal];
    const checkWanted = (): void => {
      if (callers.some(({ aborted }) => !aborted)) return;
      if (this.#readings.get(namespace)?.callers === callers) this.#readings.delete(namespace);
      signal.throwIfAborted();
    };
    const shared = { reading: this.#read(namespace, checkWanted), callers, expiresMs: Infinity };
    this.#readings.set(namespace, shared);
    const setExpiry = (): void => {
      const nowMs = this.#clock.monotonicMs();
      const ageMs = Math.max(MIN_AGE_MS, AGE_FACTOR * (nowMs - beganMs));
      shared.expiresMs = nowMs + Math.min(ageMs, MAX_AGE_MS);
    };
    shared.reading.then(setExpiry, () => (shared.expiresMs = 0)); // The caller gets the error.
    return shared.reading;
  }

  /** Call this after the user has changed something, and after an outage. */
  forget(): void {
    this.#readings.clear();
  }
}
