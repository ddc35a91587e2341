import { seededRandom } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { RAFT_DEFAULTS } from "./raft-config.ts";
import { RawNode } from "./raw-node.ts";

/** Creates a group with one voter, which leads at once, and one learner. */
function createSoleVoter(): RawNode {
  const node = new RawNode(
    { ...RAFT_DEFAULTS, nodeId: 1n, random: seededRandom(1) },
    {
      hardState: { term: 0, vote: undefined, commit: 0 },
      snapshot: { index: 0, term: 0, confState: { voters: [1n], learners: [2n] } },
      entries: [],
      applied: 0,
    },
  );
  node.raft.campaign();
  return node;
}

describe("RawNode", () => {
  it("sends nothing to a learner until the leader's term is on disk", () => {
    const node = createSoleVoter();
    node.propose([new Uint8Array(1)]);
    expect(node.status.role).toBe("leader");
    expect(node.takeMessages()).toEqual([]);

    const { hardState, messages, afterPersist } = node.ready();

    expect(hardState?.term).toBe(1);
    expect(messages).toEqual([]);
    expect(afterPersist.map(({ kind, to }) => [kind, to])).toContainEqual(["append", 2n]);
    node.advance();
    node.tick();
    expect(node.takeMessages().map(({ kind }) => kind)).toContain("heartbeat");
  });
});
