/**
 * The log as the core sees it: the entries on disk, the entries that wait to be written, and the
 * cursors into both. All entries since the last compaction are kept in memory. The owner compacts
 * by number of entries and by bytes. This limits the memory to the entries between two compactions
 * plus those kept for slow followers.
 *
 *   snapshot.index < first … applied <= committed, stable … last
 *
 * L1 entries are consecutive: entry i is at position i - snapshot.index - 1.
 * L2 terms never decrease from one entry to the next.
 * L3 applied <= committed <= last; applied <= stable <= last.
 * L4 a committed entry never changes.
 */
import { AssertionError, assert } from "@sagong/base";
import { readChange } from "./configuration-change.ts";
import type { ConfState, Entry, LogIndex, SnapshotMetadata, Term } from "./types.ts";

export class RaftLog {
  #snapshot: SnapshotMetadata;
  #entries: Entry[];
  /**
   * For each entry, the cumulative bytes of data up to its end. The count starts at an arbitrary
   * value, so only differences are meaningful.
   */
  #ends: number[] = [];
  /** The cumulative byte count at which the first entry's data starts. */
  #origin = 0;
  /** The last index that is on disk. */
  #stable: LogIndex;
  committed: LogIndex;
  applied: LogIndex;

  constructor(snapshot: SnapshotMetadata, entries: readonly Entry[]) {
    this.#snapshot = snapshot;
    this.#entries = [...entries];
    let end = 0;
    for (const { data } of entries) this.#ends.push((end += data.length));
    this.#stable = this.lastIndex;
    this.committed = snapshot.index;
    this.applied = snapshot.index;
    const first = entries[0];
    assert(
      first === undefined || first.index === snapshot.index + 1,
      `the log starts at ${first?.index} after a snapshot at ${snapshot.index}`,
    );
  }

  get snapshot(): SnapshotMetadata {
    return this.#snapshot;
  }

  get firstIndex(): LogIndex {
    return this.#snapshot.index + 1;
  }

  get lastIndex(): LogIndex {
    return this.#snapshot.index + this.#entries.length;
  }

  get lastTerm(): Term {
    return this.#entries.at(-1)?.term ?? this.#snapshot.term;
  }

  get stable(): LogIndex {
    return this.#stable;
  }

