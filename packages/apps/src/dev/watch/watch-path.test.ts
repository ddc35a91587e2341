import {
  chmodSync,
  symlinkSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { realClock } from "@sagong/base/real";
import { afterEach, beforeEach, expect, it } from "vitest";
import { type EndWatch, watchPath } from "./watch-path.ts";

let dir: string;
let watches: EndWatch[];
beforeEach(() => {
  dir = realpathSync(mkdtempSync(join(tmpdir(), "sagong-watch-")));
  watches = [];
});
afterEach(() => {
  for (const end of watches) end();
  rmSync(dir, { recursive: true });
});

/** Relative paths that were reported, each once. */
function collectChangedPaths(path: string, sinceMs?: number): Set<string> {
  const seen = new Set<string>();
  const watch = watchPath(join(dir, path), {
    clock: realClock(),
    sinceMs,
    isIgnored: (name) => name.split("/").includes("node_modules"),
    onChange: (paths) => paths.forEach((one) => seen.add(one)),
    onError: (sentence) => seen.add(sentence),
  });
  watches.push(watch);
  return seen;
}

it("watchPath() reports files in new folders, even after the folders are replaced", async () => {
  mkdirSync(join(dir, "src"));
  const seen = collectChangedPaths("src");
  mkdirSync(join(dir, "src/a/b"), { recursive: true });
  writeFileSync(join(dir, "src/a/b/one"), "1");
  await expect.poll(() => [...seen]).toContain("a/b/one");
  rmSync(join(dir, "src/a"), { recursive: true });
  mkdirSync(join(dir, "src/a"));
  await expect.poll(() => [...seen]).toContain("a");
  writeFileSync(join(dir, "src/a/two"), "2");
  await expect.poll(() => [...seen]).toContain("a/two");
  renameSync(join(dir, "src"), join(dir, "old"));
  await expect.poll(() => [...seen]).toContain("");
  mkdirSync(join(dir, "src"));
  writeFileSync(join(dir, "src/three"), "3");
  await expect.poll(() => [...seen]).toContain("three");
});

it("watchPath() follows a single file that an editor replaces, and ignores other files", async () => {
  writeFileSync(join(dir, "app.conf"), "1");
  const seen = collectChangedPaths("app.conf");
  for (const text of ["2", "3"]) {
    seen.clear();
    writeFileSync(join(dir, "app.conf.new"), text);
    renameSync(join(dir, "app.conf.new"), join(dir, "app.conf"));
    await expect.poll(() => [...seen]).toEqual([""]);
  }
});

it("watchPath() reports a file in a new folder, and a file that changed before the watch began", async () => {
  const seen = collectChangedPaths("later/compose.override.yaml");
  mkdirSync(join(dir, "later"));
  writeFileSync(join(dir, "later/compose.override.yaml"), "");
  await expect.poll(() => [...seen]).toEqual([""]);
  const earlier = collectChangedPaths("later", 0);
  await expect.poll(() => [...earlier]).toEqual(["compose.override.yaml"]);
});

it("watchPath() reports an error of its listener, and goes on", async () => {
  const errors: string[] = [];
  const onChange = (paths: readonly string[]): void => {
    throw new Error(`cannot use ${paths.join()}`);
  };
  const onError = (sentence: string): void => void errors.push(sentence);
  watches.push(watchPath(dir, { clock: realClock(), isIgnored: () => false, onChange, onError }));
  for (const name of ["a", "b"]) {
    writeFileSync(join(dir, name), "");
    await expect.poll(() => errors.at(-1)).toBe(`Cannot watch ${dir}: cannot use ${name}`);
  }
});

it("watchPath() does not look into ignored folders", async () => {
  const seen = collectChangedPaths(".");
  mkdirSync(join(dir, "node_modules/x"), { recursive: true });
  for (let i = 0; i < 100; i++) writeFileSync(join(dir, `node_modules/x/${i}`), "");
  writeFileSync(join(dir, "last"), "");
  await expect.poll(() => [...seen]).toContain("last");
  expect([...seen]).toEqual(["last"]);
});

it("watchPath() reports new permissions, symbolic links, and the last of two quick writes", async () => {
  const file = join(dir, "run");
  writeFileSync(file, "");
  const seen = collectChangedPaths(".");
  for (const [name, change] of [
    ["run", () => chmodSync(file, 0o755)],
    ["run", () => writeFileSync(file, "1")],
    ["run", () => writeFileSync(file, "2")],
    ["link", () => symlinkSync("/only/in/the/container", join(dir, "link"))],
    ["link", () => rmSync(join(dir, "link"))],
  ] as const) {
    seen.clear();
    change();
    await expect.poll(() => [...seen], { interval: 5 }).toContain(name);
  }
});
