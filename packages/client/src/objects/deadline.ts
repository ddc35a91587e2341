import { type Clock } from "@sagong/base";

export interface Deadline extends Disposable {
  /** Aborted by the deadline or by the given signal, whichever comes first. */
  readonly signal: AbortSignal;
  readonly hasPassed: () => boolean;
  readonly cancel: () => void;
}

/** A deadline after `ms` milliseconds. 0 or less means no deadline. */
export function startDeadline(
  clock: Clock,
  { ms, signal }: { readonly ms: number; readonly signal: AbortSignal },
): Deadline {
  if (ms <= 0)
    return { signal, hasPassed: () => false, cancel: () => {}, [Symbol.dispose]: () => {} };
  const controller = new AbortController();
  const timer = clock.schedule(ms, () => controller.abort(new TimeoutError()));
  return {
    signal: AbortSignal.any([signal, controller.signal]),
    hasPassed: () => controller.signal.aborted,
    cancel: () => timer.cancel(),
    [Symbol.dispose]: () => timer.cancel(),
  };
}

export class TimeoutError extends Error {
  override readonly name: string = "TimeoutError";

  constructor() {
    super("timed out");
  }
}
