import { backgroundClock } from "@sagong/base/real";
import { createParentAliveCheck, isRunnerChild, ParentWatch } from "./parent-watch.ts";
import { stopReminder } from "./stop-reminder.ts";

/**
 * Reminds a test file of a forgotten `stop()`, and calls `onGone` if its test runner has ended.
 * Returns a function that ends both.
 */
export function watchRunner(
  startedBy: string,
  env: Readonly<Record<string, string | undefined>>,
  onGone: (() => void) | undefined,
): () => void {
  const say = (text: string): void => process.emitWarning(text, "SagongWarning");
  const reminder = stopReminder(startedBy, { env, say });
  const parent =
    onGone && isRunnerChild(env, process.send !== undefined)
      ? new ParentWatch({ clock: backgroundClock(), isThere: createParentAliveCheck(), onGone })
      : undefined;
  return () => {
    reminder?.close();
    parent?.close();
  };
}
