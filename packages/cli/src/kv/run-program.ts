/** Runs a program for the user, and forwards its output. */
import { spawn } from "node:child_process";
import { constants } from "node:os";
import { encodeUtf8 } from "@sagong/base";
import { EXEMPT } from "@sagong/base/terminal";
import type { Session } from "./session.ts";
import { quote } from "./text/quote.ts";

export interface Failure {
  /** Error text in Go's format: `exit status 3`. */
  readonly text: string;
  readonly exitCode: number;
}

/** The exit code that shells report for a missing program. */
const NOT_FOUND = 127;
/** Shells add the signal's number to this exit code. */
const BY_SIGNAL = 128;

/** Runs the program until it ends or the session is aborted. Returns undefined if it succeeded. */
export function runProgram(
  session: Session,
  [program = "", ...args]: readonly string[],
  env: Readonly<Record<string, string>>,
): Promise<Failure | undefined> {
  return new Promise((resolve) => {
    const child = spawn(program, args, {
      env: { ...session.io.env, ...env },
      stdio: ["ignore", "pipe", "pipe"],
      signal: session.io.signal,
    });
    child.stdout.on("data", (chunk: Buffer) => session.write([chunk], EXEMPT.control));
    child.stderr
      .setEncoding("utf8")
      .on("data", (text: string) => session.io.err(text, EXEMPT.control));
    child.once("error", (error: NodeJS.ErrnoException) => {
      if (error.name === "AbortError") return; // The "close" event reports the signal.
      const isMissing = error.code === "ENOENT";
      const why = isMissing ? "executable file not found in $PATH" : error.message;
      resolve({ text: `exec: ${quote(encodeUtf8(program))}: ${why}`, exitCode: NOT_FOUND });
    });
    child.once("close", (code, signal) => {
      if (signal !== null) {
        resolve({ text: `signal: ${signal}`, exitCode: BY_SIGNAL + constants.signals[signal] });
      } else {
        const exitCode = code ?? 1;
        resolve(exitCode === 0 ? undefined : { text: `exit status ${exitCode}`, exitCode });
      }
    });
  });
}
