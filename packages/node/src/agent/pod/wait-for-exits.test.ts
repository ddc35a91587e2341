import { VirtualClock } from "@sagong/base";
import { advanceClock } from "@sagong/insight/fork";
import { describe, expect, it } from "vitest";
import type { ContainerState } from "../runtime/model/container-state.ts";
import { waitForExits } from "./wait-for-exits.ts";

/** Waits up to 30 seconds for the containers a and b. */
function startWait() {
  const clock = new VirtualClock();
  const listeners = new Set<(sandboxId: string) => void>();
  const phases = new Map(["a", "b", "other"].map((id) => [id, "running"]));
  const closing = new AbortController();
  const runtime = {
    listContainers: async () => [...phases].map(([id, phase]) => ({ id, phase }) as ContainerState),
    onChange: (listener: (sandboxId: string) => void) => {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
  };
  let isOver = false;
  const wait = { runtime, clock, untilMs: clock.monotonicMs() + 30_000, signal: closing.signal };
  void waitForExits(["a", "b"], wait).then(() => (isOver = true));
  const exit = (id: string): void => {
    phases.set(id, "exited");
    for (const listener of listeners) listener("sandbox");
  };
  const isOverAfter = async (ms: number): Promise<boolean> => {
    await advanceClock(clock, ms);
    return isOver;
  };
  return { exit, isOverAfter, closing, listeners };
}

describe("waitForExits()", () => {
  it("resolves when the last of the containers has ended", async () => {
    const { exit, isOverAfter, listeners } = startWait();
    exit("a");
    expect(await isOverAfter(1_000)).toBe(false);
    exit("b");
    expect(await isOverAfter(1_000)).toBe(true);
    expect(listeners.size).toBe(0);
  });

  it("resolves when the time is over", async () => {
    const { isOverAfter } = startWait();
    expect(await isOverAfter(29_000)).toBe(false);
    expect(await isOverAfter(2_000)).toBe(true);
  });

  it("resolves when the signal is aborted", async () => {
    const { isOverAfter, closing } = startWait();
    expect(await isOverAfter(1_000)).toBe(false);
    closing.abort();
    expect(await isOverAfter(1_000)).toBe(true);
  });
});
