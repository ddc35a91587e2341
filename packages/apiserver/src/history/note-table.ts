/**
 * A compact table of notes. A note holds the author and time of one write. A busy cluster has
 * hundreds of thousands of notes, and a timeline reads them again for each object.
 */
import type { AuthorNote } from "./record-codec.ts";

/** Approximate size of a note as an object. */
const NOTE_BYTES = 72;

export class AuthorNoteTable {
  /** The few notes that have a `busyFolder`. */
  readonly busyWrites: readonly AuthorNote[];
  /** Revisions of the notes, in ascending order. */
  readonly #versions: Float64Array;
  readonly #times: Float64Array;
  /** Indexes in `#names`. */
  readonly #users: Int32Array;
  readonly #names: readonly (string | undefined)[];

  constructor(notes: readonly AuthorNote[]) {
    // A transaction has one note per kind. Notes for leases have no user.
    const sorted = notes.toSorted(
      (a, b) => a.version - b.version || Number(!a.user) - Number(!b.user),
    );
    this.busyWrites = sorted.filter(({ busyFolder }) => busyFolder !== undefined);
    this.#versions = Float64Array.from(sorted, ({ version }) => version);
    this.#times = Float64Array.from(sorted, ({ ms }) => ms);
    this.#names = [...new Set(sorted.map(({ user }) => user))];
    const indexes = new Map(this.#names.map((name, index) => [name, index]));
    this.#users = Int32Array.from(sorted, ({ user }) => indexes.get(user) ?? 0);
  }

  get byteLength(): number {
    const columns = this.#versions.byteLength + this.#times.byteLength + this.#users.byteLength;
    return columns + this.busyWrites.length * NOTE_BYTES;
  }

  /** Time of the first note; Infinity without notes. */
  get firstMs(): number {
    return this.#times.reduce((first, ms) => Math.min(first, ms), Infinity);
  }

  /** Finds the first note of a revision. Later notes belong to writes that changed nothing. */
  find(version: number): AuthorNote | undefined {
    const at = this.#firstIndexFrom(version);
    if (this.#versions[at] !== version) return undefined;
    return { version, ms: this.#times[at] ?? 0, user: this.#names[this.#users[at] ?? 0] };
  }

  /** The latest revision that was written at or before `ms`; 0 if there is none. */
  versionAt(ms: number): number {
    for (let at = this.#versions.length - 1; at >= 0; at--) {
      if ((this.#times[at] ?? 0) <= ms) return this.#versions[at] ?? 0;
    }
    return 0;
  }

  /** The latest recorded time among the revisions up to `version`, or 0 if there is none. */
  timeOf(version: number): number {
    const until = this.#times.subarray(0, this.#firstIndexFrom(version + 1));
    return until.reduce((latest, ms) => Math.max(latest, ms), 0);
  }

  /** Index of the first note at or after `version`. */
  #firstIndexFrom(version: number): number {
    let [from, to] = [0, this.#versions.length];
    while (from < to) {
      const middle = (from + to) >> 1;
      if ((this.#versions[middle] ?? 0) < version) from = middle + 1;
      else to = middle;
    }
    return from;
  }
}

/** Searches the tables in order and returns the first note for the revision. */
export function findNote(
  tables: readonly AuthorNoteTable[],
  version: number,
): AuthorNote | undefined {
  for (const table of tables) {
    const found = table.find(version);
    if (found) return found;
  }
  return undefined;
}
