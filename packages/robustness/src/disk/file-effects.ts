/** The effects of system calls on a simulated file, including the disk's current faults. */
import type { DiskArea, DiskFaults } from "./disk-faults.ts";
import type { DiskCapacity } from "./disk-room.ts";
import type { SimulatedFile } from "./simulated-file.ts";
import { SystemError } from "./system-error.ts";

/** Syncs the file. Throws `SystemError` if the disk fails. */
export function syncFile(file: SimulatedFile, area: DiskArea, faults: DiskFaults): void {
  if (faults.syncErrors.has(area)) {
    file.failSync();
    if (faults.failsSyncsOnce) faults.syncErrors.delete(area);
    throw new SystemError("EIO", "fsync");
  }
  if (!faults.lyingSyncs.has(area)) file.sync();
}

/**
 * Writes as much data as fits. As on a real system, the next attempt to write the rest throws
 * `SystemError`.
 */
export function writeWhatFits(
  file: SimulatedFile,
  { bytes, position }: { readonly bytes: Uint8Array; readonly position: number },
  { area, room }: { readonly area: DiskArea; readonly room: DiskCapacity },
): void {
  const more = position + bytes.length - file.sizeBytes;
  const short = more - room.bytesThatFit(area, more);
  if (short <= 0) return;
  file.write(bytes.subarray(0, bytes.length - short), position);
  throw new SystemError("ENOSPC", "write");
}
