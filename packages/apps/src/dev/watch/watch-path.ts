/**
 * Watches a file, or a folder with all its subfolders. Changes that come together are reported
 * together. Folders may appear and vanish, the watched one included.
 *
 * An event only tells which path to look at. Two rules ensure that no change is lost:
 * - A folder is watched before it is listed.
 * - An event for a folder reports everything that was or is below it.
 */
import { type FSWatcher, lstatSync, readdirSync, realpathSync, statSync, watch } from "node:fs";
import { basename, dirname, join } from "node:path";
import { type Clock, errorText, hasCode, type Timer } from "@sagong/base";
import { ifPresent } from "./if-present.ts";

/** A save is often several changes: an editor writes a new file, then renames it. */
const TOGETHER_MS = 15;
/** Linux drops events when 16,384 are waiting. After this many, all files count as changed. */
const EVENTS_MAX = 8_000;

export interface WatchPathOptions {
  readonly clock: Clock;
  /** Whether a relative path, and everything below it, is of no interest. */
  readonly isIgnored: (path: string) => boolean;
  /**
   * Receives relative paths, with each folder before its content. An empty string means the watched
   * path itself. The paths may no longer exist.
   */
  readonly onChange: (paths: readonly string[]) => void;
  readonly onError: (sentence: string) => void;
  /** Files that were changed after this time, but before the watch began, are reported, too. */
  readonly sinceMs?: number | undefined;
}

/** With `flushes`, the changes that are still waiting are reported first. */
export type EndWatch = (options?: { readonly flushes: boolean }) => void;

/** `root` must be absolute. It may be a symbolic link. Links below it are not followed. */
export function watchPath(root: string, options: WatchPathOptions): EndWatch {
  const pathWatch = new PathWatch(root, options);
  return ({ flushes } = { flushes: false }) => pathWatch.close(flushes);
}

function parentOf(path: string): string {
  return path.includes("/") ? dirname(path) : "";
}

interface WatchedFolder {
  readonly watcher: FSWatcher;
  readonly names: Set<string>;
}

class PathWatch {
  readonly #root: string;
  readonly #options: WatchPathOptions;
  /** The watched folders, by relative path. */
  readonly #folders = new Map<string, WatchedFolder>();
  /** Watchers of the folders in which the root can appear or vanish. */
  #above: readonly FSWatcher[] = [];
  #hasRoot = false;
  readonly #pending = new Set<string>();
  /**
   * Paths that were missing at the last report. The listener may have seen them while they briefly
   * existed.
   */
  #missing: readonly string[] = [];
  #events = 0;
  #timer: Timer | undefined;
  readonly #errors = new Set<string>();

