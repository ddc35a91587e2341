import { isatty } from "node:tty";

/** Whether a child process may ask on standard input: it is a terminal that this process does not read. */
export function isTerminalFree(): boolean {
  return isatty(0) && ["data", "readable"].every((name) => process.stdin.listenerCount(name) === 0);
}
