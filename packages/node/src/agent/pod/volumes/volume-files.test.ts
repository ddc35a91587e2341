import { cpSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startEmpty } from "@sagong/addons/testing";
import { afterEach, beforeEach, expect, it } from "vitest";
import { checkVolumeFiles } from "./volume-files.ts";

let dataDir = "";
let folder = "";
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), "sagong-volume-files-"));
  folder = join(dataDir, "volumes", "pvc-1");
  mkdirSync(folder, { recursive: true });
});
afterEach(() => rmSync(dataDir, { recursive: true }));

/** Fills the volume, lets the node see it, and then takes its folder away. */
function loseFolder(): string {
  writeFileSync(join(folder, "rows"), "1");
  expect(checkVolumeFiles(folder)).toBe(true);
  renameSync(folder, `${folder}.away`);
  return `${folder}.away`;
}

it("checkVolumeFiles() accepts a folder without a record, and one that its program has emptied", () => {
  expect(checkVolumeFiles(folder)).toBe(true);
  renameSync(loseFolder(), folder);
  rmSync(join(folder, "rows"));
  expect(checkVolumeFiles(folder)).toBe(true);
});

it.each(["", "lost+found"])("checkVolumeFiles() refuses another folder with [%s]", (entry) => {
  const away = loseFolder();
  expect(checkVolumeFiles(folder)).toBe(false);
  mkdirSync(join(folder, entry), { recursive: true });
  expect(checkVolumeFiles(folder)).toBe(false);
  cpSync(away, folder, { recursive: true });
  expect(checkVolumeFiles(folder)).toBe(true);
});

it("startEmpty() gives up only files that are missing", async () => {
  loseFolder();
  await startEmpty(folder);
  expect(checkVolumeFiles(folder)).toBe(true);
  await expect(startEmpty(folder)).rejects.toThrow("no files are missing");
});
