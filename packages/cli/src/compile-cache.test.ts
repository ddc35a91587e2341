import { statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { useCompileCache } from "./compile-cache.ts";

it("useCompileCache() keeps the cache beside the code, and only for the code's owner", () => {
  const owner = statSync(tmpdir()).uid;
  const folders: string[] = [];
  useCompileCache(tmpdir(), owner + 1, (folder) => folders.push(folder));
  expect(folders).toEqual([]);
  useCompileCache(tmpdir(), owner, (folder) => folders.push(folder));
  expect(folders).toEqual([join(tmpdir(), "compile-cache")]);
});
