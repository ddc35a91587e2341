import { mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { afterEach, beforeEach, expect, it } from "vitest";
import { createReloadingReader, TlsFileError } from "./reload-files.ts";

let dir: string;
let said: string[];
const logger = createLogger("info", ({ level, message }) => said.push(`${level} ${message}`));
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "sagong-tls-"));
  said = [];
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

/** Opens two files that must have equal content, just as a certificate must match its key. */
function openMatchingFiles(): () => { readonly word: string } {
  const files = ["cert", "key"].map((name) => ({ flag: `--${name}-file`, path: join(dir, name) }));
  const use = ([one = "", other = ""]: readonly (Buffer | string)[]): { word: string } => {
    if (String(one) !== String(other)) throw new TlsFileError("they do not belong together");
    return { word: String(one) };
  };
  return createReloadingReader(files, use, { clock: realClock(), logger });
}

function write(name: string, text: string): void {
  writeFileSync(join(dir, name), text);
}

it("createReloadingReader() loads new files when they match each other, and reports a mismatch only once", () => {
  write("cert", "old");
  write("key", "old");
  const current = openMatchingFiles();
  const first = current();
  expect(first.word).toBe("old");
  write("cert", "new");
  expect([current(), current()]).toEqual([first, first]);
  rmSync(join(dir, "key"));
  expect([current(), current()]).toEqual([first, first]);
  write("key", "new");
  expect(current().word).toBe("new");
  expect(said).toEqual([
    "warn changed TLS files cannot be used: their previous content remains valid",
    "warn changed TLS files cannot be used: their previous content remains valid",
    "info changed TLS files are in use",
  ]);
});

it("createReloadingReader() returns the same value for the same content, regardless of mtime", () => {
  write("cert", "one");
  write("key", "one");
  const current = openMatchingFiles();
  const first = current();
  utimesSync(join(dir, "key"), 1_000, 1_000);
  expect(current()).toBe(first);
  expect(said).toEqual([]);
});

it("createReloadingReader() detects a change that keeps size and mtime", () => {
  write("cert", "one");
  write("key", "one");
  const current = openMatchingFiles();
  for (const word of ["two", "six", "ten"]) {
    for (const name of ["cert", "key"]) {
      write(name, word);
      utimesSync(join(dir, name), 1_000, 1_000);
    }
    expect(current().word).toBe(word);
  }
});

it("createReloadingReader() names the flag of a file that is missing at startup", () => {
  write("cert", "one");
  expect(openMatchingFiles).toThrow(`Cannot read --key-file ${join(dir, "key")}: ENOENT`);
});
