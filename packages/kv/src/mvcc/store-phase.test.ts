import { describe, expect, it, vi } from "vitest";
import { END_OF_TURN, type Steps } from "./steps.ts";
import { StorePhase } from "./store-phase.ts";

const ERROR = new Error("broken");

function* batchOf(phase: StorePhase): Steps<void> {
  yield END_OF_TURN;
  phase.commitBatch();
}

describe("StorePhase", () => {
  it.each<[string, (phase: StorePhase) => void]>([
    ["applying", (phase) => phase.beginBatch(batchOf(phase))],
    ["replacing", (phase) => phase.beginReplacement()],
    ["failed", (phase) => phase.fail(ERROR)],
  ])("refuses steps, batches and snapshots when it is %s", (kind, enter) => {
    const write = vi.fn<() => void>();
    const phase = new StorePhase({ commit: write });
    enter(phase);
    const text = `the store is ${kind}, expected idle`;
    expect(() => phase.commitStep(write)).toThrow(text);
    expect(() => phase.beginBatch(batchOf(phase))).toThrow(text);
    expect(() => phase.beginReplacement()).toThrow(text);
    expect(write).not.toHaveBeenCalled();
  });

  it("commits a paused batch once, and serves readers meanwhile", () => {
    const commit = vi.fn<() => void>();
    const phase = new StorePhase({ commit });
    phase.beginBatch(batchOf(phase));
    void phase.continueBatch({ runSlice: (steps) => steps.next() });
    expect(phase.whenReadable(() => commit.mock.calls.length)).toBe(0);
    void phase.continueBatch({ runSlice: (steps) => steps.next() });
    expect(() => phase.commitBatch()).toThrow("the store is idle, expected applying");
    expect(commit).toHaveBeenCalledOnce();
  });

  it("holds readers until the last of several replacements has ended", async () => {
    const phase = new StorePhase({ commit: () => {} });
    phase.beginReplacement();
    const read = phase.whenReadable(() => phase.generation);
    phase.endReplacement();
    phase.beginReplacement();
    await new Promise(setImmediate);
    phase.endReplacement();
    expect(await read).toBe(2);
  });

  it("rejects waiting and later readers when a replacement fails", async () => {
    const phase = new StorePhase({ commit: () => {} });
    phase.beginReplacement();
    const waiting = phase.whenReadable(() => 1);
    phase.fail(ERROR);
    await expect(waiting).rejects.toBe(ERROR);
    await expect(phase.whenReadable(() => 1)).rejects.toBe(ERROR);
  });
});
