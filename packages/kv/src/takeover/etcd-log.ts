/**
 * The Raft log that the records of etcd's write-ahead log leave behind, from one snapshot on. An
 * entry replaces the entry with the same index, and all later ones.
 */
import { type WalRecord, WalEntry, WalOwner, WalSnapshot, WalState } from "../gen/takeover.ts";
import { decodeCommand, type EtcdCommand, NOTHING } from "./etcd-command.ts";
import { TakeoverRefusal } from "./takeover-refusal.ts";
import { RECORD } from "./wal-reader.ts";

export interface EtcdEntry {
  readonly index: number;
  readonly term: number;
  readonly command: EtcdCommand;
}

export class EtcdLog {
  readonly start: WalSnapshot;
  /** The entries after `start`. */
  readonly entries: EtcdEntry[] = [];
  owner: WalOwner = WalOwner.create();
  state: WalState = WalState.create();
  /** The index of the newest snapshot that the records mention. Undefined if there is none. */
  snapshotIndex: number | undefined;
  readonly #appliedIndex: number;
  /** The term of the last record at the index of `start`. */
  #termAtStart: number | undefined;

  /** Writes up to `appliedIndex` are in the database, so they are not kept in memory. */
  constructor(start: WalSnapshot, appliedIndex: number) {
    this.start = start;
    this.#appliedIndex = appliedIndex;
  }

  get lastIndex(): number {
    return this.start.index + this.entries.length;
  }

  /** Whether the records reach the snapshot. A killed etcd may have written only its file. */
  get reachesStart(): boolean {
    return this.#termAtStart === this.start.term || this.entries.length > 0;
  }

  termAt(index: number): number | undefined {
    const { start, entries } = this;
    return index === start.index ? start.term : entries[index - start.index - 1]?.term;
  }

  /** Throws `TakeoverRefusal` if entries are missing. */
  add({ type, data }: WalRecord): void {
    if (type === RECORD.owner) this.owner = WalOwner.decode(data);
    else if (type === RECORD.state) this.state = WalState.decode(data);
    else if (type === RECORD.entry) this.#addEntry(WalEntry.decode(data));
    else if (type === RECORD.snapshot) this.#addSnapshot(WalSnapshot.decode(data));
  }

  #addEntry(entry: WalEntry): void {
    const { index, term } = entry;
    if (index > this.lastIndex + 1) {
      throw new TakeoverRefusal(`etcd's log has entry ${index}, expected ${this.lastIndex + 1}`);
    }
    this.entries.length = Math.max(0, index - this.start.index - 1);
    if (index === this.start.index) this.#termAtStart = term;
    if (index <= this.start.index) return;
    const command = decodeCommand(entry);
    const isStored = command.kind === "write" && index <= this.#appliedIndex;
    this.entries.push({ index, term, command: isStored ? NOTHING : command });
  }

  #addSnapshot({ index, term }: WalSnapshot): void {
    this.snapshotIndex = Math.max(this.snapshotIndex ?? 0, index);
    if (index !== this.start.index) return;
    // The snapshot came from a leader, and has replaced a log with another history (Raft §7).
    if (term !== this.#termAtStart) this.entries.length = 0;
    this.#termAtStart = term;
  }
}
