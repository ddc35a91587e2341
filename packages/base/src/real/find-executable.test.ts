import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { findExecutable, toolFolders } from "./find-executable.ts";

it("finds the first executable file, and skips folders and other files", () => {
  const root = mkdtempSync(join(tmpdir(), "sagong-executable-"));
  const [text, folder, program] = ["a", "b", "c"].map((name) => join(root, name)) as [
    string,
    string,
    string,
  ];
  for (const path of [text, join(folder, "tool"), program]) mkdirSync(path, { recursive: true });
  writeFileSync(join(text, "tool"), "");
  writeFileSync(join(program, "tool"), "");
  chmodSync(join(program, "tool"), 0o755);
  expect(findExecutable("tool", [join(root, "none"), text, folder])).toBeUndefined();
  expect(findExecutable("tool", [text, folder, program])).toBe(join(program, "tool"));
  rmSync(root, { recursive: true });
});

it("toolFolders() lists absolute PATH folders first, then the system folders", () => {
  const folders = toolFolders("/opt/conda/bin::.:bin:/usr/bin");
  expect(folders.slice(0, 2)).toEqual(["/opt/conda/bin", "/usr/bin"]);
  expect(folders.slice(2)).toEqual([
    "/usr/sbin",
    "/usr/local/bin",
    "/usr/local/sbin",
    "/bin",
    "/sbin",
  ]);
});
