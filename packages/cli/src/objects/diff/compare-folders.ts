/** Runs the diff program: `diff`, or the one in $KUBECTL_EXTERNAL_DIFF. */
import { spawn } from "node:child_process";
import { StringDecoder } from "node:string_decoder";
import { hasCode } from "@sagong/base";
import { EXEMPT } from "../../escaped-output.js";
import type { Io } from "../../terminal.js";
import { CommandError } from "../session/errors.js";

const DEFAULT = ["diff", "-u", "-N"] as const;

/** Resolves with the program's exit code: 0 if the folders are equal, 1 if they differ. */
export async function compareFolders(
  { env, out, err, signal }: Io,
  { live, merged }: { readonly live: string; readonly merged: string },
): Promise<number> {
  const given = (env["KUBECTL_EXTERNAL_DIFF"] ?? "").split(/\s+/).filter((word) => word !== "");
  const [program, ...args] = given.length > 0 ? given : DEFAULT;
  if (program === undefined) return 0;
  const child = spawn(program, [...args, live, merged], {
    stdio: ["ignore", "pipe", "pipe"],
    env,
    signal,
  });
  const [shown, errors] = [new StringDecoder("utf8"), new StringDecoder("utf8")];
  child.stdout.on("data", (chunk: Buffer) => out(shown.write(chunk), EXEMPT.colours));
  child.stderr.on("data", (chunk: Buffer) => err(errors.write(chunk)));
  return new Promise((resolve, reject) => {
    child.once("error", (error) => {
      const why = hasCode(error, "ENOENT") ? "executable file not found in $PATH" : error.message;
      reject(new CommandError(`failed to run "${program}": ${why}`));
    });
    child.once("close", (code) => resolve(code ?? 2));
  });
}
