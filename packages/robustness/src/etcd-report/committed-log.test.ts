/** Collects logs from segments in the members' format. */
import { concatBytes } from "@sagong/base";
import { RequestBatch } from "@sagong/kv/parts";
import { encodeProposals } from "@sagong/raft";
import { raftMessages, recordHead } from "@sagong/raft/parsers";
import { describe, expect, it } from "vitest";
import { CommittedLog } from "./committed-log.ts";

const { HardState, LogEntry, LogRecord } = raftMessages;

describe("CommittedLog", () => {
  it("omits replaced and uncommitted entries", () => {
    const log = new CommittedLog();
    const segments = [segment({ 1: 10, 2: 20, 3: 30 }, 1), segment({ 2: 21, 3: 31 }, 2)];
    log.add(segments);
    expect(revisionsIn(log)).toEqual([10, 21]);
    log.add(segments, 3);
    expect(revisionsIn(log)).toEqual([10, 21, 31]);
  });

  it("needs another member for the entries that a snapshot replaced", () => {
    const log = new CommittedLog();
    log.add([segment({ 1: 10 }, 0), segment({}, 1, { reset: true }), segment({ 2: 20 }, 2)]);
    expect(() => revisionsIn(log)).toThrow("no member had entry 1");
    log.add([segment({ 1: 11 }, 1)]);
    expect(revisionsIn(log)).toEqual([11, 20]);
  });

  it("throws when members committed different entries", () => {
    const log = new CommittedLog();
    log.add([segment({ 1: 10 }, 1)]);
    log.add([segment({ 1: 11 }, 1)]);
    expect(() => revisionsIn(log)).toThrow("different entries were committed at 1");
  });
});

/** A segment with one record. Each entry is a compaction, which its revision identifies. */
function segment(
  byIndex: Record<number, number>,
  commit: number,
  { reset = false } = {},
): Uint8Array {
  const entries = Object.entries(byIndex).map(([index, revision]) => {
    const request = { kind: "compact", value: { revision, physical: false } } as const;
    const batch = RequestBatch.create({ requests: [{ requester: undefined, request }] });
    const data = encodeProposals([RequestBatch.encode(batch)]);
    return LogEntry.create({ index: Number(index), term: 1, data });
  });
  const hardState = HardState.create({ commit });
  const payload = LogRecord.encode(LogRecord.create({ entries, hardState, reset }));
  return concatBytes([recordHead([payload]), payload]);
}

function revisionsIn(log: CommittedLog): number[] {
  return [...log.requests()].flatMap(({ kind, value }) =>
    kind === "compact" ? value.revision : [],
  );
}
