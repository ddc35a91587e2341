/** Runs a command for tests, and returns its output and exit code. */
import { escapedOutput } from "../terminal/escaped-output.ts";
import type { Command, Io } from "../terminal/io.ts";

export interface CommandResult {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

/** By default `signal` is already aborted, so that a daemon stops immediately after its start. */
export async function typeCommand(
  command: Command,
  args: readonly string[],
  signal: AbortSignal = AbortSignal.abort(),
  env: Io["env"] = {},
): Promise<CommandResult> {
  let [out, err] = ["", ""];
  const code = await command(args, {
    out: escapedOutput({ write: (text) => (out += String(text)), isTerminal: false }).text,
    err: escapedOutput({ write: (text) => (err += String(text)), isTerminal: false }).text,
    env,
    stdin: (async function* () {})(),
    program: [""],
    isTerminal: false,
    columns: undefined,
    signal,
  });
  return { code, out, err };
}