  constructor(root: string, options: WatchPathOptions) {
    this.#root = root;
    this.#options = options;
    const { sinceMs } = options;
    const found = new Set<string>();
    this.#runCatchingErrors(() => this.#refresh("", found));
    if (sinceMs === undefined) return;
    this.#runCatchingErrors(() => {
      for (const path of found) {
        const stats = ifPresent(() => lstatSync(join(root, path)));
        if (stats && !stats.isDirectory() && stats.ctimeMs > sinceMs) this.#schedule(path);
      }
    });
  }

  close(flushes: boolean): void {
    this.#timer?.cancel();
    if (flushes) this.#report();
    for (const watcher of [...this.#above, ...this.#forgetFolder("", new Set())]) watcher.close();
  }

  #schedule(path: string): void {
    if (++this.#events > EVENTS_MAX) this.#pending.add("");
    else if (path === "" || !this.#options.isIgnored(path)) this.#pending.add(path);
    this.#timer ??= this.#options.clock.schedule(TOGETHER_MS, () => this.#report());
  }

  #report(): void {
    const pending = [...this.#pending].toSorted();
    const events = new Set(pending);
    this.#pending.clear();
    this.#events = 0;
    this.#timer = undefined;
    const changed = new Set<string>();
    for (const path of pending)
      if (!changed.has(path)) this.#runCatchingErrors(() => this.#refresh(path, changed));
    const hasEvent = (path: string): boolean =>
      events.has(path) || (path !== "" && hasEvent(parentOf(path)));
    const missing = [...changed].filter(
      (path) => path !== "" && !this.#folders.get(parentOf(path))?.names.has(basename(path)),
    );
    const again = this.#missing.filter((path) => !changed.has(path) && hasEvent(path));
    for (const path of again) changed.add(path);
    this.#missing = [...missing, ...again];
    if (changed.size > 0)
      this.#runCatchingErrors(() => this.#options.onChange([...changed].toSorted()));
  }

  /** Checks a path again. Adds its previous and current contents to `changed`. */
  #refresh(path: string, changed: Set<string>): void {
    // The old watchers end last, so that a folder which stays is always watched.
    const old = [...this.#forgetFolder(path, changed), ...(path === "" ? this.#above : [])];
    try {
      if (path === "") this.#refreshRoot(changed);
      else this.#refreshEntry(path, changed);
    } finally {
      for (const watcher of old) watcher.close();
    }
  }

  #refreshRoot(changed: Set<string>): void {
    const real = ifPresent(() => realpathSync(this.#root)) ?? this.#root;
    this.#above = [...new Set([this.#root, real])].flatMap(
      (path) => this.#watchNearestAncestor(path) ?? [],
    );
    const stats = ifPresent(() => statSync(this.#root));
    if (stats || this.#hasRoot) changed.add("");
    this.#hasRoot = stats !== undefined;
    if (stats?.isDirectory()) this.#addFolder("", changed);
  }

  #refreshEntry(path: string, changed: Set<string>): void {
    const names = this.#folders.get(parentOf(path))?.names;
    if (!names) return; // Reported with its folder, which is gone.
    const stats = ifPresent(() => lstatSync(join(this.#root, path)));
    const wasThere = names.delete(basename(path));
    if (stats || wasThere) changed.add(path);
    if (stats) names.add(basename(path));
    if (stats?.isDirectory()) this.#addFolder(path, changed);
  }

  #addFolder(path: string, changed: Set<string>): void {
    const absolute = join(this.#root, path);
    const watcher = this.#open(absolute, (name) => this.#schedule(name ? join(path, name) : path));
    if (!watcher) return;
    const names = new Set<string>();
    this.#folders.set(path, { watcher, names });
    for (const entry of ifPresent(() => readdirSync(absolute, { withFileTypes: true })) ?? []) {
      const below = join(path, entry.name);
      if (this.#options.isIgnored(below)) continue;
      names.add(entry.name);
      changed.add(below);
      if (entry.isDirectory()) this.#runCatchingErrors(() => this.#addFolder(below, changed));
    }
  }

  /** Adds the known content of a folder to `changed`. Returns its watchers, which are still open. */
  #forgetFolder(path: string, changed: Set<string>): readonly FSWatcher[] {
    const folder = this.#folders.get(path);
    if (!folder) return [];
    this.#folders.delete(path);
    const below = [...folder.names].map((name) => join(path, name));
    for (const one of below) changed.add(one);
    return [folder.watcher, ...below.flatMap((one) => this.#forgetFolder(one, changed))];
  }

  /** Watches the nearest folder above `path` that exists. */
  #watchNearestAncestor(path: string): FSWatcher | undefined {
    const parent = dirname(path);
    if (parent === path) return undefined;
    const isFolder = (): boolean => ifPresent(() => statSync(parent))?.isDirectory() ?? false;
    if (!isFolder()) {
      const watcher = this.#watchNearestAncestor(parent);
      if (isFolder()) this.#schedule(""); // Created in the meantime.
      return watcher;
    }
    // An event with the folder's own name means that it was removed or renamed.
    const names = [basename(path), basename(parent), null];
    const watcher = this.#open(parent, (name) => names.includes(name) && this.#schedule(""));
    return watcher ?? (isFolder() ? undefined : this.#watchNearestAncestor(parent));
  }

  /** Undefined if the folder is gone, or cannot be watched. */
  #open(folder: string, onEvent: (name: string | null) => unknown): FSWatcher | undefined {
    try {
      return ifPresent(() => watch(folder, (_kind, name) => void onEvent(name)))?.on(
        "error",
        (error) => this.#reportError(error),
      );
    } catch (error) {
      this.#reportError(error);
      return undefined;
    }
  }

  /** Catches errors, so that they end neither the watch nor the command. */
  #runCatchingErrors(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.#reportError(error);
    }
  }

  #reportError(error: unknown): void {
    const reason = hasCode(error, "ENOSPC")
      ? "the system's limit of watches is reached; raise it with sysctl fs.inotify.max_user_watches"
      : errorText(error);
    if (this.#errors.has(reason)) return;
    this.#errors.add(reason);
    this.#options.onError(`Cannot watch ${this.#root}: ${reason}`);
  }
}
