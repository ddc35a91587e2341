/** Runs other programs for `sagong dev`. */
import { execFile, spawn } from "node:child_process";
import { constants } from "node:os";
import { findExecutable } from "@sagong/base/real";
import { EXEMPT } from "../escaped-output.js";
import { CommandError } from "../objects/session/errors.js";
import type { Io } from "../terminal.js";

const MAX_OUTPUT_BYTES = 64 * 1024 * 1024;
/** Shells add the signal's number to this if a signal ended the program. */
const BY_SIGNAL = 128;

/** Runs the first command whose program is installed, and resolves with its output. */
export function runForOutput(
  commands: readonly (readonly [string, ...string[]])[],
  need: string,
  { env, signal }: Pick<Io, "env" | "signal">,
): Promise<string> {
  const folders = (env["PATH"] ?? "").split(":").filter((folder) => folder !== "");
  const found = commands.find(([name]) => findExecutable(name, folders) !== undefined);
  if (!found) return Promise.reject(new CommandError(`${need}: install it, or add it to PATH`));
  const [program, ...args] = found;
  return new Promise((resolve, reject) => {
    execFile(
      program,
      args,
      { env, signal, maxBuffer: MAX_OUTPUT_BYTES },
      (error, stdout, stderr) => {
        if (error === null) resolve(stdout);
        else reject(new CommandError(`${found.join(" ")}: ${stderr.trim() || error.message}`));
      },
    );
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
  return new Promise((resolve, reject) => {
    child.once("error", reject);
    child.once("close", (code, killer) =>
      resolve(code ?? BY_SIGNAL + (killer ? constants.signals[killer] : 0)),
    );
  });
}
