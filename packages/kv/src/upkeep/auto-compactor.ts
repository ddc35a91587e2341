/**
 * Carries out a compaction plan. Only the leader compacts, through the log. Each member logs the
 * compaction when its clean-up has finished (state/compaction-loop.ts).
 */
import { type Clock, errorText, type Logger, type Timer } from "@sagong/base";
import type { AutoCompaction } from "../config/parse-auto-compaction.ts";
import { StoreError } from "../errors/store-error.ts";
import { type CompactionPlan, compactionPlan } from "./auto-compaction-plan.ts";

interface AutoCompactorOptions {
  readonly policy: AutoCompaction;
  readonly revision: () => number;
  readonly compactRevision: () => number;
  readonly isLeader: () => boolean;
  readonly compact: (revision: number) => Promise<unknown>;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class AutoCompactor {
  readonly #options: AutoCompactorOptions;
  readonly #plan: CompactionPlan;
  #timer: Timer | undefined;
  #isClosed = false;

  /** Begins immediately. `close` ends it. */
  constructor(options: AutoCompactorOptions) {
    this.#options = options;
    this.#plan = compactionPlan(options.policy, this.#now);
    this.#schedule();
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  get #now(): { readonly nowMs: number; readonly revision: number } {
    const { clock, revision } = this.#options;
    return { nowMs: clock.monotonicMs(), revision: revision() };
  }

  #schedule(): void {
    if (this.#isClosed) return;
    this.#timer = this.#options.clock.schedule(this.#plan.intervalMs, () => {
      void this.#compactIfDue().then(() => this.#schedule());
    });
  }

  /** Never rejects. */
  async #compactIfDue(): Promise<void> {
    const { isLeader, compact, clock, logger, policy, compactRevision } = this.#options;
    const revision = this.#plan.dueRevision(this.#now);
    if (revision === undefined || !isLeader()) return;
    try {
      // Skipped if nothing was written since the last compaction, or if another client has
      // compacted the revision.
      if (revision > compactRevision()) await compact(revision);
    } catch (error) {
      if (this.#isClosed) return;
      if (!(error instanceof StoreError && error.code === "compacted")) {
        return logger.warn(`failed auto ${policy.mode} compaction`, {
          revision,
          retryMs: this.#plan.intervalMs,
          error: errorText(error),
        });
      }
    }
    this.#plan.onCompacted(revision, clock.monotonicMs());
  }
}
