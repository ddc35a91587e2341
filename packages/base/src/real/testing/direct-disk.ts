import { closeSync, constants, mkdtempSync, openSync, rmSync, statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { hasCode } from "../../error-code.ts";
import { IS_LINUX } from "../platform/platform.ts";

/** statfs(2). A tmpfs has no disk, only the page cache. */
const TMPFS_MAGIC = 0x01021994;

/**
 * Whether temporary files are on a disk that supports direct writes. If not, tests that need such a
 * disk are skipped with a message. In CI, a missing disk throws instead.
 */
export function supportsDirectIo(): boolean {
  if (isOnDisk(tmpdir()) && acceptsDirectWrites(tmpdir())) return true;
  const needed = `a disk's file system on Linux that takes O_DIRECT, for ${tmpdir()}`;
  if (process.env["CI"] === "true") throw new Error(`Cannot run all tests: needs ${needed}`);
  console.log(`skipped: needs ${needed}`);
  return false;
}

function isOnDisk(folder: string): boolean {
  return IS_LINUX && statfsSync(folder).type !== TMPFS_MAGIC;
}

function acceptsDirectWrites(folder: string): boolean {
  const { O_CREAT, O_DIRECT, O_WRONLY } = constants;
  const dir = mkdtempSync(join(folder, "sagong-direct-disk-"));
  try {
    closeSync(openSync(join(dir, "one"), O_CREAT | O_WRONLY | O_DIRECT));
    return true;
  } catch (error) {
    if (hasCode(error, "EINVAL")) return false;
    throw error;
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}
