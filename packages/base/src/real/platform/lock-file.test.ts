import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { takeLockFile } from "./lock-file.ts";

const refusal = ({ pid }: { readonly pid: number }): Error => new Error(`held by ${pid}`);

/** Returns the path of a lock in a folder where each hard link fails with `code`. */
function lockWhereLinksFail(code: string): string {
  const dir = fs.mkdtempSync(join(tmpdir(), "sagong-lock-"));
  const link = vi.spyOn(fs, "linkSync").mockImplementation(() => {
    throw Object.assign(new Error(code), { code });
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    link.mockRestore();
    syncBuiltinESMExports();
    fs.rmSync(dir, { recursive: true });
  });
  return join(dir, "lock");
}

it("takeLockFile() works on a disk without hard links", () => {
  const path = lockWhereLinksFail("EPERM");
  const release = takeLockFile(path, refusal);
  expect(() => takeLockFile(path, refusal)).toThrow(`held by ${process.pid}`);
  release();
  expect(fs.existsSync(path)).toBe(false);
});

it("takeLockFile() gives up if other processes keep creating the lock", () => {
  const path = lockWhereLinksFail("EEXIST");
  expect(() => takeLockFile(path, refusal)).toThrow("another process is taking the lock");
});
