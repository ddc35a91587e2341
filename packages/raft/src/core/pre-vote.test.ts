import { seededRandom } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { RAFT_DEFAULTS } from "./raft-config.ts";
import { RawNode } from "./raw-node.ts";
import type { LogPosition } from "./types.ts";

/** The messages that an isolated member sends, and its term, after several election timeouts. */
function runIsolatedMember(preVote: boolean, rejoinPoint?: LogPosition) {
  const node = new RawNode(
    { ...RAFT_DEFAULTS, nodeId: 1n, random: seededRandom(1), preVote },
    {
      hardState: { term: 3, vote: undefined, commit: 0 },
      snapshot: { index: 0, term: 0, confState: { voters: [1n, 2n, 3n] } },
      entries: [],
      applied: 0,
    },
  );
  if (rejoinPoint) node.raft.rejoin(rejoinPoint);
  for (let tick = 0; tick < 10 * RAFT_DEFAULTS.electionTicks; tick++) node.tick();
  const kinds = new Set(node.raft.outbox.map(({ kind }) => kind));
  return { kinds: [...kinds], term: node.status.term };
}

describe("a partitioned member", () => {
  it("keeps its term, so it does not disrupt the cluster when it rejoins (thesis §9.6)", () => {
    expect(runIsolatedMember(true)).toEqual({ kinds: ["pre-vote"], term: 3 });
  });

  it("keeps raising its term if pre-vote is disabled", () => {
    const { kinds, term } = runIsolatedMember(false);
    expect(kinds).toEqual(["vote"]);
    expect(term).toBeGreaterThan(6);
  });

  it("sends pre-votes even after losing its data, so it can learn of its removal", () => {
    const point = { term: 3, lastTerm: 3, lastIndex: 9 };
    expect(runIsolatedMember(true, point)).toEqual({ kinds: ["pre-vote"], term: 3 });
    expect(runIsolatedMember(false, point)).toEqual({ kinds: ["pre-vote"], term: 3 });
  });
});

describe("a member with the longest log that gets a vote request", () => {
  const entries = [1, 2, 3].map((index) => {
    return { index, term: 2, kind: "normal", data: new Uint8Array(0) } as const;
  });
  const asked = (commit: number, commitTerm: number) => {
    const node = new RawNode(
      { ...RAFT_DEFAULTS, nodeId: 3n, random: seededRandom(1) },
      {
        hardState: { term: 2, vote: undefined, commit: 1 },
        snapshot: { index: 0, term: 0, confState: { voters: [1n, 2n], learners: [3n] } },
        entries,
        applied: 1,
      },
    );
    const log = { lastIndex: 2, lastTerm: 2, commit, commitTerm };
    node.step({ kind: "pre-vote", from: 2n, to: 3n, term: 3, transfer: false, ...log });
    return node.status.committed;
  };

  it("adopts the candidate's commit index, which may commit the member's own promotion to voter", () => {
    expect(asked(2, 2)).toBe(2);
  });

  it("ignores the commit index if the candidate has a different log or runs an older release", () => {
    expect([asked(2, 1), asked(9, 2), asked(0, 0)]).toEqual([1, 1, 1]);
  });
});
