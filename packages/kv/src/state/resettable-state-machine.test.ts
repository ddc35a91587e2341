import { expect, it } from "vitest";
import { ResettableStateMachine } from "./resettable-state-machine.ts";

it("lets Raft halt before the leader's snapshot replaces the state", async () => {
  const steps: string[] = [];
  const machine = new ResettableStateMachine({
    machine: {
      appliedIndex: 3,
      appliedTerm: 1,
      confState: { voters: [1n] },
      apply: () => {},
      isPaused: false,
      pendingRead: undefined,
      prepare: () => undefined,
      resume: () => {},
      flush: () => Promise.resolve(3),
      openSnapshot: () => Promise.reject(new Error("no image is wanted")),
      installSnapshot: async (_metadata, _chunks, onWhole) => {
        await onWhole?.();
        steps.push("replaced");
      },
    },
    defer: setImmediate,
  });
  const snapshot = { index: 9, term: 1, confState: { voters: [1n] } };
  async function* emptyChunks(): AsyncGenerator<Uint8Array> {}
  await machine.installSnapshot(snapshot, emptyChunks(), async () => void steps.push("halted"));
  expect(steps).toEqual(["halted", "replaced"]);
});
