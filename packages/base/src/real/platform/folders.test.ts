import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { makeFolders } from "./folders.ts";

it("makeFolders() succeeds when other callers create the same folders at the same time", async () => {
  const root = mkdtempSync(join(tmpdir(), "sagong-folders-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const path = join(root, "a/b/c");
  await Promise.all(Array.from({ length: 8 }, () => makeFolders(path)));
  expect(statSync(path).isDirectory()).toBe(true);
});
