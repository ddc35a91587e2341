import { expect, it } from "vitest";
import { parseUpdatedFiles, updatedFilesText } from "./updated-files.ts";

it("updatedFilesText() keeps the latest updates, and parseUpdatedFiles() reads them back", () => {
  const updates = Array.from({ length: 7 }, (_, at) => ({
    atMs: at * 1_000,
    files: `a b${at}.js`,
  }));
  expect(parseUpdatedFiles(updatedFilesText(updates))).toEqual(updates.slice(2));
});

it("parseUpdatedFiles() ignores other text", () => {
  expect(parseUpdatedFiles("")).toEqual([]);
  expect(parseUpdatedFiles("soon server.js")).toEqual([]);
});
