import { type EntryCursor, type IndexEntry, isEntryBefore } from "./index-entry.ts";

/** Orders several cursors by their entries, so that their sources can be read as one. */
export class CursorQueue {
  /** The cursors that have an entry. The first cursor in order is the last of the array. */
  readonly #cursors: EntryCursor[] = [];

  constructor(cursors: readonly EntryCursor[]) {
    for (const cursor of cursors) {
      this.#cursors.push(cursor);
      this.reorder();
    }
  }

  get first(): EntryCursor | undefined {
    const { length } = this.#cursors;
    return length === 0 ? undefined : this.#cursors[length - 1];
  }

  /** Call it after the first cursor has moved. */
  reorder(): void {
    const cursors = this.#cursors;
    let at = cursors.length - 1;
    const moved = cursors[at] as EntryCursor; // The caller has just used it.
    const { entry } = moved;
    if (!entry) {
      cursors.pop();
      return;
    }
    for (; at > 0; at--) {
      const other = cursors[at - 1] as EntryCursor; // The index is in range.
      if (isEntryBefore(entry, other.entry as IndexEntry)) break; // Queued cursors have an entry.
      cursors[at] = other;
    }
    cursors[at] = moved;
  }
}
