/**
 * Schedules the node's passes, either right after the current operation or in the next turn of the
 * event loop. Several requests are merged into one pass.
 */
import type { RaftNodeDependencies } from "./raft-node-options.ts";

export class PassScheduler {
  readonly #dependencies: Pick<RaftNodeDependencies, "defer" | "afterCurrent">;
  readonly #pass: () => void;
  #isDeferred = false;
  #isScheduledThisTurn = false;

  constructor(
    dependencies: Pick<RaftNodeDependencies, "defer" | "afterCurrent">,
    pass: () => void,
  ) {
    this.#dependencies = dependencies;
    this.#pass = pass;
  }

  /** Schedules a pass in the next turn. The node's own work uses this, so that it never starves I/O. */
  scheduleNextTurn(): void {
    if (this.#isDeferred) return;
    this.#isDeferred = true;
    this.#dependencies.defer(() => {
      this.#isDeferred = false;
      this.#pass();
    });
  }

  /**
   * Schedules a pass for external input. A single request is handled in this turn of the event
   * loop. Under load, the pass waits for the next turn, so that the batch is larger.
   */
  scheduleSoon({ isMuch }: { readonly isMuch: boolean }): void {
    const { afterCurrent } = this.#dependencies;
    if (afterCurrent === undefined || isMuch) return this.scheduleNextTurn();
    if (this.#isScheduledThisTurn) return;
    this.#isScheduledThisTurn = true;
    afterCurrent(() => {
      this.#isScheduledThisTurn = false;
      this.#pass();
    });
  }
}
