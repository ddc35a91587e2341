/**
 * Finds revocations that are committed but not applied. A lease without one outlives those entries,
 * so its renewal need not wait for them. They may take seconds, for example to delete many keys.
 */
import { proposalsOf, type RaftNode } from "@sagong/raft";
import { RequestBatch } from "../gen/store.ts";

export class PendingRevocations {
  readonly #raft: Pick<RaftNode, "status" | "inspect">;
  /** The index of each lease's last revocation. */
  readonly #indexes = new Map<bigint, number>();
  #readIndex = 0;

  constructor(raft: Pick<RaftNode, "status" | "inspect">) {
    this.#raft = raft;
  }

  /** Returns true in case of doubt. */
  has(lease: bigint): boolean {
    const { appliedIndex, commitIndex } = this.#raft.status();
    if (this.#readIndex < commitIndex) this.#forgetUpTo(appliedIndex);
    while (this.#readIndex < commitIndex) {
      const entry = this.#raft.inspect().log.entryAt(this.#readIndex + 1);
      if (!entry) return true;
      for (const proposal of proposalsOf(entry)) {
        for (const { request } of RequestBatch.decode(proposal).requests) {
          if (request?.kind === "leaseRevoke") this.#indexes.set(request.value.id, entry.index);
        }
      }
      this.#readIndex = entry.index;
    }
    return (this.#indexes.get(lease) ?? 0) > appliedIndex;
  }

  #forgetUpTo(appliedIndex: number): void {
    for (const [id, index] of this.#indexes) if (index <= appliedIndex) this.#indexes.delete(id);
    this.#readIndex = Math.max(this.#readIndex, appliedIndex);
  }
}
