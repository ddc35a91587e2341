import { type ChildProcess, spawn, type SpawnOptions } from "node:child_process";

/** Starts a program whose output the test does not read. keep-logs.ts still receives it. */
export function spawnDaemon(
  program: string,
  args: readonly string[],
  options: Omit<SpawnOptions, "stdio"> = {},
): ChildProcess {
  const child = spawn(program, args, { ...options, stdio: ["ignore", "pipe", "pipe"] });
  child.stdout.resume();
  child.stderr.resume();
  return child;
}
