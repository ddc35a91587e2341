/**
 * `sagong dev` records in this annotation the files that it copied into a pod. `sagong why` names
 * these files if a container fails afterwards. Pure.
 */
export const UPDATED_FILES = "sagong.dev/updated-files";

export interface FileUpdate {
  readonly atMs: number;
  /** For example `server.js and 2 more`. */
  readonly files: string;
}

/** Maximum number of recorded updates. Older ones are dropped. */
export const UPDATES_MAX = 5;
const SEPARATOR = "\n";

/** One line per update: `2026-12-22T10:00:00.000Z server.js`. */
export function updatedFilesText(updates: readonly FileUpdate[]): string {
  return updates
    .slice(-UPDATES_MAX)
    .map(({ atMs, files }) => `${new Date(atMs).toISOString()} ${files}`)
    .join(SEPARATOR);
}

/** The updates, oldest first. Lines without a time are ignored, because users can edit them. */
export function parseUpdatedFiles(text: string): readonly FileUpdate[] {
  return text.split(SEPARATOR).flatMap((line) => {
    const [time = "", ...files] = line.split(" ");
    const atMs = Date.parse(time);
    return Number.isNaN(atMs) ? [] : [{ atMs, files: files.join(" ") }];
  });
}
