import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { lastChangeMs } from "./last-change.mjs";

/** Times in seconds, as `utimes` takes them. */
const WRITTEN = 1_000;
const LATER = 2_000;
let root = "";

/** @param {string} path @param {number} seconds */
const touch = (path, seconds) => utimesSync(join(root, path), seconds, seconds);

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "sagong-last-change-"));
  mkdirSync(join(root, "raft/src"), { recursive: true });
  for (const file of ["raft/package.json", "raft/src/node.ts"]) {
    writeFileSync(join(root, file), "");
    touch(file, WRITTEN);
  }
  for (const folder of ["raft/src", "raft", "."]) touch(folder, WRITTEN);
});
afterEach(() => rmSync(root, { recursive: true }));

it("lastChangeMs() ignores an installation, even the first, which creates its folder", () => {
  mkdirSync(join(root, "raft/node_modules"));
  touch("raft", LATER);
  expect(lastChangeMs(root)).toBe(WRITTEN * 1_000);
});

it("lastChangeMs() counts a file that was written, and one that was deleted", () => {
  mkdirSync(join(root, "raft/node_modules"));
  touch("raft/src/node.ts", LATER);
  expect(lastChangeMs(root)).toBe(LATER * 1_000);
  rmSync(join(root, "raft/src/node.ts"));
  touch("raft/src", LATER + 1);
  expect(lastChangeMs(root)).toBe((LATER + 1) * 1_000);
});
