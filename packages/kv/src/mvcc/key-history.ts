/**
 * The revisions of one key in ascending order: a leaf of the key index. It consists of plain
 * numbers instead of objects, because every key in memory has one. The latest revision is stored in
 * the object itself, and most keys have no other.
 *
 *   put@2 put@5 delete@7 put@9     →   older [2,0, 5,0, 7,~0]   latest 9,0   created 9, version 1
 *
 * H1 (main, sub) are strictly increasing. Several changes can have one main: a transaction may
 *    delete a key, put it, and delete it again (see `checkOverlap`).
 * H2 `created` and `version` refer to the time since the last creation. Both are 0 while the key is
 *    deleted.
 *
 * A position is the index of a revision, from 0 for the oldest.
 */

import type { Revision } from "./revision.js";
import { numberAt, type RevisionList, tailOf, withPair, withPairAt } from "./revision-list.js";

/** An empty list that all histories without older revisions share. Must never be modified. */
const NONE: RevisionList = [];

export class KeyHistory {
  readonly key: string;
  /** The hash of the key in its `KeyTable`. */
  readonly hash: number;
  /**
   * Pairs of main and sub. A deletion stores the bitwise complement of sub, so its value is
   * negative.
   */
  #older: RevisionList = NONE;
  /** 0 if there is no revision. */
  #main = 0;
  #sub = 0;
  created = 0;
  version = 0;

  constructor(key: string, hash: number) {
    this.key = key;
    this.hash = hash;
  }

  put(main: number, sub: number): void {
    this.#push(main, sub);
    if (this.created === 0) this.created = main;
    this.version++;
  }

  delete(main: number, sub: number): void {
    this.#push(main, ~sub);
    this.created = 0;
    this.version = 0;
  }

  /**
   * Adds a stored change. `version` is 0 for a deletion. Changes usually arrive in order, but not
   * always. Returns true if this is the latest one so far.
   */
  restore(
    { main, sub }: Revision,
    { version, createRevision }: { readonly version: number; readonly createRevision: number },
  ): boolean {
    const signed = version === 0 ? ~sub : sub;
    if (main < this.#main || (main === this.#main && sub < unsigned(this.#sub))) {
      this.#insert(main, signed);
      return false;
    }
    this.#push(main, signed);
    this.created = createRevision;
    this.version = version;
    return true;
  }

  #push(main: number, signedSub: number): void {
    if (this.#main !== 0) {
      // Starts with an array of exactly two elements. Growing an empty array would reserve space
      // for sixteen.
      if (this.#older.length === 0) this.#older = [this.#main, this.#sub];
      else this.#older = withPair(this.#older, this.#main, this.#sub);
    }
    this.#main = main;
    this.#sub = signedSub;
  }

  #insert(main: number, signedSub: number): void {
    const at = 2 * (this.positionOf({ main, sub: unsigned(signedSub) }) + 1);
    if (this.#older === NONE) this.#older = [main, signedSub];
    else this.#older = withPairAt(this.#older, at, [main, signedSub]);
  }

  /** Number of revisions. */
  get count(): number {
    return this.#main === 0 ? 0 : this.#older.length / 2 + 1;
  }

  get isEmpty(): boolean {
    return this.#main === 0;
  }

  /** The revision of the last put, or 0 if the key is deleted. */
  get modified(): number {
    return this.created === 0 ? 0 : this.#main;
  }

  get isDeleted(): boolean {
    return this.created === 0;
  }

  /** Returns the position of the last change at or before `main`, or -1 if there is none. */
  positionAt(main: number): number {
    const older = this.#older;
    // The latest revision is nearly always the answer. Otherwise, a binary search is used.
    if (this.#main <= main) return this.count - 1;
    let [low, high] = [0, older.length / 2];
    while (low < high) {
      const middle = (low + high) >> 1;
      // The index is valid, because `middle` is below `high`.
      if ((numberAt(older, 2 * middle) as number) <= main) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }

  /** Returns the position of the last change at or before a revision, or -1 if there is none. */
  positionOf({ main, sub }: Revision): number {
    let at = this.positionAt(main);
    while (at >= 0 && this.mainAt(at) === main && this.subAt(at) > sub) at--;
    return at;
  }

  mainAt(position: number): number {
    // Callers got the position from this object.
    return numberAt(this.#older, 2 * position) ?? this.#main;
  }

  subAt(position: number): number {
    return unsigned(this.#signedSubAt(position));
  }

  isDeleteAt(position: number): boolean {
    return this.#signedSubAt(position) < 0;
  }

  #signedSubAt(position: number): number {
    return numberAt(this.#older, 2 * position + 1) ?? this.#sub;
  }

  /**
   * Returns the first position that a compaction at `revision` keeps. The compaction keeps all
   * changes from `revision` on, so that a watch that begins there reports each of them (etcd issues
   * 18089 and 19179). If the key did not change in `revision`, the compaction also keeps the put
   * that is current at that revision.
   */
  keepFrom(revision: number): number {
    const at = this.positionAt(revision);
    if (at < 0) return 0;
    if (this.mainAt(at) === revision) return this.positionAt(revision - 1) + 1;
    return this.isDeleteAt(at) ? at + 1 : at;
  }

  /** Removes the changes before `position`. */
  dropBefore(position: number): void {
    if (position >= this.count) {
      this.#older = NONE;
      this.#main = 0;
    } else if (position > 0) {
      this.#older = 2 * position === this.#older.length ? NONE : tailOf(this.#older, 2 * position);
    }
  }
}

function unsigned(signedSub: number): number {
  return signedSub < 0 ? ~signedSub : signedSub;
}
