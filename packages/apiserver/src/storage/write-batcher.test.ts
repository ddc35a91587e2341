import { VirtualClock } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { WriteBatcher } from "./write-batcher.ts";

/** Creates writes that finish when the test decides, and records when each write was sent. */
function setUpBatcher(busyPauseMs = 5) {
  const clock = new VirtualClock();
  const batcher = new WriteBatcher(clock, { pauseMs: 5, busyPauseMs });
  const left: number[] = [];
  const answers: (() => void)[] = [];
  const write = (): Promise<void> =>
    batcher.run(() => {
      left.push(clock.monotonicMs());
      return new Promise((resolve) => answers.push(resolve));
    });
  // Waits until the writes that were released in this turn of the event loop have been sent.
  const turn = async (): Promise<void> => {
    for (let i = 0; i < 2; i++) await new Promise((resolve) => setImmediate(resolve));
  };
  const pass = async (ms: number): Promise<void> => {
    clock.advance(ms);
    await turn();
  };
  return { left, answers, write, turn, pass, startMs: clock.monotonicMs() };
}

describe("run()", () => {
  it("sends a write immediately if no other write is in flight, even just after a write has finished", async () => {
    const { left, answers, write, turn } = setUpBatcher();
    for (let i = 0; i < 3; i++) {
      const written = write();
      await turn();
      expect(left).toHaveLength(i + 1);
      answers[i]?.();
      await written;
    }
  });

  it("batches writes that arrive while others are in flight", async () => {
    const { left, write, pass, startMs } = setUpBatcher();
    void write();
    void write();
    for (let i = 0; i < 3; i++) {
      await pass(1);
      void write();
    }
    expect(left).toEqual([startMs, startMs]);
    await pass(2);
    expect(left.slice(2)).toEqual([startMs + 5, startMs + 5, startMs + 5]);
  });

  it("keeps batching under high load, and stops under low load", async () => {
    const { left, write, pass } = setUpBatcher();
    for (let i = 0; i < 4; i++) {
      void write();
      await pass(0);
    }
    expect(left).toHaveLength(2);
    await pass(5);
    expect(left).toHaveLength(4);
    void write();
    await pass(4);
    expect(left).toHaveLength(4);
    await pass(1);
    expect(left).toHaveLength(5);
    void write();
    await pass(0);
    expect(left).toHaveLength(6);
  });

  it("holds writes until a busy store has answered the earlier ones", async () => {
    const { left, answers, write, pass } = setUpBatcher(15);
    for (let i = 0; i < 4; i++) {
      void write();
      await pass(0);
    }
    await pass(5);
    expect(left).toHaveLength(2);
    answers[0]?.();
    await pass(1);
    expect(left).toHaveLength(2);
    answers[1]?.();
    await pass(0);
    expect(left).toHaveLength(4);
  });

  it("holds writes only up to a time limit if the store does not respond", async () => {
    const { left, write, pass } = setUpBatcher(15);
    for (let i = 0; i < 4; i++) {
      void write();
      await pass(0);
    }
    await pass(14);
    expect(left).toHaveLength(2);
    await pass(1);
    expect(left).toHaveLength(4);
  });

  it("puts all writes from one event loop turn into the same batch", async () => {
    const { left, write, pass, startMs } = setUpBatcher();
    for (let i = 0; i < 100; i++) void write();
    await pass(0);
    expect(left).toEqual(Array.from({ length: 100 }, () => startMs));
    void write();
    await pass(0);
    expect(left).toHaveLength(100);
  });

  it("rejects with the write's error", async () => {
    const batcher = new WriteBatcher(new VirtualClock(), { pauseMs: 5, busyPauseMs: 15 });
    await expect(batcher.run(() => Promise.reject(new Error("no")))).rejects.toThrow("no");
  });
});

it("gather() lets patient writes leave together, and delays no other write", async () => {
  const clock = new VirtualClock();
  const batcher = new WriteBatcher(clock, { pauseMs: 5, busyPauseMs: 5 });
  const write = () => batcher.run(async () => clock.monotonicMs());
  const first = batcher.gather().then(write);
  clock.advance(2);
  const second = batcher.gather().then(write);
  expect(await write()).toBe(2);
  clock.advance(3);
  expect(await Promise.all([first, second])).toEqual([5, 5]);
});

it("waitForHeartbeats() sends a rare heartbeat at once, and frequent ones in few rounds", async () => {
  const clock = new VirtualClock();
  const batcher = new WriteBatcher(clock);
  const rounds = new Set<Promise<void> | undefined>();
  for (let i = 0; i < 3; i++) {
    clock.advance(3_000);
    expect(batcher.waitForHeartbeats()).toBeUndefined();
  }
  for (let i = 0; i < 500; i++) {
    rounds.add(batcher.waitForHeartbeats());
    clock.advance(2);
    await new Promise((resolve) => setImmediate(resolve));
  }
  expect(rounds.size).toBe(20);
  for (const round of rounds) await round;
});
