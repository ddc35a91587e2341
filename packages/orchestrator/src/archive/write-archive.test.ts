import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { writeArchive } from "./write-archive.ts";

async function pack(mode: number, seconds: number): Promise<Buffer> {
  const folder = mkdtempSync(join(tmpdir(), "sagong-archive-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const codeDir = join(folder, "dist");
  const path = join(folder, "package.json");
  mkdirSync(codeDir);
  writeFileSync(path, "{}");
  chmodSync(path, mode);
  utimesSync(path, seconds, seconds);
  const node = { path, licence: path, arch: "x64", version: "24.0.0", packages: [] };
  const program = { packageDir: folder, codeDir, entry: "main.js" };
  return readFileSync(await writeArchive({ node, program, folder }));
}

it("writeArchive() writes the same bytes for files with another folder, mode and time", async () => {
  expect(await pack(0o600, 1)).toEqual(await pack(0o775, 2));
});
