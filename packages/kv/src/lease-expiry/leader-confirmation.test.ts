import { VirtualClock } from "@sagong/base";
import type { RaftStatus } from "@sagong/raft";
import { describe, expect, it } from "vitest";
import { FORMER_LEADER_MS, LeaderConfirmation } from "./leader-confirmation.ts";

const settle = (): Promise<void> => new Promise((done) => setImmediate(done));

function setup() {
  const clock = new VirtualClock();
  const machine = { suspendedMs: 0, term: 1, commitIndex: 5, appliedIndex: 5 };
  const rounds: (() => void)[] = [];
  let listener: (status: RaftStatus) => void = () => {};
  const status = (): RaftStatus => ({
    ...machine,
    nodeId: 1n,
    role: "leader",
    leaderId: 1n,
    lastIndex: 9,
  });
  const confirmation = new LeaderConfirmation({
    clock: {
      monotonicMs: () => clock.monotonicMs(),
      wallMs: () => clock.wallMs() + machine.suspendedMs,
      schedule: (delayMs, callback) => clock.schedule(delayMs, callback),
    },
    reads: { wait: () => new Promise((resolve) => rounds.push(resolve)) },
    raft: {
      onLeaderChange: (added) => {
        listener = added;
        return () => {};
      },
    },
  });
  return {
    clock,
    machine,
    rounds,
    confirmation,
    isCurrent: (): boolean => confirmation.checkCurrent(clock.monotonicMs()),
    confirm: async (roundMs = 0): Promise<void> => {
      const confirmed = confirmation.confirm();
      clock.advance(roundMs);
      rounds.pop()?.();
      await confirmed;
    },
    elect: (term: number): void => {
      machine.term = term;
      listener(status());
    },
  };
}

describe("LeaderConfirmation", () => {
  it("is valid for 100 ms from the start of the round", async () => {
    const { clock, isCurrent, confirm } = setup();
    expect(isCurrent()).toBe(false);
    await confirm(30);
    clock.advance(69);
    expect(isCurrent()).toBe(true);
    clock.advance(1);
    expect(isCurrent()).toBe(false);
  });

  it("expires if the machine was suspended", async () => {
    const { machine, isCurrent, confirm } = setup();
    await confirm();
    machine.suspendedMs = 14_000;
    expect(isCurrent()).toBe(false);
  });

  it("serves a steady stream of renewals without waiting, with one confirmation round per 50 ms", async () => {
    const { clock, rounds, isCurrent, confirm } = setup();
    await confirm();
    for (let ms = 0; ms < 1_000; ms += 10) {
      clock.advance(10);
      expect([isCurrent(), isCurrent()]).toEqual([true, true]);
      rounds.at(-1)?.();
      await settle();
    }
    expect(rounds).toHaveLength(20);
  });

  it("waitOutFormerLeader() waits only in the short period after a leader change", async () => {
    const { clock, confirmation, elect } = setup();
    const { signal } = new AbortController();
    elect(1);
    await confirmation.waitOutFormerLeader(signal);
    elect(2);
    let isOver = false;
    void confirmation.waitOutFormerLeader(signal).then(() => (isOver = true));
    clock.advance(FORMER_LEADER_MS - 1);
    await settle();
    expect(isOver).toBe(false);
    clock.advance(1);
    await settle();
    expect(isOver).toBe(true);
    await confirmation.waitOutFormerLeader(signal);
  });
});
