/** Runs the diff program: `diff`, or the one in $KUBECTL_EXTERNAL_DIFF. */
import { spawn } from "node:child_process";
import { mkdir, mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { StringDecoder } from "node:string_decoder";
import { hasCode } from "@sagong/base";
import { EXEMPT, type Io, type Style } from "@sagong/base/terminal";
import { CommandError } from "@sagong/client/session";
import { parse } from "yaml";
import { printJson, type ReportFlags } from "../../report-format.ts";

const DEFAULT = ["diff", "-u", "-N"] as const;

/** Two states of an object. Undefined: the object does not exist on that side. */
export interface BeforeAndAfter<T> {
  readonly before: T | undefined;
  readonly after: T | undefined;
}

type Fill = (
  write: (file: string, texts: BeforeAndAfter<string>) => Promise<void>,
) => Promise<void>;

/**
 * Compares the texts that `fill` writes into two temporary folders. Resolves with the program's exit
 * code: 0 if they are equal, 1 if they differ.
 */
export async function compareTexts(
  io: Io,
  { names, output }: ReportFlags & { readonly names: readonly [before: string, after: string] },
  fill: Fill,
): Promise<number> {
  if (output === "json") return printDifferences(io, fill);
  await using folder = await mkdtempDisposable(join(tmpdir(), "sagong-diff-"));
  const [before, after] = [join(folder.path, names[0]), join(folder.path, names[1])];
  await Promise.all([mkdir(before), mkdir(after)]);
  await fill(async (file, texts) => {
    if (texts.before !== undefined) await writeFile(join(before, file), texts.before);
    if (texts.after !== undefined) await writeFile(join(after, file), texts.after);
  });
  return await runDiff(io, [before, after]);
}

/** Prints the objects that the texts show, so that both formats hide the same values. */
async function printDifferences(io: Io, fill: Fill): Promise<number> {
  const objectOf = (text = "null"): unknown => parse(text, { intAsBigInt: true });
  const differences: object[] = [];
  await fill((name, { before, after }) => {
    if (before !== after)
      differences.push({ name, before: objectOf(before), after: objectOf(after) });
    return Promise.resolve();
  });
  printJson(io, { differences });
  return differences.length > 0 ? 1 : 0;
}

function styleDiffLine(line: string, { bad, command, good, strong }: Style): string {
  if (/^(?:diff |--- |\+\+\+ )/.test(line)) return strong(line);
  if (line.startsWith("@@")) return command(line);
  return line.startsWith("+") ? good(line) : line.startsWith("-") ? bad(line) : line;
}

async function runDiff(io: Io, folders: readonly string[]): Promise<number> {
  const { env, out, err, signal, style } = io;
  const given = (env["KUBECTL_EXTERNAL_DIFF"] ?? "").split(/\s+/).filter((word) => word !== "");
  const [program, ...args] = given.length > 0 ? given : DEFAULT;
  if (program === undefined) return 0;
  const child = spawn(program, [...args, ...folders], {
    stdio: ["ignore", "pipe", "pipe"],
    env,
    signal,
  });
  const [shown, errors] = [new StringDecoder("utf8"), new StringDecoder("utf8")];
  if (style && given.length === 0) {
    createInterface(child.stdout).on("line", (line) => out(`${styleDiffLine(line, style)}\n`));
  } else child.stdout.on("data", (chunk: Buffer) => out(shown.write(chunk), EXEMPT.colours));
  child.stderr.on("data", (chunk: Buffer) => err(errors.write(chunk)));
  return new Promise((resolve, reject) => {
    child.once("error", (error) => {
      const why = hasCode(error, "ENOENT") ? "executable file not found in $PATH" : error.message;
      reject(new CommandError(`failed to run "${program}": ${why}`));
    });
    child.once("close", (code) => resolve(code ?? 2));
  });
}
