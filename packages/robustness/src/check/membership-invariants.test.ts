import { encodeChange, type Entry, type NodeId, type RaftView } from "@sagong/raft";
import { describe, expect, it } from "vitest";
import { MembershipInvariants } from "./membership-invariants.ts";

const change = (index: number, term: number, ...voters: readonly NodeId[]): Entry => ({
  index,
  term,
  kind: "conf-change",
  data: encodeChange({ voters }, new Uint8Array(0)),
});

const normal = (index: number, term: number): Entry => ({
  index,
  term,
  kind: "normal",
  data: new Uint8Array(0),
});

function leader(term: number, voters: readonly NodeId[], log: readonly Entry[] = []): RaftView {
  const snapshot = { index: 0, term: 0, confState: { voters: [] } };
  return {
    id: 1n,
    role: "leader",
    isRejoining: false,
    earlyCommits: { announced: 0 },
    term,
    vote: 1n,
    configuration: { voters },
    log: {
      snapshot,
      committed: 1,
      applied: 1,
      lastIndex: log.length,
      entryAt: (index) => log[index - 1],
    },
  };
}

describe("MembershipInvariants", () => {
  it("committed() accepts one membership change at a time, but not two at once", () => {
    const group = new MembershipInvariants([1n, 2n, 3n]);
    expect(group.onCommitted(change(2, 1, 1n, 2n, 3n, 4n))).toBeUndefined();
    expect(group.onCommitted(change(3, 1, 2n, 3n, 4n))).toBeUndefined();
    expect(group.onCommitted(change(4, 1, 2n, 3n, 4n, 5n, 6n))).toContain("the one before");
    // A member that reads older entries from its log reports nothing new.
    expect(group.onCommitted(change(2, 1, 1n, 2n, 3n, 4n))).toBeUndefined();
  });

  it("onBecameLeader() detects a leader elected with an outdated configuration, unless its term is old", () => {
    const group = new MembershipInvariants([1n, 2n, 3n]);
    group.onCommitted(change(2, 1, 1n, 2n, 3n, 4n));
    expect(group.onBecameLeader(leader(2, [1n, 2n, 3n]))).toBeUndefined();
    group.onCommitted(change(3, 2, 1n, 2n, 3n, 4n, 5n));
    expect(group.onBecameLeader(leader(3, [1n, 2n, 3n]))).toContain("out of date");
    expect(group.onBecameLeader(leader(2, [1n, 2n, 3n]))).toBeUndefined();
  });

  it("proposed() requires a committed entry in the leader's term and no pending change", () => {
    const group = new MembershipInvariants([1n, 2n]);
    const proposal = change(4, 2, 1n, 2n, 3n);
    const seen = (...before: readonly Entry[]): string | undefined =>
      group.onProposed(proposal, leader(2, [1n, 2n], [...before, proposal]));
    expect(seen(normal(1, 2), normal(2, 2), normal(3, 2))).toBeUndefined();
    expect(seen(normal(1, 1), normal(2, 2), normal(3, 2))).toContain("before an entry of its term");
    expect(seen(normal(1, 2), change(2, 2, 1n), normal(3, 2))).toContain("the change at 2");
  });
});
