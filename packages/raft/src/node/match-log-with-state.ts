/** Makes the log and the state machine consistent again after a crash. */
import type { RestoredState } from "../core/raw-node.ts";
import { LogStorageError } from "../storage/log-storage.ts";
import type { RaftNodeDependencies } from "./raft-node-options.ts";

/**
 * Rejects with `LogStorageError` if the state machine ends before the log begins. No crash can
 * cause this, because the log is only compacted up to what the state machine has on disk. Such a
 * gap means that the disk lost data or reported a sync that did not happen.
 */
export async function matchLogWithState({
  storage,
  stateMachine,
}: Pick<RaftNodeDependencies, "storage" | "stateMachine">): Promise<RestoredState> {
  const { stored } = storage;
  const { snapshot: mark, entries } = stored;
  const applied = stateMachine.appliedIndex;
  const term = stateMachine.appliedTerm;
  if (applied > mark.index && entries[applied - mark.index - 1]?.term !== term) {
    // A snapshot was installed, and the crash came before the log recorded it (§7). Any entries in
    // the log belong to another history.
    const snapshot = { index: applied, term, confState: stateMachine.confState };
    await stateMachine.flush();
    await storage.reset(snapshot);
    return { hardState: stored.hardState, snapshot, entries: [], applied };
  }
  if (applied < mark.index) {
    throw new LogStorageError(
      `Cannot start from this disk: the state has applied entries up to ${applied}, but the log starts after entry ${mark.index}: the entries between them are lost; restore this member from its peers`,
    );
  }
  return { ...stored, applied };
}
