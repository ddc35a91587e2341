import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setFlagsFromString } from "node:v8";
import { Script } from "node:vm";
import { expect, it, onTestFinished, vi } from "vitest";
import { CodeCache } from "./code-cache.js";

const PATH = "/program.js";
const BUILD = "20.20.2";

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "sagong-code-cache-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Runs code. Returns its result, and whether its compiled code was in the cache. */
function run(cache: CodeCache, code: string): readonly [unknown, boolean] {
  const result: unknown = cache.compile(PATH, code).runInThisContext();
  return [result, cache.isComplete];
}

it("CodeCache keeps compiled code until the program or Node.js changes", () => {
  const file = join(newFolder(), "cache");
  const first = new CodeCache(file, BUILD);
  expect(run(first, "(() => 1 + 1)()")).toEqual([2, false]);
  setFlagsFromString("--semi-space-growth-factor=1"); // limitHeapGrowth() changes it, too.
  first.close();
  setFlagsFromString("--semi-space-growth-factor=2");
  expect(run(new CodeCache(file, BUILD), "(() => 1 + 1)()")).toEqual([2, true]);
  // The changed code has the same length, and V8 compares only the length.
  expect(run(new CodeCache(file, BUILD), "(() => 1 + 2)()")).toEqual([3, false]);
  // V8 accepts code compiled by another release of Node.js 20. That code then calls the wrong
  // functions.
  expect(run(new CodeCache(file, "20.12.2"), "(() => 1 + 1)()")).toEqual([2, false]);
});

it("CodeCache keeps the scripts of other runs, as long as their files exist", () => {
  const folder = newFolder();
  const wasCached = (name: string): boolean => {
    const cache = new CodeCache(join(folder, "cache"), BUILD);
    cache.compile(join(folder, name), `"${name}"`);
    cache.close();
    return cache.isComplete;
  };
  for (const name of ["up", "down"]) writeFileSync(join(folder, name), "");
  expect(["up", "down", "up", "down"].map(wasCached)).toEqual([false, false, true, true]);
  rmSync(join(folder, "up"));
  expect(["logs", "down", "up"].map(wasCached)).toEqual([false, true, false]);
});

it.each([
  ["incomplete", (data: Buffer) => data.subarray(0, -1)],
  ["empty", () => Buffer.alloc(0)],
  ["damaged", (data: Buffer) => data.map((byte, i) => (i === data.length - 99 ? byte ^ 1 : byte))],
  ["not a cache", () => Buffer.from("{}")],
])("CodeCache compiles everything and replaces its file if the file is %s", (_, harm) => {
  const file = join(newFolder(), "cache");
  const first = new CodeCache(file, BUILD);
  run(first, "(() => 1 + 1)()");
  first.close();
  writeFileSync(file, harm(readFileSync(file)));
  const second = new CodeCache(file, BUILD);
  expect(run(second, "(() => 1 + 1)()")).toEqual([2, false]);
  second.close();
  expect(run(new CodeCache(file, BUILD), "(() => 1 + 1)()")).toEqual([2, true]);
});

it("CodeCache leaves one file after concurrent saves, and none after a failed save", () => {
  const folder = newFolder();
  const caches = [0, 1].map(() => new CodeCache(join(folder, "cache"), BUILD));
  for (const cache of caches) run(cache, "1");
  for (const cache of caches) cache.close();
  expect(readdirSync(folder)).toEqual(["cache"]);

  const third = new CodeCache(join(folder, "cache"), BUILD);
  run(third, "2");
  const save = vi.spyOn(Script.prototype, "createCachedData").mockImplementation(() => {
    throw new Error("no space left on device");
  });
  onTestFinished(() => save.mockRestore());
  third.close();
  expect(readdirSync(folder)).toEqual([]);
});
