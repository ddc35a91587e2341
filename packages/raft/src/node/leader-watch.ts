/** Notifies listeners when the leader changes. */
import type { Clock } from "@sagong/base";
import type { NodeId } from "../core/types.ts";
import type { RaftStatus } from "./raft-node.ts";

export class LeaderTracker {
  readonly #listeners = new Set<(status: RaftStatus) => void>();
  /** Callbacks of `waitForLeader`, called when a peer is unreachable. */
  readonly #losses = new Set<(peer: NodeId) => void>();
  #leader: NodeId | undefined;
  #term = 0;

  get leader(): NodeId | undefined {
    return this.#leader;
  }

  /** Returns what changed since the last call. */
  update(leader: NodeId | undefined, term: number): "nothing" | "term" | "leader" {
    if (leader === this.#leader && term === this.#term) return "nothing";
    const isOther = leader !== this.#leader;
    this.#leader = leader;
    this.#term = term;
    return isOther ? "leader" : "term";
  }

  notify(status: RaftStatus): void {
    for (const listener of this.#listeners) listener(status);
  }

  onUnreachable(peer: NodeId): void {
    for (const listener of this.#losses) listener(peer);
  }

  add(listener: (status: RaftStatus) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Resolves when `target` leads. Rejects after `timeoutMs`, or once `target` cannot be reached. */
  waitForLeader(
    target: NodeId,
    { clock, timeoutMs }: { clock: Clock; timeoutMs: number },
  ): Promise<void> {
    return new Promise((resolve, reject) => {
      const stop = (): void => {
        stopListening();
        this.#losses.delete(onLoss);
        timer.cancel();
      };
      const fail = (why: string): void => {
        stop();
        reject(new Error(`Cannot transfer leadership to ${target.toString(16)}: ${why}`));
      };
      const onLoss = (peer: NodeId): void => {
        if (peer === target) fail("it cannot be reached");
      };
      const stopListening = this.add(({ leaderId }) => {
        if (leaderId !== target) return;
        stop();
        resolve();
      });
      this.#losses.add(onLoss);
      const timer = clock.schedule(timeoutMs, () =>
        fail(`it did not take over in ${timeoutMs} ms`),
      );
    });
  }
}
