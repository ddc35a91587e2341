import { bytesNeededToResume } from "@sagong/base";
import { diskSpace } from "@sagong/base/real";
import { DiskFullError } from "../image-error.ts";

/** Rejects unless the disk of `dir` has room for `bytes` of the image `name`, beside its reserve. */
export async function requireSpace(dir: string, name: string, bytes: number): Promise<void> {
  const room = await diskSpace(dir);
  const free = Math.max(0, room.freeBytes - bytesNeededToResume(room));
  if (bytes <= free) return;
  throw new DiskFullError(
    `${name} needs ${bytes} bytes, and the disk of ${dir} has ${free} to give`,
  );
}
