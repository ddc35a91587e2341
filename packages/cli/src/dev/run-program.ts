/** Runs other programs for `sagong dev`. */
import { spawn } from "node:child_process";
import { EXEMPT } from "../escaped-output.js";
import { waitForExit } from "../other-programs.js";
import type { Io } from "../terminal.js";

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
