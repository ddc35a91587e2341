/**
 * Distributes one resource's changes to any number of watchers. Each node watches its own pods and
 * its own Node object. Such watchers are grouped by the value that they select, so that a change
 * wakes one node and not all of them. Pure.
 *
 * F1 A watcher gets each change after its start exactly once and in order. A watcher that is too slow
 *    is stopped. Changes of one transaction have the same version. A client that continues from it may
 *    have seen only some of them, so it gets all of them again.
 */
import type { Field } from "./object-packer.ts";
import { type CacheChange, WatchWindow } from "./watch-window.ts";
import { type ChangeWatcher, WatcherGroup } from "./watcher-group.ts";

/** Changes that a watcher has taken, and the version of the resource at that time. */
export interface ChangeBatch {
  /** Never modified, because several watchers may share it. */
  readonly changes: readonly CacheChange[];
  readonly version: number;
}

/** A watcher needs only the changes of objects that have or had this value. It may get others, too. */
export interface WatchedValue {
  readonly field: Field;
  readonly value: string;
}

export class WatchBroadcaster {
  readonly #version: () => number;
  readonly #window = new WatchWindow();
  readonly #unselective = new WatcherGroup();
  readonly #selective = new Map<Field, Map<string, WatcherGroup>>();

  /** `version` returns the current version of the resource. */
  constructor(version: () => number) {
    this.#version = version;
  }

  /**
   * Drops all changes up to `version`, for example after a gap. All watchers are stopped, because
   * they could miss changes.
   */
  restart(version: number, why: Error): void {
    this.stopAll(why);
    this.#window.restart(version);
  }

  record(change: CacheChange): void {
    this.#window.add(change);
    this.#unselective.record(change);
    for (const [field, groups] of this.#selective) {
      const now = change.now.readField(field);
      const before = change.before?.readField(field) ?? now;
      groups.get(now)?.record(change);
      if (before !== now) groups.get(before)?.record(change);
    }
  }

  /** Drops old changes (`WatchWindow.expire`). Returns whether the next call may drop more. */
  expire(): boolean {
    return this.#window.expire();
  }

  /** A watcher of the changes after `version`, which may be in the future. Throws `ApiError` Expired. */
  watchAfter(version: number, watched?: WatchedValue): ChangeWatcher {
    const { after, missed } = this.#window.changesSince(version);
    return this.#getOrCreateGroup(watched).add(after, missed);
  }

  watchFromNow(watched?: WatchedValue): ChangeWatcher {
    return this.#getOrCreateGroup(watched).add(this.#version());
  }

  /** Returns the new changes. Waits if there are none. */
  async take(watcher: ChangeWatcher): Promise<ChangeBatch> {
    if (watcher.batches.length === 0 && !watcher.stopped && !watcher.isWoken) {
      await new Promise<void>((resolve) => {
        watcher.wake = resolve;
      });
    }
    if (watcher.batches.length === 0 && watcher.stopped) throw watcher.stopped;
    return { changes: watcher.group.take(watcher), version: this.#version() };
  }

  stop(watcher: ChangeWatcher, why: Error): void {
    watcher.group.stop(watcher, why);
  }

  stopAll(why: Error): void {
    this.#unselective.stopAll(why);
    for (const groups of this.#selective.values())
      for (const group of groups.values()) group.stopAll(why);
  }

  #getOrCreateGroup(watched: WatchedValue | undefined): WatcherGroup {
    if (!watched) return this.#unselective;
    const { field, value } = watched;
    const groups = this.#selective.get(field) ?? new Map<string, WatcherGroup>();
    const remove = (): void => {
      groups.delete(value);
      if (groups.size === 0) this.#selective.delete(field);
    };
    const group = groups.get(value) ?? new WatcherGroup(remove);
    this.#selective.set(field, groups.set(value, group));
    return group;
  }
}
