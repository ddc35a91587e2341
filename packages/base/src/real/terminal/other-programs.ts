import type { ChildProcess } from "node:child_process";
import { constants } from "node:os";
import { delimiter } from "node:path";
import { findExecutable } from "../find-executable.ts";
import type { Io } from "./io.ts";

/** Shells add the signal's number to this exit code if a signal ended the program. */
const BY_SIGNAL = 128;

export function isInstalled(name: string, { env }: Pick<Io, "env">): boolean {
  const folders = (env["PATH"] ?? "").split(delimiter).filter((folder) => folder !== "");
  return findExecutable(name, folders) !== undefined;
}

/** Resolves with the exit code that a shell would report. */
export function waitForExit(child: ChildProcess): Promise<number> {
  return new Promise((resolve, reject) => {
    child.once("error", reject);
    child.once("close", (code, signal) =>
      resolve(code ?? BY_SIGNAL + (signal ? constants.signals[signal] : 0)),
    );
  });
}
