/**
 * Rotation of container logs by size and number, as by the kubelet (containerLogMaxSize,
 * containerLogMaxFiles).
 */
import { existsSync, renameSync, statSync } from "node:fs";

/** The kubelet's defaults. */
export const LOG_BYTES_MAX: number = 10 * 1024 * 1024;
export const LOG_FILES_MAX: number = 5;

/**
 * Renames the file if it is full. `reopen` then tells the writing program to reopen the log. If
 * `reopen` rejects, the program still writes to the old file, so that file gets its name back.
 */
export async function rotateLog(path: string, reopen: () => Promise<unknown>): Promise<void> {
  if ((statSync(path, { throwIfNoEntry: false })?.size ?? 0) < LOG_BYTES_MAX) return;
  renameLogs(path, LOG_FILES_MAX);
  try {
    await reopen();
  } catch (error) {
    if (!existsSync(path)) renameSync(`${path}.1`, path);
    throw error;
  }
}

/**
 * Renames path → path.1 → path.2 …, up to the first free name. If no name is free, the oldest file
 * is overwritten. `filesMax` includes the current file.
 */
export function renameLogs(path: string, filesMax: number): void {
  let free = 1;
  while (free < filesMax - 1 && existsSync(`${path}.${free}`)) free++;
  for (let n = free; n > 1; n--) renameSync(`${path}.${n - 1}`, `${path}.${n}`);
  renameSync(path, `${path}.1`);
}
