import { VirtualClock } from "@sagong/base";
import { expect, it, vi } from "vitest";
import { runnerTimes, warnBeforeTimeout } from "./warn-before-timeout.ts";

function setUp(spentMs: number) {
  const clock = new VirtualClock();
  const sinceMs = clock.monotonicMs();
  clock.advance(spentMs);
  const said: string[] = [];
  const look = vi.fn<() => Promise<never>>(() => Promise.reject(new Error("pod/a is not ready")));
  return {
    clock,
    said,
    look,
    telling: {
      clock,
      sinceMs,
      tellAfterMs: 3_300,
      timeoutMs: 4_000,
      look,
      say: (text: string) => said.push(text),
    },
  };
}

it("warnBeforeTimeout() warns before a test that started its cluster times out", async () => {
  const { clock, said, telling } = setUp(2_500);
  let finish = (_: string): void => {};
  const done = warnBeforeTimeout(new Promise<string>((resolve) => (finish = resolve)), telling);
  clock.advance(799);
  expect(telling.look).not.toHaveBeenCalled();
  clock.advance(1);
  await vi.waitFor(() => expect(said).toEqual(["Still waiting: pod/a is not ready"]));
  finish("ready");
  expect(await done).toBe("ready");
});

it("warnBeforeTimeout() warns in time even if a later test has already used 2 s", async () => {
  const { clock, said, telling } = setUp(60_000);
  void warnBeforeTimeout(new Promise(() => {}), telling);
  clock.advance(3_300 - 2_000 + 100);
  await vi.waitFor(() => expect(said).toEqual(["Still waiting: pod/a is not ready"]));
});

it("warnBeforeTimeout() does not warn if the wait has finished or the timeout is much longer", async () => {
  const early = setUp(1_500);
  await expect(
    warnBeforeTimeout(Promise.reject(new Error("refused")), early.telling),
  ).rejects.toThrow("refused");
  early.clock.advance(10_000);
  const late = setUp(4_000);
  const waiting = warnBeforeTimeout(new Promise(() => {}), { ...late.telling, timeoutMs: 60_000 });
  late.clock.advance(10_000);
  expect([early.look.mock.calls, late.look.mock.calls]).toEqual([[], []]);
  expect(waiting).toBeInstanceOf(Promise);
});

it.each([
  ["vitest", { VITEST: "true" }, [], 3_300, 4_000],
  ["jest", { JEST_WORKER_ID: "1" }, [], 3_300, 4_000],
  ["node:test, which has no timeout", { NODE_TEST_CONTEXT: "child-v8" }, [], 30_000, 60_000],
  ["node:test with the timeout 0", {}, ["--test-timeout=0"], 30_000, 60_000],
  ["node:test with a timeout", {}, ["--no-warnings", "--test-timeout=10000"], 8_300, 9_000],
  ["node:test with a timeout as a separate word", {}, ["--test-timeout", "10000"], 8_300, 9_000],
])(
  "runnerTimes() returns times shortly before the timeout of %s",
  (_runner, env, flags, tellAfterMs, timeoutMs) => {
    expect(runnerTimes(env, flags)).toEqual({ tellAfterMs, timeoutMs });
  },
);
