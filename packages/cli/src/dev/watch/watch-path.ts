/**
 * Watches a file, or a folder with all its subfolders. Changes that come together are reported
 * together. Folders may appear and vanish, the watched one included.
 */
import { relative } from "node:path";
import { type Clock, errorText, hasCode, type Timer } from "@sagong/base";
import { watch } from "chokidar";

/** A save is often several changes: an editor writes a new file, then renames it. */
const TOGETHER_MS = 15;

export interface WatchPathOptions {
  readonly clock: Clock;
  /** Whether a relative path, and everything below it, is of no interest. */
  readonly isIgnored: (path: string) => boolean;
  /** Receives relative paths; "" for the watched path itself. They may no longer exist. */
  readonly onChange: (paths: readonly string[]) => void;
  readonly onError: (sentence: string) => void;
}

export type EndWatch = () => Promise<unknown>;

/** Resolves when all folders are watched. `root` must be absolute. */
export async function watchPath(
  root: string,
  { clock, isIgnored, onChange, onError }: WatchPathOptions,
): Promise<EndWatch> {
  const changed = new Set<string>();
  let timer: Timer | undefined;
  const report = (): void => {
    const paths = [...changed];
    changed.clear();
    timer = undefined;
    onChange(paths);
  };
  const watcher = watch(root, {
    ignoreInitial: true,
    followSymlinks: false,
    // This option would delay deletions, and ignore some file names.
    atomic: false,
    ignored: (path) => path.startsWith(`${root}/`) && isIgnored(relative(root, path)),
  });
  watcher.on("all", (_event, path) => {
    changed.add(relative(root, path));
    timer ??= clock.schedule(TOGETHER_MS, report);
  });
  watcher.on("error", (error) => onError(`Cannot watch ${root}: ${reasonOf(error)}`));
  await new Promise<void>((resolve) => watcher.once("ready", resolve));
  return () => {
    timer?.cancel();
    return watcher.close();
  };
}

function reasonOf(error: unknown): string {
  return hasCode(error, "ENOSPC")
    ? "the system's limit of watches is reached; raise it with sysctl fs.inotify.max_user_watches"
    : errorText(error);
}
