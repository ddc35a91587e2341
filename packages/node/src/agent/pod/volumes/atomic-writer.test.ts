import { mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { writeDataFolder } from "./atomic-writer.ts";

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "sagong-data-folder-"));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

const write = (files: Readonly<Record<string, string>>, mode = 0o644): void =>
  writeDataFolder(
    dir,
    new Map(Object.entries(files).map(([path, text]) => [path, { data: Buffer.from(text), mode }])),
    undefined,
  );
const visible = (): string[] => readdirSync(dir).filter((name) => !name.startsWith(".."));
const generation = (): string => readlinkSync(join(dir, "..data"));

describe("writeDataFolder()", () => {
  it("links files and folders to the current data, with their modes", () => {
    write({ a: "1", "deep/er/b": "2" }, 0o600);
    expect(visible()).toEqual(["a", "deep"]);
    expect(readFileSync(join(dir, "deep/er/b"), "utf8")).toBe("2");
    expect(statSync(join(dir, "a")).mode & 0o777).toBe(0o600);
  });

  it("applies a change atomically, and removes deleted keys", () => {
    write({ a: "1", b: "2" });
    write({ b: "3", c: "4" });
    expect(visible()).toEqual(["b", "c"]);
    expect(readFileSync(join(dir, "b"), "utf8")).toBe("3");
    expect(readdirSync(dir).filter((name) => name.startsWith(".."))).toHaveLength(2);
  });

  it("does not rewrite unchanged files, so that watchers are not woken", () => {
    write({ a: "1", "x/y": "2" });
    const before = generation();
    write({ a: "1", "x/y": "2" });
    expect(generation()).toBe(before);
    write({ a: "1", "x/y": "2" }, 0o600);
    expect(generation()).not.toBe(before);
  });
});
