/**
 * The committed Raft log of a cluster, collected from its members' log files. A member deletes files
 * after a snapshot, so no single member may have the whole log. Add all members from time to time.
 */
import { equalBytes } from "@sagong/base";
import { RequestBatch } from "@sagong/kv/parts";
import { proposalsOf } from "@sagong/raft";
import { raftMessages, scanRecords } from "@sagong/raft/parsers";

export type LoggedRequest = NonNullable<RequestBatch["requests"][number]["request"]>;

export class CommittedLog {
  readonly #entries = new Map<number, raftMessages.LogEntry>();
  #commitIndex = 0;
  #conflictIndex: number | undefined;

  /**
   * Adds the committed entries of one member's segments, which are in order. The commit index in the
   * files lags by one write, so the last call needs the `commitIndex` that the member reports.
   */
  add(segments: readonly Uint8Array[], commitIndex = 0): void {
    const entries: raftMessages.LogEntry[] = [];
    let committed = commitIndex;
    for (const payload of segments.flatMap((bytes) => scanRecords(bytes).payloads)) {
      const record = raftMessages.LogRecord.decode(payload);
      const replacedFrom = record.reset ? 0 : (record.entries[0]?.index ?? Infinity);
      entries.length = entries.findLastIndex(({ index }) => index < replacedFrom) + 1;
      entries.push(...record.entries);
      committed = Math.max(committed, record.hardState?.commit ?? 0);
    }
    for (const entry of entries) if (entry.index <= committed) this.#addEntry(entry);
    this.#commitIndex = Math.max(this.#commitIndex, committed);
  }

  /** Yields all requests in order. Throws if an entry is missing, or differs between members. */
  *requests(): Generator<LoggedRequest> {
    for (let index = 1; index <= this.#commitIndex; index++) {
      const entry = this.#entries.get(index);
      if (!entry) throw new Error(`Cannot export the log: no member had entry ${index}`);
      if (index === this.#conflictIndex) {
        throw new Error(`Cannot export the log: different entries were committed at ${index}`);
      }
      if (entry.type !== raftMessages.LogEntryType.NORMAL) continue;
      for (const proposal of proposalsOf({ ...entry, kind: "normal" })) {
        yield* RequestBatch.decode(proposal).requests.flatMap(({ request }) => request ?? []);
      }
    }
  }

  #addEntry(entry: raftMessages.LogEntry): void {
    const known = this.#entries.get(entry.index);
    // The data is copied, because a view would keep the whole segment in memory.
    if (!known) this.#entries.set(entry.index, { ...entry, data: new Uint8Array(entry.data) });
    else if (known.term !== entry.term || !equalBytes(known.data, entry.data)) {
      this.#conflictIndex ??= entry.index;
    }
  }
}
