import { seededRandom } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { RAFT_DEFAULTS } from "./raft-config.ts";
import { Configuration } from "./configuration.ts";
import { describeMessage } from "./describe.ts";
import { Progress } from "./progress.ts";
import { RawNode } from "./raw-node.ts";
import { markDelayedFollowers } from "./idle-follower.ts";
import type { NodeId } from "./types.ts";

const LIMITS = { messages: 512, bytes: 8_388_608 };

function follower({ match, isIdle = true }: { match: number; isIdle?: boolean }): Progress {
  const progress = new Progress(match + 1, LIMITS);
  progress.match = match;
  progress.becomeReplicate();
  progress.isIdle = isIdle;
  return progress;
}

/**
 * The ids of the delayed followers. The leader is 1, its followers are 2, 3, …, and the last
 * `learners` of them are learners.
 */
function delayedFollowerIds(
  followers: readonly Progress[],
  { isBusy = true, learners = 0 } = {},
): number[] {
  const progress = new Map(followers.map((one, i): [NodeId, Progress] => [BigInt(i + 2), one]));
  const ids = [1n, ...progress.keys()];
  const configuration = new Configuration({
    voters: ids.slice(0, ids.length - learners),
    learners: ids.slice(ids.length - learners),
  });
  markDelayedFollowers(progress, { isBusy, configuration });
  return [...progress].flatMap(([id, { isDelayed }]) => (isDelayed ? [Number(id)] : []));
}

describe("markDelayedFollowers", () => {
  it("delays followers that the quorum does not need, starting with the one furthest behind", () => {
    expect(delayedFollowerIds([follower({ match: 7 }), follower({ match: 9 })])).toEqual([2]);
    expect(delayedFollowerIds([follower({ match: 9 }), follower({ match: 7 })])).toEqual([3]);
    expect(delayedFollowerIds([5, 9, 6, 8].map((match) => follower({ match })))).toEqual([2, 4]);
  });

  it("delays no follower if the quorum needs all of them", () => {
    expect(delayedFollowerIds([follower({ match: 9 })])).toEqual([]); // Two voters.
    const lost = follower({ match: 9 });
    lost.becomeProbe();
    expect(delayedFollowerIds([lost, follower({ match: 7 })])).toEqual([]);
  });

  it("delays no follower that has clients", () => {
    const used = follower({ match: 7, isIdle: false });
    used.isDelayed = true;
    expect(delayedFollowerIds([used, follower({ match: 9 })])).toEqual([3]);
    expect(delayedFollowerIds([used, follower({ match: 9, isIdle: false })])).toEqual([]);
  });

  it("delays no follower if the leader is not busy", () => {
    const before = follower({ match: 7 });
    before.isDelayed = true;
    expect(delayedFollowerIds([before, follower({ match: 9 })], { isBusy: false })).toEqual([]);
  });

  it("delays idle learners, and does not count learners towards the quorum", () => {
    const [voter, another] = [follower({ match: 7 }), follower({ match: 8 })];
    const learner = follower({ match: 9 });
    expect(delayedFollowerIds([voter, learner], { learners: 1 })).toEqual([3]);
    expect(delayedFollowerIds([voter, another, learner], { learners: 1 })).toEqual([2, 4]);
    learner.isIdle = false;
    expect(delayedFollowerIds([voter, another, learner], { learners: 1 })).toEqual([2]);
  });

  it("keeps delaying the same follower on a tie", () => {
    const followers = [follower({ match: 9 }), follower({ match: 9 })];
    expect(delayedFollowerIds(followers)).toEqual([2]);
    for (const [i, one] of followers.entries()) one.isDelayed = i === 1;
    expect(delayedFollowerIds(followers)).toEqual([3]);
  });

  it("delays a different follower if that follower falls behind the currently delayed follower", () => {
    const [delayed, taking] = [follower({ match: 7 }), follower({ match: 9 })];
    expect(delayedFollowerIds([delayed, taking])).toEqual([2]);
    // The delayed follower has received its pending entries. The other follower no longer answers.
    delayed.match = 12;
    expect(delayedFollowerIds([delayed, taking])).toEqual([3]);
  });
});

/** Creates the leader of a three-member group. The test supplies the followers' answers. */
function createLeader({ heldEntriesMax = 64 }: { heldEntriesMax?: number } = {}) {
  const node = new RawNode(
    {
      ...RAFT_DEFAULTS,
      nodeId: 1n,
      random: seededRandom(1),
      idleFollowers: { ...RAFT_DEFAULTS.idleFollowers, appendsATick: 2, heldEntriesMax },
    },
    {
      hardState: { term: 0, vote: undefined, commit: 0 },
      snapshot: { index: 0, term: 0, confState: { voters: [1n, 2n, 3n] } },
      entries: [],
      applied: 0,
    },
  );
  node.raft.campaign();
  const receiveFrom = (from: bigint, rest: object): void =>
    // The cast is safe, because the tests pass complete messages.
    node.step({ from, to: 1n, term: node.raft.term, ...rest } as Parameters<typeof node.step>[0]);
  const accept = (from: bigint, index: number): void =>
    receiveFrom(from, {
      kind: "append-response",
      index,
      rejected: false,
      hintIndex: 0,
      hintTerm: 0,
    });
  const reportIdle = (from: bigint, isIdle = true): void =>
    receiveFrom(from, { kind: "heartbeat-response", round: 0, idle: isIdle });
  /** Returns the sent messages, except heartbeats, and marks everything as written to disk. */
  const takeSentMessages = (): string[] => {
    const texts: string[] = [];
    while (node.hasReady) {
      const { messages, afterPersist } = node.ready();
      node.advance();
      for (const message of [...messages, ...afterPersist]) {
        if (message.kind !== "heartbeat") texts.push(describeMessage(message));
      }
    }
    return texts;
  };
  const propose = (): void => node.propose([new Uint8Array(1)]);
  takeSentMessages();
  node.step({ from: 2n, to: 1n, term: 1, kind: "pre-vote-response", granted: true });
  takeSentMessages();
  node.step({ from: 2n, to: 1n, term: 1, kind: "vote-response", granted: true });
  takeSentMessages();
  accept(2n, 1);
  accept(3n, 1);
  for (const id of [2n, 3n]) reportIdle(id);
  takeSentMessages();
  /** Brings both followers up to date. Then a busy tick makes the leader delay one of them. */
  const spare = (): void => {
    propose();
    propose();
    takeSentMessages();
    accept(3n, 3);
    accept(2n, 2);
    accept(2n, 3);
    node.tick();
    takeSentMessages();
  };
  return { node, accept, idle: reportIdle, sent: takeSentMessages, propose, spare };
}

