import { writeFileSync } from "node:fs";
import { type FileHandle, open, rm } from "node:fs/promises";
import { dirname } from "node:path";
import { syncFolder } from "./folders.ts";
import { renamePathSync, renamePath } from "./rename-path.ts";

/**
 * Replaces a file as a whole: other processes see either the old content or the new one. The content
 * may be lost if the machine loses power soon after. `mode` applies to new and to replaced files.
 */
export function replaceFile(path: string, text: string, mode?: number): void {
  writeFileSync(`${path}.tmp`, text, { mode });
  renamePathSync(`${path}.tmp`, path);
}

/** Like `replaceFile()`, for a file that several processes may replace at the same moment. */
export function replaceSharedFile(path: string, text: string, mode: number): void {
  const temporary = `${path}.${process.pid}.tmp`;
  writeFileSync(temporary, text, { mode });
  renamePathSync(temporary, path);
}

/**
 * Replaces a file with the content that `write` puts into `<path>.part`. Resolves with the size in
 * bytes when the content and the name are on disk. After an error or a crash, the file is complete
 * or unchanged. Only the file's owner can read it.
 */
export async function replaceFileDurably(
  path: string,
  write: (file: FileHandle) => Promise<void>,
): Promise<number> {
  const part = `${path}.part`;
  await rm(part, { force: true });
  const file = await open(part, "wx", 0o600);
  try {
    await write(file);
    await file.sync();
    const { size } = await file.stat();
    await file.close();
    await renamePath(part, path);
    await syncFolder(dirname(path));
    return size;
  } catch (error) {
    await file.close().catch(() => {}); // The first error has the reason.
    await rm(part, { force: true });
    throw error;
  }
}
