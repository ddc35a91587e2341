/**
 * Finds revocations that another member may have applied, but this leader has not. They are committed,
 * or announced to a follower. A lease without one outlives those entries, so its renewal need not
 * wait for them. They may take seconds, for example to delete many keys.
 */
import { proposalsOf, type RaftNode } from "@sagong/raft";
import { RequestBatch } from "../gen/store.ts";

export class PendingRevocations {
  readonly #raft: Pick<RaftNode, "status" | "inspect">;
  /** The index of each lease's last revocation. */
  readonly #indexes = new Map<bigint, number>();
  #readIndex = 0;
  #term = 0;

  constructor(raft: Pick<RaftNode, "status" | "inspect">) {
    this.#raft = raft;
  }

  /** Returns true in case of doubt. */
  has(lease: bigint): boolean {
    const { appliedIndex, commitIndex, term } = this.#raft.status();
    const { log, earlyCommits } = this.#raft.inspect();
    if (term !== this.#term) this.#startTerm(term);
    const lastIndex = Math.max(commitIndex, earlyCommits.announced);
    if (this.#readIndex < lastIndex) this.#forgetUpTo(appliedIndex);
    while (this.#readIndex < lastIndex) {
      const entry = log.entryAt(this.#readIndex + 1);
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

  /** Another leader may have replaced the announced entries. */
  #startTerm(term: number): void {
    this.#term = term;
    this.#indexes.clear();
    this.#readIndex = 0;
  }

  #forgetUpTo(appliedIndex: number): void {
    for (const [id, index] of this.#indexes) if (index <= appliedIndex) this.#indexes.delete(id);
    this.#readIndex = Math.max(this.#readIndex, appliedIndex);
  }
}
