import { chmodSync, mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { findInaccessibleFolder, makeTraversable, makePublicFolder } from "./folder-access.ts";

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "sagong-access-"));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

const modeOf = (path: string): string => (statSync(path).mode & 0o777).toString(8);

describe("parent folders of a pod's folder", () => {
  it("findInaccessibleFolder() returns the outermost folder that other users cannot enter", () => {
    makePublicFolder(join(dir, "a/b"));
    chmodSync(join(dir, "a"), 0o700);
    expect(findInaccessibleFolder(join(dir, "a/b"))).toBe(dir);
    makeTraversable(dir);
    expect(modeOf(dir)).toBe("711");
    expect(findInaccessibleFolder(join(dir, "a/b"))).toBe(join(dir, "a"));
    makeTraversable(join(dir, "a"));
    expect(findInaccessibleFolder(join(dir, "a/b"))).toBeUndefined();
  });
});
