/**
 * Repeats a request when the data behind it changes. A change does not cancel a running request, or
 * constantly changing data would never get an answer. Pure.
 */
export interface RepeatedCall {
  /** Asks now, or again after the current answer. */
  askAgain(): void;
  /** Stops further requests. The answer to the current request is still received. */
  stop(): void;
}

/** `ask` must not reject. */
export function createRepeatedCall(ask: () => Promise<void>): RepeatedCall {
  let isAsking = false;
  let isStale = false;
  const again = (): void => {
    isStale = true;
    if (!isAsking) void run();
  };
  const run = async (): Promise<void> => {
    isAsking = true;
    while (isStale) {
      isStale = false;
      await ask();
    }
    isAsking = false;
  };
  return {
    askAgain: again,
    stop: () => {
      isStale = false;
    },
  };
}
