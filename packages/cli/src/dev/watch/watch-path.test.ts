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
import { type EndWatch, watchPath } from "./watch-path.js";

let dir: string;
let watches: EndWatch[];
beforeEach(() => {
  dir = realpathSync(mkdtempSync(join(tmpdir(), "sagong-watch-")));
  watches = [];
});
afterEach(async () => {
  for (const end of watches) await end();
  rmSync(dir, { recursive: true });
});

/** Relative paths that were reported, each once. */
async function watched(path: string): Promise<Set<string>> {
  const seen = new Set<string>();
  const watch = await watchPath(join(dir, path), {
    clock: realClock(),
    isIgnored: (name) => name.split("/").includes("node_modules"),
    onChange: (paths) => paths.forEach((one) => seen.add(one)),
    onError: (sentence) => seen.add(sentence),
  });
  watches.push(watch);
  return seen;
}

it("watchPath() reports files in new folders, even after those were replaced", async () => {
  mkdirSync(join(dir, "src"));
  const seen = await watched("src");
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

it("watchPath() follows a single file that an editor replaces, and no other files", async () => {
  writeFileSync(join(dir, "app.conf"), "1");
  const seen = await watched("app.conf");
  for (const text of ["2", "3"]) {
    seen.clear();
    writeFileSync(join(dir, "app.conf.new"), text);
    renameSync(join(dir, "app.conf.new"), join(dir, "app.conf"));
    await expect.poll(() => [...seen]).toEqual([""]);
  }
});

it("watchPath() does not look into ignored folders", async () => {
  const seen = await watched(".");
  mkdirSync(join(dir, "node_modules/x"), { recursive: true });
  for (let i = 0; i < 100; i++) writeFileSync(join(dir, `node_modules/x/${i}`), "");
  writeFileSync(join(dir, "last"), "");
  await expect.poll(() => [...seen]).toContain("last");
  expect([...seen]).toEqual(["last"]);
});

it("watchPath() reports new permissions, symbolic links, and the last of two quick writes", async () => {
  const file = join(dir, "run");
  writeFileSync(file, "");
  const seen = await watched(".");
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