describe("a leader that delays appends to a follower", () => {
  it("commits without the follower, and sends its entries in one batch on request", () => {
    const { node, accept, sent, propose, spare } = createLeader();
    spare();
    propose();
    expect(sent()).toEqual(["1→3 append t1 prev=3@1 commit=3 [4@1]"]);
    accept(3n, 4);
    expect(node.status.committed).toBe(4);
    propose();
    expect(sent()).toEqual(["1→3 append t1 prev=4@1 commit=4 [5@1]"]);
    expect(node.raft.replication.hasHeld).toBe(true);
    node.raft.replication.sendDelayedEntries();
    expect(sent()).toEqual(["1→2 append t1 prev=3@1 commit=4 [4@1 5@1]"]);
    expect(node.raft.replication.hasHeld).toBe(false);
    propose();
    expect(sent()).toEqual(["1→3 append t1 prev=5@1 commit=4 [6@1]"]);
  });

  it("sends the delayed entries when they reach the limit", () => {
    const { sent, propose, spare } = createLeader({ heldEntriesMax: 2 });
    spare();
    propose();
    sent();
    propose();
    expect(sent()).toEqual([
      "1→2 append t1 prev=3@1 commit=3 [4@1 5@1]",
      "1→3 append t1 prev=4@1 commit=3 [5@1]",
    ]);
  });

  it.each([
    ["reads", { kind: "read-index", context: 1 }],
    ["writes", { kind: "propose", data: [Uint8Array.of(0)] }],
    ["is reported as active", { kind: "heartbeat-response", round: 0, idle: false }],
  ])("sends all delayed entries when a client of the follower %s", (_what, words) => {
    const { node, sent, propose, spare } = createLeader();
    spare();
    propose();
    sent();
    const message = { from: 2n, to: 1n, term: 1, ...words };
    node.step(message as Parameters<typeof node.step>[0]); // The cast is safe, because each message is complete.
    expect(sent()).toContain("1→2 append t1 prev=3@1 commit=3 [4@1]");
    propose();
    expect(sent().filter((text) => text.startsWith("1→2 append"))).toHaveLength(1);
  });

  it("does not send delayed entries because of a heartbeat response", () => {
    const { idle, sent, propose, spare } = createLeader();
    spare();
    propose();
    sent();
    idle(2n);
    expect(sent()).toEqual([]);
  });

  it("stops delaying after a tick with few appends", () => {
    const { node, sent, propose, spare } = createLeader();
    spare();
    propose();
    sent();
    node.tick();
    expect(sent()).toEqual(["1→2 append t1 prev=3@1 commit=3 [4@1]"]);
  });

  it("sends the delayed entries at once if it transfers leadership to that follower", () => {
    const { node, accept, sent, propose, spare } = createLeader();
    spare();
    propose();
    sent();
    accept(3n, 4);
    node.raft.transferLeadership(2n);
    expect(sent()).toContain("1→2 append t1 prev=3@1 commit=4 [4@1]");
    accept(2n, 4);
    expect(sent()).toEqual(["1→2 timeout-now t1"]);
  });

  it("stops delaying if another follower is unreachable", () => {
    const { node, accept, sent, propose, spare } = createLeader();
    spare();
    propose();
    sent();
    node.raft.reportUnreachable(3n);
    propose();
    node.tick();
    expect(sent()).toContain("1→2 append t1 prev=3@1 commit=3 [4@1 5@1]");
    accept(2n, 5);
    expect(node.status.committed).toBe(5);
  });
});

describe("a leader with many reads", () => {
  /** Follower 3 has confirmed two rounds, which went to both followers. */
  function createBusyLeader() {
    const { node, idle } = createLeader();
    const takeHeartbeats = () => {
      const { messages } = node.ready();
      node.advance();
      return messages.flatMap((one) => (one.kind === "heartbeat" ? `${one.to}: ${one.round}` : []));
    };
    const read = () => {
      node.readIndex(1);
      return takeHeartbeats();
    };
    const confirm = (from: bigint, round: number) =>
      node.step({ kind: "heartbeat-response", from, to: 1n, term: 1, round, idle: true });
    for (const round of [1, 2]) {
      expect(read()).toEqual([`2: ${round}`, `3: ${round}`]);
      confirm(3n, round);
    }
    return { node, idle, read, takeHeartbeats };
  }

  it("asks only the last majority, and asks all at the next heartbeat", () => {
    const { node, read, takeHeartbeats } = createBusyLeader();
    expect(read()).toEqual(["3: 3"]);
    node.tick();
    expect(takeHeartbeats()).toEqual(["2: 3", "3: 3"]);
  });

  it("also asks a follower that has clients", () => {
    const { idle, read } = createBusyLeader();
    idle(2n, false);
    expect(read()).toEqual(["2: 3", "3: 3"]);
  });
});
