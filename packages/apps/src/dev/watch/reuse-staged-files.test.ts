import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { recordStagedFiles, reuseUnchangedFiles } from "./reuse-staged-files.ts";

const KEY = { key: "key", sources: "sources" };

it.each<[string, boolean, Partial<typeof KEY> & Record<string, unknown>]>([
  ["nothing has changed", true, {}],
  ["the image has changed", false, { key: "other", hasContainer: true }],
  ["the sources have changed", false, { sources: "other" }],
  ["the sources of a container have changed", true, { sources: "other", hasContainer: true }],
  ["a removed container has written a file", false, { isWritten: true }],
  ["a removed container has used them", false, { isUsed: true }],
])("keeps only the staged files that are still valid if %s", (_title, isKept, given) => {
  const parent = mkdtempSync(join(tmpdir(), "sagong-staged-"));
  onTestFinished(() => rmSync(parent, { recursive: true }));
  for (const name of ["1/0", "2/0"]) mkdirSync(join(parent, name), { recursive: true });
  const staged = [{ target: "/app", source: join(parent, "2/0") }];
  recordStagedFiles(join(parent, "2"), KEY, staged, "isUsed" in given);
  if ("isWritten" in given) writeFileSync(join(parent, "2/0/pid"), "");
  const kept = reuseUnchangedFiles(parent, { ...KEY, ...given }, "hasContainer" in given);
  expect(kept?.staged).toEqual(isKept ? staged : undefined);
  expect(readdirSync(parent)).toEqual(isKept ? ["2", "staged.json"] : []);
});
