import {
  chmodSync,
  mkdtempDisposableSync,
  readdirSync,
  renameSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { cacheFolder, loadCachedScript } from "./cached-script.ts";

function setUp() {
  const made = mkdtempDisposableSync(join(tmpdir(), "sagong-script-"));
  onTestFinished(() => made.remove());
  const folder = made.path;
  const file = join(folder, "script.cjs");
  const cache = join(folder, "cache", "script");
  const install = (word: string): void => {
    writeFileSync(`${file}.new`, `exports.run = () => require("node:path").basename("/${word}");`);
    renameSync(`${file}.new`, file);
  };
  const run = (cacheFile = cache): string => {
    const script = loadCachedScript<{ run: () => string }>(file, cacheFile);
    const result = script.exports.run();
    script.saveCache();
    return result;
  };
  install("old");
  return { folder, file, cache, install, run };
}

it("writes the cache once, and replaces it after an upgrade to a script of the same length", () => {
  const { cache, install, run } = setUp();
  expect(run()).toBe("old");
  const { ino } = statSync(cache);
  expect(run()).toBe("old");
  expect(statSync(cache).ino).toBe(ino);
  install("new");
  expect(run()).toBe("new");
  expect(statSync(cache).ino).not.toBe(ino);
});

it.each([
  ["is empty", (cache: string) => writeFileSync(cache, "")],
  ["others can write to", (cache: string) => chmodSync(cache, 0o666)],
])("replaces a cache that %s", (_, spoil) => {
  const { cache, run } = setUp();
  run();
  const { ino } = statSync(cache);
  spoil(cache);
  expect(run()).toBe("old");
  expect(statSync(cache).ino).not.toBe(ino);
});

it("runs where the cache cannot be written, and leaves no file", () => {
  const { folder, file, run } = setUp();
  expect(run(join(file, "cache"))).toBe("old");
  expect(readdirSync(folder)).toEqual(["script.cjs"]);
});

it("cacheFolder() returns only a folder of the user", () => {
  const { folder } = setUp();
  const { uid } = statSync(folder);
  expect(cacheFolder(folder, undefined, uid)).toBe(join(folder, "compile-cache"));
  expect(cacheFolder(folder, folder, uid + 1)).toBeUndefined();
  expect(cacheFolder(folder, join(folder, "missing"), uid + 1)).toBeUndefined();
});

it("lets a script import a module, also when it comes from the cache", async () => {
  const { file, cache } = setUp();
  writeFileSync(file, `exports.load = () => importModule("./short-command.ts");`);
  for (let run = 0; run < 2; run++) {
    const script = loadCachedScript<{ load: () => Promise<object> }>(file, cache);
    expect(await script.exports.load()).toHaveProperty("findShortCommand");
    script.saveCache();
  }
});
