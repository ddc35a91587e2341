import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { recordStagedFiles, reuseUnchangedFiles } from "./reuse-staged-files.ts";

it.each([
  ["nothing has changed", "key", false, ["2", "staged.json"]],
  ["the sources have changed", "other", false, []],
  ["a container has written a file", "key", true, []],
])("keeps only the staged files that are still valid if %s", (_title, key, isWritten, left) => {
  const parent = mkdtempSync(join(tmpdir(), "sagong-staged-"));
  onTestFinished(() => rmSync(parent, { recursive: true }));
  for (const name of ["1/0", "2/0"]) mkdirSync(join(parent, name), { recursive: true });
  const staged = [{ target: "/app", source: join(parent, "2/0") }];
  recordStagedFiles(join(parent, "2"), "key", staged);
  if (isWritten) writeFileSync(join(parent, "2/0/pid"), "");
  expect(reuseUnchangedFiles(parent, key)).toEqual(left.length > 0 ? staged : undefined);
  expect(readdirSync(parent)).toEqual(left);
});
