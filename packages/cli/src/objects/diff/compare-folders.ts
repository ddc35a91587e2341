/** Runs the diff program: `diff`, or the one in $KUBECTL_EXTERNAL_DIFF. */
import { spawn } from "node:child_process";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { StringDecoder } from "node:string_decoder";
import { hasCode } from "@sagong/base";
import { EXEMPT } from "../../escaped-output.js";
import type { Io } from "../../terminal.js";
import { CommandError } from "../session/errors.js";

const DEFAULT = ["diff", "-u", "-N"] as const;

/** Two states of an object. Undefined: the object does not exist on that side. */
export interface BeforeAndAfter<T> {
  readonly before: T | undefined;
  readonly after: T | undefined;
}

/**
 * Compares the texts that `fill` writes into two temporary folders. Resolves with the program's exit
 * code: 0 if they are equal, 1 if they differ.
 */
export async function compareTexts(
  io: Io,
  names: readonly [before: string, after: string],
  fill: (write: (file: string, texts: BeforeAndAfter<string>) => Promise<void>) => Promise<void>,
): Promise<number> {
  const folder = await mkdtemp(join(tmpdir(), "sagong-diff-"));
  const [before, after] = [join(folder, names[0]), join(folder, names[1])];
  try {
    await Promise.all([mkdir(before), mkdir(after)]);
    await fill(async (file, texts) => {
      if (texts.before !== undefined) await writeFile(join(before, file), texts.before);
      if (texts.after !== undefined) await writeFile(join(after, file), texts.after);
    });
    return await runDiff(io, [before, after]);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function runDiff({ env, out, err, signal }: Io, folders: readonly string[]): Promise<number> {
  const given = (env["KUBECTL_EXTERNAL_DIFF"] ?? "").split(/\s+/).filter((word) => word !== "");
  const [program, ...args] = given.length > 0 ? given : DEFAULT;
  if (program === undefined) return 0;
  const child = spawn(program, [...args, ...folders], {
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
