/**
 * Runs several components in one process. If one of them ends by itself, the process must end too,
 * so that the supervisor restarts all of them.
 */
import { aborted, EXIT_OK } from "@sagong/base/terminal";

/** Runs a component until the signal is aborted. Resolves with its exit code. */
export type Runnable = (signal: AbortSignal) => Promise<number>;

/**
 * Resolves with the exit code of the component that ends first. After `stop` is aborted, stops the
 * components one after the other, and resolves with the first exit code that reports a failure.
 */
export async function runTogether(
  components: readonly Runnable[],
  stop: AbortSignal,
): Promise<number> {
  const running = components.map((run) => {
    const ending = new AbortController();
    return { ending, exit: run(ending.signal) };
  });
  const ended = await Promise.race([aborted(stop), ...running.map(({ exit }) => exit)]);
  if (ended !== undefined) return ended;
  let exitCode = EXIT_OK;
  for (const { ending, exit } of running) {
    ending.abort();
    const code = await exit;
    exitCode ||= code;
  }
  return exitCode;
}
