import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { takeLockFile, tryLockFile } from "./lock-file.ts";

const refusal = ({ pid }: { readonly pid: number }): Error => new Error(`held by ${pid}`);

function newLockPath(): string {
  const dir = fs.mkdtempSync(join(tmpdir(), "sagong-lock-"));
  onTestFinished(() => fs.rmSync(dir, { recursive: true }));
  return join(dir, "lock");
}

/** Returns the path of a lock in a folder where each hard link fails with `code`. */
function lockWhereLinksFail(code: string): string {
  const link = vi.spyOn(fs, "linkSync").mockImplementation(() => {
    throw Object.assign(new Error(code), { code });
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    link.mockRestore();
    syncBuiltinESMExports();
  });
  return newLockPath();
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

it.each([1, 2])("tryLockFile() has one winner if a rival acts during check %i", (turn) => {
  const path = newLockPath();
  fs.writeFileSync(path, "");
  const releases: unknown[] = [];
  let checks = 0;
  const isAlive = (holder: object): boolean => {
    if (++checks === turn) releases.push(tryLockFile(path));
    return "pid" in holder;
  };
  releases.push(tryLockFile(path, { isAlive }));
  expect(releases).toHaveLength(2);
  expect(releases.filter(Boolean)).toHaveLength(1);
});

it("tryLockFile() takes over from a process that was killed during its own takeover", () => {
  const path = newLockPath();
  for (const file of [path, `${path}.takeover`]) fs.writeFileSync(file, "{}");
  expect(tryLockFile(path)).toBeDefined();
  expect(fs.readdirSync(join(path, ".."))).toEqual(["lock"]);
});
