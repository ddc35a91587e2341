/**
 * The latest changes of a resource, from which a reconnecting client continues. A client whose
 * version is older than the window gets 410 Gone ("too old resource version"), and lists again.
 * Pure.
 */
import { expiredError } from "@sagong/api";
import type { CachedObject } from "./cached-object.ts";

/**
 * A change, including the object's previous state. Selectors need that state to detect objects that
 * start or stop matching.
 */
export interface CacheChange {
  readonly version: number;
  readonly before: CachedObject | undefined;
  /** The object after the change. For a deletion: its last state, with the version of the deletion. */
  readonly now: CachedObject;
  readonly deleted: boolean;
}

/** Number of changes kept for reconnecting clients. */
const WINDOW_CHANGES = 4_096;
/**
 * Maximum stored size of the kept changes. When this size is exceeded, half of the changes are
 * dropped.
 */
const WINDOW_BYTES = 16 * 1024 * 1024;
/** Changes that are kept regardless of their age. kube-apiserver keeps the same number. */
const OLD_CHANGES_MAX = 100;
/** Maximum size of the old changes in the store. */
const OLD_BYTES_MAX = 1024 * 1024;

export class WatchWindow {
  #changes: CacheChange[] = [];
  #bytes = 0;
  /** Changes up to this version may be missing. */
  #start = 0;
  /**
   * Number of changes at the start of the window that already existed at the last `expire` call.
   */
  #seen = 0;

  /** Drops all changes up to `version`. */
  restart(version: number): void {
    releaseVersions(this.#changes);
    this.#changes = [];
    this.#bytes = 0;
    this.#start = version;
    this.#seen = 0;
  }

  add(change: CacheChange): void {
    this.#changes.push(change);
    this.#bytes += change.now.bytes;
    if (this.#changes.length > WINDOW_CHANGES * 2)
      this.#dropOldest(this.#changes.length - WINDOW_CHANGES);
    if (this.#bytes > WINDOW_BYTES) this.#dropOldest(this.#countExcessChanges(WINDOW_BYTES / 2));
  }

  /**
   * Drops most changes that already existed at the previous call. Called at an interval, so a
   * change is kept for one to two intervals. Returns whether the next call may drop more.
   */
  expire(): boolean {
    const excess = Math.max(
      this.#changes.length - OLD_CHANGES_MAX,
      this.#countExcessChanges(OLD_BYTES_MAX),
    );
    if (excess > 0 && this.#seen > 0) this.#dropOldest(Math.min(excess, this.#seen));
    this.#seen = this.#changes.length;
    return this.#seen > OLD_CHANGES_MAX || this.#bytes > OLD_BYTES_MAX;
  }

  /**
   * The changes that a client has missed since `version`, and the version after which they begin.
   * Changes of one transaction have the same version. A client may have seen only some of them, so
   * it gets all of them again. Throws `ApiError` Expired.
   */
  changesSince(version: number): {
    readonly after: number;
    readonly missed: readonly CacheChange[];
  } {
    if (version < this.#start)
      throw expiredError(`too old resource version: ${version} (${this.#start})`);
    const isShared = this.#changes.filter((change) => change.version === version).length > 1;
    const after = isShared ? version - 1 : version;
    return { after, missed: this.#changes.filter((change) => change.version > after) };
  }

  /** Number of oldest changes to drop so that the window has at most `limitBytes`. */
  #countExcessChanges(limitBytes: number): number {
    let bytes = this.#bytes;
    let count = 0;
    while (bytes > limitBytes) bytes -= this.#changes[count++]?.now.bytes ?? bytes;
    return count;
  }

  /** Drops at least the first `count` changes. Changes with the same version are dropped together. */
  #dropOldest(count: number): void {
    const last = this.#changes[count - 1]?.version ?? 0;
    const end = this.#changes.findIndex(({ version }) => version > last);
    const kept = end === -1 ? [] : this.#changes.slice(end);
    // A client may have seen only some changes with this version, and could no longer get the rest.
    const isShared = this.#changes.at(-kept.length - 2)?.version === last;
    this.#start = isShared ? last + 1 : last;
    const dropped = this.#changes.length - kept.length;
    this.#seen = Math.max(0, this.#seen - dropped);
    releaseVersions(this.#changes.slice(0, dropped));
    this.#changes = kept;
    this.#bytes = bytesOf(kept);
  }
}

/** Releases the versions that are neither current nor in the window. */
function releaseVersions(changes: readonly CacheChange[]): void {
  for (const { before, now, deleted } of changes) {
    before?.release();
    if (deleted) now.release();
  }
}

/** Size of the changes in the store. */
export function bytesOf(changes: readonly CacheChange[]): number {
  return changes.reduce((sum, { now }) => sum + now.bytes, 0);
}
