import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { folderUsage } from "./folder-usage.ts";

it("counts a folder with 130,000 files", { timeout: 120_000 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), "sagong-usage-"));
  onTestFinished(() => rmSync(folder, { recursive: true }), 120_000);
  for (let i = 0; i < 130_000; i++) writeFileSync(join(folder, String(i)), "");
  expect((await folderUsage(folder)).inodes).toBe(130_001);
});
