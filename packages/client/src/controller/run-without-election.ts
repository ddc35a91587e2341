/** Runs a component without leader election (`leaderElect: false`). */
import { type Clock, errorText, type Logger, sleep } from "@sagong/base";
import type { RunningComponent } from "./component.ts";

export interface UnelectedRunDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  /**
   * Starts the component. A rejection leads to a retry, because the API server may not be ready
   * yet.
   */
  readonly onStart: (signal: AbortSignal) => Promise<void>;
  readonly onStop: () => Promise<void>;
}

const RETRY_MS = 1_000;

export function runWithoutElection({
  clock,
  logger,
  onStart,
  onStop,
}: UnelectedRunDependencies): RunningComponent {
  const closing = new AbortController();
  const { signal } = closing;
  const serve = async (): Promise<void> => {
    while (!signal.aborted) {
      try {
        await onStart(signal);
        return;
      } catch (error) {
        if (!signal.aborted)
          logger.warn("component did not start: retrying", { error: errorText(error) });
      }
      await onStop();
      await sleep(clock, RETRY_MS, signal);
    }
  };
  const served = serve();
  return {
    close: async () => {
      closing.abort(new Error("closed"));
      await served;
      await onStop();
    },
  };
}
