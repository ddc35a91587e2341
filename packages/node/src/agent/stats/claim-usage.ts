/**
 * Reads the disk usage of claimed volumes, from their storage driver or from the disk that holds
 * them.
 */
import { existsSync, realpathSync } from "node:fs";
import { statfs } from "node:fs/promises";

export interface ClaimUsage {
  readonly availableBytes: number;
  readonly capacityBytes: number;
  readonly usedBytes: number;
  readonly inodes: number;
  readonly inodesFree: number;
  readonly inodesUsed: number;
}

/** Returns undefined if no driver has mounted a volume there, or the driver does not report usage. */
export type DriverUsage = (target: string) => Promise<ClaimUsage | undefined>;

/** `path` is the pod's link to the volume. Returns undefined if it does not exist. */
export async function claimUsage(
  path: string,
  driverUsage: DriverUsage | undefined,
): Promise<ClaimUsage | undefined> {
  if (!existsSync(path)) return undefined;
  const reported = await driverUsage?.(path);
  if (reported) return reported;
  const { bsize, blocks, bfree, bavail, files, ffree } = await statfs(realpathSync(path));
  return {
    availableBytes: bavail * bsize,
    capacityBytes: blocks * bsize,
    usedBytes: (blocks - bfree) * bsize,
    inodes: files,
    inodesFree: ffree,
    inodesUsed: files - ffree,
  };
}
