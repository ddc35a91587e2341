/** Runs other programs for `sagong dev`. */
import { execFile, spawn } from "node:child_process";
import { EXEMPT } from "../escaped-output.js";
import { CommandError } from "../objects/session/errors.js";
import { isInstalled, waitForExit } from "../other-programs.js";
import type { Io } from "../terminal.js";

const MAX_OUTPUT_BYTES = 64 * 1024 * 1024;

/** Runs the first command whose program is installed, and resolves with its output. */
export function runForOutput(
  commands: readonly (readonly [string, ...string[]])[],
  need: string,
  { env, signal }: Pick<Io, "env" | "signal">,
): Promise<string> {
  const found = commands.find(([name]) => isInstalled(name, { env }));
  if (!found) return Promise.reject(new CommandError(`${need}: install it, or add it to PATH`));
  const [program, ...args] = found;
  return new Promise((resolve, reject) => {
    const options = { env, signal, maxBuffer: MAX_OUTPUT_BYTES };
    execFile(program, args, options, (error, stdout, stderr) => {
      if (error === null) resolve(stdout);
      else reject(new CommandError(`${found.join(" ")}: ${stderr.trim() || error.message}`));
    });
  });
}

/** Runs a command line in a shell, with the output of this program. Resolves with its exit code. */
export function runInShell(line: string, { env, signal, out, err }: Io): Promise<number> {
  const child = spawn("/bin/sh", ["-c", line], {
    env,
    signal,
    killSignal: "SIGTERM",
    stdio: ["ignore", "pipe", "pipe"],
  });
  child.stdout.setEncoding("utf8").on("data", (text: string) => out(text, EXEMPT.control));
  child.stderr.setEncoding("utf8").on("data", (text: string) => err(text, EXEMPT.control));
  return waitForExit(child);
}
