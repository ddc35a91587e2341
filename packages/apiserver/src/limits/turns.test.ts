import { setImmediate as nextTurn } from "node:timers/promises";
import { realClock } from "@sagong/base/real";
import { expect, it } from "vitest";
import { TimeSliceScheduler } from "./turns.ts";

/**
 * Runs requests whose steps take the given times. Returns the steps, with `|` for each turn of the
 * event loop. Requests whose names are capitals are batched writes.
 */
async function runRequests(
  requests: Readonly<Record<string, readonly number[]>>,
  cpuShare = 1,
): Promise<string> {
  let [nowMs, log, isDone] = [0, "", false];
  const { pause, pauseBatched } = new TimeSliceScheduler(
    { ...realClock(), monotonicMs: () => nowMs },
    () => nowMs * cpuShare,
  );
  const mark = (): void => {
    log += "|";
    if (!isDone) setImmediate(mark);
  };
  await nextTurn();
  setImmediate(mark);
  await Promise.all(
    Object.entries(requests).map(async ([name, steps]) => {
      if (name === name.toUpperCase()) await pauseBatched();
      for (const ms of steps) {
        const turn = pause();
        if (turn) await turn;
        log += name;
        nowMs += ms;
      }
    }),
  );
  isDone = true;
  return log.replaceAll(/\|+/g, "|");
}

it("lets short requests run without a pause", async () => {
  expect(await runRequests({ a: [1, 1, 1], b: [1, 1] })).toBe("aaabb");
});

it("runs one long step per event loop turn, and alternates between requests", async () => {
  expect(await runRequests({ a: [50, 50, 50], b: [15, 15] })).toBe("a|a|b|a|b");
});

it("resumes many short requests in one turn", async () => {
  expect(await runRequests({ a: [50], b: [1], c: [1], d: [1] })).toBe("a|bcd");
});

const batched = (names: string, steps: readonly number[]) =>
  Object.fromEntries(names.split("").map((name) => [name, steps]));

it("finishes a request before most of an earlier batch has started", async () => {
  const log = await runRequests({ ...batched("ABCDEFGHIJKLMNOPQRST", [3]), a: [11, 1, 1] });
  expect(log).toBe("a|aaABC|DEFG|HIJK|LMNO|PQRS|T");
});

it("starts batched writes while other requests keep the server busy", async () => {
  expect(await runRequests({ A: [1], a: [15, 15, 15, 15], b: [15, 15, 15] })).toMatch(/A.*a.*b/);
});

it("does not count time that the CPU spends on other programs", async () => {
  expect(await runRequests({ a: [16, 16, 16, 16] }, 0.25)).toBe("aaa|a");
});

it("does not count the CPU time of other threads", async () => {
  expect(await runRequests({ a: [4, 4, 4, 4] }, 3)).toBe("aaa|a");
});
