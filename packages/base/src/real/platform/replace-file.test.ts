import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { replaceFile, replaceFileDurably } from "./replace-file.ts";

let dir = "";
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "sagong-replace-"));
});
afterEach(() => rmSync(dir, { recursive: true }));

it("replaces the whole content and the mode, and leaves no other file", () => {
  const path = join(dir, "key");
  writeFileSync(path, "a longer text before", { mode: 0o644 });
  replaceFile(path, "new", 0o600);
  expect(readFileSync(path, "utf8")).toBe("new");
  expect(statSync(path).mode & 0o777).toBe(0o600);
  expect(readdirSync(dir)).toEqual(["key"]);
});

it("keeps the file if the new content cannot be written", () => {
  const path = join(dir, "missing", "key");
  expect(() => replaceFile(path, "new")).toThrow("ENOENT");
});

it("replaceFileDurably() writes a private file, also after an interrupted attempt", async () => {
  const path = join(dir, "backup");
  writeFileSync(`${path}.part`, "left by a crash", { mode: 0o644 });
  expect(await replaceFileDurably(path, (file) => file.writeFile("new"))).toBe(3);
  expect(readFileSync(path, "utf8")).toBe("new");
  expect(statSync(path).mode & 0o777).toBe(0o600);
  expect(readdirSync(dir)).toEqual(["backup"]);
});

it("replaceFileDurably() keeps the old file and leaves no other file if writing fails", async () => {
  const path = join(dir, "backup");
  writeFileSync(path, "old");
  const replaced = replaceFileDurably(path, () => Promise.reject(new Error("broken")));
  await expect(replaced).rejects.toThrow("broken");
  expect(readFileSync(path, "utf8")).toBe("old");
  expect(readdirSync(dir)).toEqual(["backup"]);
});