  /** The term of an entry; undefined if the entry is compacted or does not exist yet. */
  termAt(index: LogIndex): Term | undefined {
    if (index === this.#snapshot.index) return this.#snapshot.term;
    return this.#entries[index - this.#snapshot.index - 1]?.term;
  }

  /**
   * The entry at `index`; undefined if it is compacted (the snapshot's last entry included) or does
   * not exist yet.
   */
  entryAt(index: LogIndex): Entry | undefined {
    return this.#entries[index - this.#snapshot.index - 1];
  }

  /** Bytes of data in the entries `(after, upTo]`. All of them must be in the log. */
  bytesIn(after: LogIndex, upTo: LogIndex): number {
    return this.#byteOffsetAfter(upTo) - this.#byteOffsetAfter(after);
  }

  /**
   * Returns the lowest index that is followed by at most `maxBytes` of data. Compacting to this
   * index keeps at most `maxBytes`. The result is never below the snapshot's index.
   */
  firstIndexWithinBytes(maxBytes: number): LogIndex {
    const total = this.#byteOffsetAfter(this.lastIndex);
    let [low, high] = [0, this.#entries.length];
    // `#ends` never decreases: find the first position with at most maxBytes after it.
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (total - this.#byteOffsetAfter(this.#snapshot.index + middle) > maxBytes) low = middle + 1;
      else high = middle;
    }
    return this.#snapshot.index + low;
  }

  /** The configuration at `index`, which must not be compacted. */
  confStateAt(index: LogIndex): ConfState {
    for (let i = index; i > this.#snapshot.index; i--) {
      const entry = this.entryAt(i);
      if (entry?.kind === "conf-change") return readChange(entry).confState;
    }
    return this.#snapshot.confState;
  }

  /** Whether an entry in `(after, upTo]` changes the membership. */
  hasChangeIn(after: LogIndex, upTo: LogIndex): boolean {
    for (let i = Math.max(after, this.#snapshot.index) + 1; i <= upTo; i++) {
      if (this.entryAt(i)?.kind === "conf-change") return true;
    }
    return false;
  }

  /** Entries starting at `from`: at most `maxBytes`, but at least one entry. */
  slice(from: LogIndex, maxBytes: number): Entry[] {
    if (from < this.firstIndex) {
      throw new AssertionError(`entry ${from} is compacted: the log starts at ${this.firstIndex}`);
    }
    const result: Entry[] = [];
    let bytes = 0;
    for (let i = from - this.firstIndex; i < this.#entries.length; i++) {
      const entry = this.#entries[i] as Entry; // The loop keeps the index in range.
      bytes += entry.data.length;
      if (result.length > 0 && bytes > maxBytes) break;
      result.push(entry);
    }
    return result;
  }

  /** The entries `(after, upTo]`. All of them must be in the log. */
  range(after: LogIndex, upTo: LogIndex): Entry[] {
    return this.#entries.slice(after - this.#snapshot.index, upTo - this.#snapshot.index);
  }

  /** Appends entries that this member created as leader. */
  append(entries: readonly Entry[]): void {
    let end = this.#byteOffsetAfter(this.lastIndex);
    for (const entry of entries) {
      if (entry.index !== this.lastIndex + 1) {
        throw new AssertionError(`entry ${entry.index} after ${this.lastIndex}`);
      }
      if (entry.term < this.lastTerm) {
        throw new AssertionError(`entry of term ${entry.term} after term ${this.lastTerm}`);
      }
      this.#entries.push(entry);
      this.#ends.push((end += entry.data.length));
    }
  }

  /**
   * Merges a leader's entries (§5.3): finds the first conflict, drops everything from there on, and
   * appends the rest. The caller has checked that the preceding entry matches.
   */
  merge(entries: readonly Entry[]): void {
    const news = entries.findIndex((entry) => this.termAt(entry.index) !== entry.term);
    const first = entries[news];
    if (first === undefined) return;
    if (first.index <= this.lastIndex) {
      assert(
        first.index > this.committed,
        `entry ${first.index} conflicts below the commit index ${this.committed}`,
      );
      this.#entries.length = first.index - this.firstIndex;
      this.#ends.length = this.#entries.length;
      this.#stable = Math.min(this.#stable, first.index - 1);
    }
    this.append(news === 0 ? entries : entries.slice(news));
  }

  /** The last index that is not above `index` and whose term is not above `term` (§5.3, fast back-up). */
  findConflict(index: LogIndex, term: Term): { index: LogIndex; term: Term } {
    let at = Math.min(index, this.lastIndex);
    while (at > this.#snapshot.index && (this.termAt(at) ?? 0) > term) at--;
    return { index: at, term: this.termAt(at) ?? 0 };
  }

  /** Whether a candidate's log is at least as up to date as ours (§5.4.1). */
  isUpToDate(lastIndex: LogIndex, lastTerm: Term): boolean {
    return lastTerm > this.lastTerm || (lastTerm === this.lastTerm && lastIndex >= this.lastIndex);
  }

  unstable(): Entry[] {
    return this.#entries.slice(this.#stable - this.#snapshot.index);
  }

  /** Marks entries up to (index, term) as on disk, unless they were replaced in the meantime. */
  stableTo(index: LogIndex, term: Term): void {
    if (index > this.#stable && this.termAt(index) === term) this.#stable = index;
  }

  commitTo(index: LogIndex): void {
    if (index <= this.committed) return;
    if (index > this.lastIndex) {
      throw new AssertionError(`commit index ${index} is beyond the last entry ${this.lastIndex}`);
    }
    this.committed = index;
  }

  /** Committed entries that are on disk and not applied yet. */
  entriesToApply(): Entry[] {
    return this.range(this.applied, Math.min(this.committed, this.#stable));
  }

  appliedTo(index: LogIndex): void {
    if (index < this.applied || index > this.committed) {
      throw new AssertionError(`applied ${index} outside [${this.applied}, ${this.committed}]`);
    }
    this.applied = index;
  }

  /** Drops the entries up to `index`, which must be applied. */
  compact(index: LogIndex): void {
    if (index <= this.#snapshot.index) return;
    assert(index <= this.applied, `cannot compact to ${index}: applied is ${this.applied}`);
    const term = this.termAt(index);
    assert(term !== undefined, `cannot compact to ${index}: it is not in the log`);
    const confState = this.confStateAt(index);
    this.#origin = this.#byteOffsetAfter(index);
    this.#entries.splice(0, index - this.#snapshot.index);
    this.#ends.splice(0, index - this.#snapshot.index);
    // A spread would create an object with another hidden class, and V8 would discard the code that
    // it has compiled.
    this.#snapshot = { index, term, confState };
  }

  /** Replaces the whole log by a snapshot of the state machine (§7). */
  restore(snapshot: SnapshotMetadata): void {
    this.#snapshot = snapshot;
    this.#entries = [];
    this.#ends = [];
    this.#origin = 0;
    this.#stable = snapshot.index;
    this.committed = snapshot.index;
    this.applied = snapshot.index;
  }

  #byteOffsetAfter(index: LogIndex): number {
    if (index <= this.#snapshot.index) return this.#origin;
    const end = this.#ends[index - this.#snapshot.index - 1];
    if (end === undefined) {
      throw new AssertionError(`entry ${index} is beyond the last entry ${this.lastIndex}`);
    }
    return end;
  }
}
