/**
 * Plans automatic compactions by age or by number of revisions, with the rules of etcd's
 * v3compactor:
 *
 * - periodic: the current revision is recorded ten times per period, or ten times per hour if the
 *   period is longer than that. After the first period, the oldest recorded revision is compacted.
 *   From then on, this happens once per period, or once per hour. A failed compaction is repeated
 *   after a tenth of that time.
 * - revision: every five minutes, all revisions except the configured number of latest ones are
 *   compacted.
 */
import type { AutoCompaction } from "../config/parse-auto-compaction.ts";

/** Called at each interval. Every member records revisions, but only the leader carries out the compactions. */
export interface CompactionPlan {
  readonly intervalMs: number;
  /** Returns the revision to compact, or undefined if there is nothing to do. */
  dueRevision(now: RevisionSample): number | undefined;
  /** Called when a revision was compacted, by the plan or by a client. */
  onCompacted(revision: number, nowMs: number): void;
}

export interface RevisionSample {
  readonly nowMs: number;
  readonly revision: number;
}

const HOUR_MS = 3_600_000;
const NOTES_AN_INTERVAL = 10;
const REVISION_INTERVAL_MS = 300_000;

export function compactionPlan(policy: AutoCompaction, start: RevisionSample): CompactionPlan {
  return policy.mode === "periodic"
    ? new PeriodicPlan(policy.periodMs, start)
    : new RevisionPlan(policy.revisions);
}

class PeriodicPlan implements CompactionPlan {
  readonly intervalMs: number;
  readonly #notesMax: number;
  readonly #notes: number[];
  #waitMs: number;
  #lastMs: number;
  readonly #periodMs: number;

  constructor(periodMs: number, { nowMs, revision }: RevisionSample) {
    this.#periodMs = Math.min(periodMs, HOUR_MS);
    this.intervalMs = this.#periodMs / NOTES_AN_INTERVAL;
    this.#notesMax = Math.floor(periodMs / this.intervalMs) + 1;
    this.#notes = [revision];
    this.#waitMs = periodMs;
    this.#lastMs = nowMs;
  }

  dueRevision({ nowMs, revision }: RevisionSample): number | undefined {
    const [oldest] = this.#notes;
    this.#notes.push(revision);
    if (this.#notes.length > this.#notesMax) this.#notes.shift();
    // In a busy process, timers may be late, but never early. So a tolerance of half an interval is
    // safe.
    if (nowMs - this.#lastMs < this.#waitMs - this.intervalMs / 2) return undefined;
    this.#waitMs = this.#periodMs;
    return oldest;
  }

  onCompacted(_revision: number, nowMs: number): void {
    this.#lastMs = nowMs;
  }
}

class RevisionPlan implements CompactionPlan {
  readonly intervalMs: number = REVISION_INTERVAL_MS;
  readonly #kept: number;
  #last = 0;

  constructor(kept: number) {
    this.#kept = kept;
  }

  dueRevision({ revision }: RevisionSample): number | undefined {
    const oldest = revision - this.#kept;
    return oldest > 0 && oldest !== this.#last ? oldest : undefined;
  }

  onCompacted(revision: number): void {
    this.#last = revision;
  }
}
