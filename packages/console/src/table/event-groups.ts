/** Merges the rows of events that say the same about the same object. Pure. */
import type { Cell } from "../protocol/table.ts";
import type { ViewedRow } from "./table-view.ts";

/** Events with the same cells in these columns are repeats. */
const SAME: readonly string[] = ["Type", "Reason", "Object", "Message"];

export class EventGroups {
  readonly #same: readonly number[];
  readonly #count: number;
  readonly #lastSeen: number;
  /** The events of each group, by their keys. */
  readonly #groups = new Map<string, Map<string, ViewedRow>>();
  readonly #groupOfEvent = new Map<string, string>();

  /** `columns`: names of the columns, in the order of the cells. */
  constructor(columns: readonly string[]) {
    this.#same = SAME.map((name) => columns.indexOf(name));
    this.#count = columns.indexOf("Count");
    this.#lastSeen = columns.indexOf("Last Seen");
  }

  get size(): number {
    return this.#groups.size;
  }

  /**
   * Adds, replaces or removes an event. Returns the key and the row of each affected group. The row
   * is that of its latest event, with the sum of all counts, or undefined if no event is left.
   */
  change(
    key: string,
    now: ViewedRow | undefined,
  ): readonly (readonly [string, ViewedRow | undefined])[] {
    const affected = new Set<string>();
    const before = this.#groupOfEvent.get(key);
    if (before !== undefined) {
      this.#groupOfEvent.delete(key);
      this.#groups.get(before)?.delete(key);
      affected.add(before);
    }
    if (now) {
      const group = JSON.stringify([now.namespace, ...this.#same.map((index) => now.cells[index])]);
      this.#groupOfEvent.set(key, group);
      this.#groups.set(
        group,
        (this.#groups.get(group) ?? new Map<string, ViewedRow>()).set(key, now),
      );
      affected.add(group);
    }
    if (before !== undefined && this.#groups.get(before)?.size === 0) this.#groups.delete(before);
    return [...affected].map((group) => [group, this.#rowOf(group)]);
  }

  #rowOf(group: string): ViewedRow | undefined {
    let latest: ViewedRow | undefined;
    let count = 0;
    for (const row of this.#groups.get(group)?.values() ?? []) {
      count += Number(row.cells[this.#count]) || 1;
      if (timeOf(row.cells[this.#lastSeen]) >= timeOf(latest?.cells[this.#lastSeen])) latest = row;
    }
    if (!latest) return undefined;
    return {
      ...latest,
      cells: latest.cells.map((cell, index) => (index === this.#count ? count : cell)),
    };
  }
}

function timeOf(cell: Cell | undefined): number {
  return typeof cell === "object" ? cell.atMs : 0;
}
