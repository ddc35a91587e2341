import { mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { prepareHostPath } from "./host-path.ts";

let dir: string;
beforeAll(() => {
  dir = mkdtempSync(join(tmpdir(), "sagong-host-path-"));
  mkdirSync(join(dir, "folder"));
  writeFileSync(join(dir, "file"), "");
});
afterAll(() => rmSync(dir, { recursive: true, force: true }));

const prepare = (name: string, type?: string): void =>
  prepareHostPath({ path: join(dir, name), type });

describe("prepareHostPath()", () => {
  it.each([
    ["folder", "File", "is not a file"],
    ["file", "Directory", "is not a directory"],
    ["file", "DirectoryOrCreate", "is not a directory"],
    ["file", "Socket", "is not a socket file"],
    ["file", "CharDevice", "is not a character device"],
    ["absent", "BlockDevice", "is not a block device"],
    ["file", "Foo", "Foo is an invalid volume type"],
  ])("rejects a %s for the type %s", (name, type, message) => {
    expect(() => prepare(name, type)).toThrow(message);
  });

  it("accepts an existing path of the right type, and creates a missing one if allowed", () => {
    prepare("folder", "Directory");
    prepare("file", "File");
    prepare("made/folder", "DirectoryOrCreate");
    prepare("made/file", "FileOrCreate");
    expect(statSync(join(dir, "made/folder")).isDirectory()).toBe(true);
    expect(statSync(join(dir, "made/file")).isFile()).toBe(true);
  });

  it("creates a missing folder and accepts any existing path if no type is set", () => {
    prepare("untyped/folder");
    expect(statSync(join(dir, "untyped/folder")).isDirectory()).toBe(true);
    prepare("file");
    expect(statSync(join(dir, "file")).isFile()).toBe(true);
  });
});
