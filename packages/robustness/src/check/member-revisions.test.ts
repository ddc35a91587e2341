import { describe, expect, it } from "vitest";
import type { History, WatchRecord } from "../history/history.ts";
import { checkMemberRevisions } from "./member-revisions.ts";
import { putAnswer, rangeAnswer, get, history, put } from "./written-history.ts";

const STALE = { ...get("b"), serializable: true };
const WRITE = [1, 4, put("a", "1"), putAnswer(2)] as const;

function watchCreated(createdAt: number, headerRevision: number): WatchRecord {
  const at = createdAt + 1;
  return {
    client: "c",
    member: "m1",
    key: "a",
    startRevision: 0,
    prevKv: false,
    progressNotify: false,
    fragment: false,
    filters: [],
    createdMs: createdAt,
    createdAt,
    responses: [{ at, atMs: at, headerRevision, created: true, events: [] }],
    reachedEnd: false,
  };
}

function violationTextsOf(of: History): string[] {
  return checkMemberRevisions(of).map(({ text }) => text.split(":")[0] ?? "");
}

describe("checkMemberRevisions()", () => {
  const back = history(WRITE, [5, 6, STALE, rangeAnswer(1)]);

  it("finds a read that is older than an earlier answer from the same member", () => {
    expect(violationTextsOf(back)).toEqual(["m1 went back from revision 2 to 1"]);
  });

  it("accepts a stale read that began before the member gave the newer response", () => {
    expect(violationTextsOf(history(WRITE, [3, 6, STALE, rangeAnswer(1)]))).toEqual([]);
  });

  it("accepts an old read on a different member or on a damaged member", () => {
    const operations = back.operations.map((one, i) => ({ ...one, member: `m${i}` }));
    expect(violationTextsOf({ ...back, operations })).toEqual([]);
    expect(checkMemberRevisions(back, { damagedMembers: ["m1"] })).toEqual([]);
  });

  it("finds a watch that is older than an earlier read, and a read older than an earlier watch", () => {
    expect(violationTextsOf({ ...history(WRITE), watches: [watchCreated(5, 1)] })).toHaveLength(1);
    const read = history([5, 6, STALE, rangeAnswer(1)]);
    expect(violationTextsOf({ ...read, watches: [watchCreated(1, 2)] })).toHaveLength(1);
  });
});
