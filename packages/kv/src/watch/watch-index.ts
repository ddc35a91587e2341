/**
 * Finds the watchers that are affected by a change: watchers of single keys by their key, and
 * watchers of ranges with an interval tree. Watchers of the same range form a group, which is found
 * only once.
 */
import type { Change } from "../mvcc/change.ts";
import { isSingleKey, type KeyRange } from "../mvcc/key-range.ts";
import { IntervalTree } from "./interval-tree.ts";
import type { Watcher } from "./watcher.ts";

export class WatchGroup {
  readonly range: KeyRange;
  /** Watchers by their variant. A watcher's `slot` is its position in its list. */
  readonly lists: (Watcher[] | undefined)[] = [];
  size: number = 0;
  /** The changes that `collect` has found since they were last taken. */
  changes: Change[] = [];

  constructor(range: KeyRange) {
    this.range = range;
  }
}

export class WatchIndex {
  readonly #byKey = new Map<string, WatchGroup>();
  readonly #ranges: IntervalTree<WatchGroup>;
  #size = 0;
  #found: WatchGroup[] = [];
  #change: Change | undefined;
  readonly #visit = (group: WatchGroup): void => this.#add(group);

  constructor(seed?: number) {
    this.#ranges = new IntervalTree(seed);
  }

  get size(): number {
    return this.#size;
  }

  get hasSingleKeys(): boolean {
    return this.#byKey.size > 0;
  }

  add(watcher: Watcher): void {
    const { range, variant } = watcher;
    const isSingle = isSingleKey(range);
    let group = isSingle ? this.#byKey.get(range.start) : this.#ranges.get(range);
    if (!group) {
      group = new WatchGroup(range);
      if (isSingle) this.#byKey.set(range.start, group);
      else this.#ranges.insert(range, group);
    }
    const list = (group.lists[variant] ??= []);
    watcher.group = group;
    watcher.slot = list.length;
    list.push(watcher);
    group.size++;
    this.#size++;
  }

  /** The last watcher of the list moves to the free slot. Therefore lists must be visited from their end. */
  remove(watcher: Watcher): void {
    const { group, slot, variant } = watcher;
    const list = group?.lists[variant];
    const last = list?.pop();
    if (!group || !list || !last) return;
    if (last !== watcher) {
      list[slot] = last;
      last.slot = slot;
    }
    watcher.group = undefined;
    this.#size--;
    if (--group.size > 0) return;
    if (isSingleKey(group.range)) this.#byKey.delete(group.range.start);
    else this.#ranges.delete(group.range);
  }

  forEach(visit: (watcher: Watcher) => void): void {
    const ofGroup = ({ lists }: WatchGroup): void => {
      for (const list of lists) list?.forEach(visit);
    };
    for (const group of this.#byKey.values()) ofGroup(group);
    this.#ranges.forEach(ofGroup);
  }

  /** Adds the change to the `changes` of each group that is affected. */
  collect(change: Change): void {
    this.#change = change;
    const group = this.#byKey.get(change.key);
    if (group) this.#add(group);
    if (this.#ranges.size > 0) this.#ranges.forEachAt(change.key, this.#visit);
  }

  /** Returns the groups with new changes since the last call. */
  takeChangedGroups(): readonly WatchGroup[] {
    const found = this.#found;
    this.#found = [];
    return found;
  }

  #add(group: WatchGroup): void {
    if (group.changes.length === 0) this.#found.push(group);
    group.changes.push(this.#change as Change); // `collect` has set the change.
  }
}
