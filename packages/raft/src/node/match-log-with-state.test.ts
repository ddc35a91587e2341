import { describe, expect, it } from "vitest";
import { LogStorageError } from "../storage/log-storage.ts";
import { MemoryLogStorage } from "../storage/memory-log-storage.ts";
import { matchLogWithState } from "./match-log-with-state.ts";
import type { StateMachine } from "./state-machine.ts";

/** A log that was truncated after entry 10. */
function truncatedLog(): MemoryLogStorage {
  return MemoryLogStorage.create({ index: 10, term: 2, confState: { voters: [1n] } });
}

function stateAt(appliedIndex: number, appliedTerm: number): StateMachine {
  const never = (): never => {
    throw new Error("recovery only asks how far it is");
  };
  return {
    appliedIndex,
    appliedTerm,
    confState: { voters: [1n, 2n] },
    apply: never,
    flush: () => Promise.resolve(appliedIndex),
    openSnapshot: never,
    installSnapshot: never,
  };
}

describe("matchLogWithState()", () => {
  it("succeeds if the state's last index is where the log begins", async () => {
    const stateMachine = stateAt(10, 2);
    const restored = await matchLogWithState({ storage: truncatedLog(), stateMachine });
    expect(restored).toMatchObject({ applied: 10, entries: [] });
  });

  it("resets the log after a snapshot that the log has not recorded", async () => {
    const storage = truncatedLog();
    const stateMachine = stateAt(25, 3);
    const restored = await matchLogWithState({ storage, stateMachine });
    expect(restored).toMatchObject({
      applied: 25,
      snapshot: { index: 25, term: 3, confState: { voters: [1n, 2n] } },
    });
    expect(storage.stored.snapshot.index).toBe(25);
  });

  it("rejects a state that ends before the log begins, and explains the fix", async () => {
    const recovered = matchLogWithState({ storage: truncatedLog(), stateMachine: stateAt(7, 2) });
    await expect(recovered).rejects.toThrow(LogStorageError);
    await expect(recovered).rejects.toThrow("restore this member from its peers");
  });
});
