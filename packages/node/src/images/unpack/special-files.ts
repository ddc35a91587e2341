/**
 * Creates device files, pipes and extended attributes, which Node cannot create. Runs standard
 * Linux programs, and programs from Debian's package `attr`. Each call handles many files, because
 * starting one process per file would take longer than all other work.
 */
import { execFile } from "node:child_process";
import { existsSync, renameSync } from "node:fs";
import { join } from "node:path";
import { hasCode } from "@sagong/base";
import { ImageError } from "../image-error.ts";
import { diskPath, encodeFileName } from "../tar/file-name.ts";

export interface SpecialFile {
  readonly path: string;
  readonly kind: "b" | "c" | "p";
  readonly major: number;
  readonly minor: number;
}

export interface Attribute {
  readonly path: string;
  readonly name: string;
  readonly value: Uint8Array;
}

const FILES_AT_ONCE = 1000;
const MAKE =
  'while [ $# -gt 0 ]; do if [ "$2" = p ]; then mknod "$1" p; else mknod "$1" "$2" "$3" "$4"; fi || exit 1; shift 4; done';

/**
 * Creates device files and pipes in the image's folder `root`. Rejects if the kernel does not
 * permit this (it permits root). Each file is created under a temporary name and then renamed,
 * because some file names cannot be passed as program arguments. Temporary names begin with `.wh.`,
 * which no file in an image does.
 */
export async function makeSpecialFiles(root: string, files: readonly SpecialFile[]): Promise<void> {
  for (let from = 0; from < files.length; from += FILES_AT_ONCE) {
    const some = files.slice(from, from + FILES_AT_ONCE);
    const made = some.map((_, at) => join(root, `.wh.new-${at}`));
    const words = some.flatMap(({ kind, major, minor }, at) => [
      made[at] ?? "",
      kind,
      String(major),
      String(minor),
    ]);
    try {
      await run("sh", ["-c", MAKE, "mknod", ...words]);
    } finally {
      for (const [at, { path }] of some.entries()) {
        const device = made[at] ?? "";
        if (existsSync(device)) renameSync(device, diskPath(path));
      }
    }
  }
}

/** Sets extended attributes. Rejects if one of them fails, but still sets the others. */
export async function setAttributes(attributes: readonly Attribute[]): Promise<void> {
  if (attributes.length === 0) return;
  const text = attributes.map(
    ({ path, name, value }) =>
      `# file: ${escapePath(path)}\n${name}=0s${Buffer.from(value).toString("base64")}\n\n`,
  );
  await run("setfattr", ["--no-dereference", "--restore=-"], text.join(""));
}

/** Escapes a path as getfattr does. */
function escapePath(path: string): string {
  return encodeFileName(path)
    .toString("latin1")
    .replaceAll(
      /[\\\n\r\u0080-\u00ff]/g,
      (byte) => `\\${byte.charCodeAt(0).toString(8).padStart(3, "0")}`,
    );
}

function run(program: string, words: readonly string[], input = ""): Promise<void> {
  return new Promise((resolve, reject) => {
    const child = execFile(program, words, (error, _, said) => {
      if (!error) return resolve();
      const why = hasCode(error, "ENOENT")
        ? "it is not installed (on Debian: apt-get install attr)"
        : said.trim().split("\n")[0] || error.message;
      reject(new ImageError("unsupported", `${program}: ${why}`));
    });
    child.stdin?.on("error", () => undefined); // The callback gets the error.
    child.stdin?.end(input);
  });
}
