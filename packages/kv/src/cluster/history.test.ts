import { describe, expect, it } from "vitest";
import { History } from "../gen/store.ts";
import { type BootstrapAnswer, decideBootstrap } from "./decide-bootstrap.ts";
import { EMPTY_HISTORY, findConflict, FROM_ETCD, hasLeftEtcd, mergeHistories } from "./history.ts";

/** One of three members, whose etcd has committed in `term`. */
function takenOver(memberId: bigint, term: number, more: Partial<History> = {}): History {
  const copies = [{ memberId, copyId: 1n }];
  const terms = { etcdLastTerm: term, etcdCommitTerm: term };
  return { originId: FROM_ETCD, copies, quorum: 2, ...terms, ...more };
}

const RUNNING = mergeHistories(takenOver(1n, 2), takenOver(2n, 3));

describe("findConflict()", () => {
  it.each<[string, History, History]>([
    ["members of older releases", EMPTY_HISTORY, EMPTY_HISTORY],
    ["a member that left etcd before an election", takenOver(1n, 2), takenOver(2n, 3)],
    ["the last member", RUNNING, takenOver(3n, 3)],
    ["a last member with an uncommitted entry", RUNNING, takenOver(3n, 3, { etcdLastTerm: 4 })],
  ])("accepts %s", (_what, a, b) => {
    expect([findConflict(a, b), findConflict(b, a)]).toEqual([undefined, undefined]);
  });

  it.each<[string, History]>([
    ["do not come from the same", EMPTY_HISTORY],
    ["do not come from the same", History.create({ originId: 7n })],
    [
      "2 was taken over or restored twice",
      takenOver(2n, 3, { copies: [{ memberId: 2n, copyId: 2n }] }),
    ],
    ["etcd has gone on", takenOver(3n, 4)],
  ])("finds: %s", (why, other) => {
    expect(findConflict(RUNNING, other)).toContain(why);
    expect(findConflict(other, RUNNING)).toContain(why);
  });

  it("keeps a new founder from joining two histories", () => {
    const joined = mergeHistories(takenOver(3n, 3), RUNNING);
    const again = takenOver(2n, 3, { copies: [{ memberId: 2n, copyId: 2n }] });
    expect(findConflict(joined, again)).toContain("twice");
  });
});

describe("hasLeftEtcd()", () => {
  it("is false only for a founder that is alone and no majority", () => {
    const all = [takenOver(1n, 2), takenOver(1n, 2, { quorum: 1 }), RUNNING, EMPTY_HISTORY];
    expect(all.map(hasLeftEtcd)).toEqual([false, true, true, true]);
  });
});

describe("decideBootstrap()", () => {
  it("waits while the other members have different histories", () => {
    const point = { term: 3, lastTerm: 3, lastIndex: 9 };
    const answers = new Map<string, BootstrapAnswer>([
      ["a", { kind: "begun", point, knowsMember: true, history: RUNNING }],
      ["b", { kind: "begun", point, knowsMember: true }],
    ]);
    expect(decideBootstrap({ answers, mayHaveBegun: true, hasWaited: true })).toEqual({
      kind: "wait",
      for: expect.stringContaining("different histories"),
    });
  });
});
