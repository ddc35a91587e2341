/** Distinguishes a restart of a machine's service from a stop. Pods survive a restart. */

/** The unit sets this variable. Without it, SIGHUP means that the terminal was closed. */
export const RESTART_VARIABLE = "SAGONG_RESTART_SIGNAL";

/** The reason of `Io.signal` if the program starts again at once. */
export class RestartRequest extends Error {}

export function isRestart(signal: AbortSignal): boolean {
  return signal.reason instanceof RestartRequest;
}

/** For a process that contains a node agent, whose orderly stop would end the pods. */
export function exitOnRestart(signal: AbortSignal): void {
  const exit = (): void => void (isRestart(signal) && process.exit());
  exit();
  signal.addEventListener("abort", exit);
}
