/**
 * The cost of the writes that may be in the log's pipeline at once. The log is first in, first out,
 * so a new write waits for all of them. The window follows the measured rate and latency, as TCP's
 * does: a distant majority or a slow disk needs many writes in flight, and a near one only a few.
 */
const KIB = 1024;

/** The smallest window while a light client needs short waits. */
const NARROW_COST = 128 * KIB;
/** The smallest window otherwise. Large batches cost less CPU time per write. */
const WIDE_COST = 4 * KIB * KIB;
/** The largest window. It stays below the limits at which proposals are refused. */
const COST_MAX = 32 * KIB * KIB;
/**
 * The latency to aim for, as a multiple of the shortest one. It must be above 2, because a write
 * usually waits for the sync of the batch before its own.
 */
const LATENCY_FACTOR = 2.5;
/** The weight of one write in a rise of the shortest latency. */
const RISE_WEIGHT = 1 / 8;
/** A clock may be too coarse for one write. */
const LATENCY_MIN_MS = 0.01;

interface AppliedWrite {
  readonly cost: number;
  /** The cost in the pipeline when the write entered, and when it left. */
  readonly costAhead: number;
  readonly costBehind: number;
  readonly latencyMs: number;
}

export class WriteWindow {
  #shortestMs: number | undefined;
  #costPerMs = 0;

  limit(hasLightClient: boolean): number {
    const needed = this.#costPerMs * (this.#shortestMs ?? 0) * LATENCY_FACTOR;
    return Math.min(Math.max(needed, hasLightClient ? NARROW_COST : WIDE_COST), COST_MAX);
  }

  record({ cost, costAhead, costBehind, latencyMs }: AppliedWrite): void {
    const tookMs = Math.max(latencyMs, LATENCY_MIN_MS);
    // A write in a nearly empty window says nothing about the highest rate.
    const isFull = costAhead + cost >= this.limit(true) / 2;
    const costPerMs = (costAhead + cost) / tookMs;
    if (isFull || costPerMs > this.#costPerMs) this.#costPerMs = costPerMs;
    // Only a write without a queue shows that the link or the disk has become slower. Later writes
    // count too, because they may have shared its batch. It may still have waited for one sync.
    const isAlone = Math.max(costAhead, costBehind) < NARROW_COST;
    const shortestMs = Math.min(this.#shortestMs ?? tookMs, tookMs);
    const riseMs = isAlone ? Math.max(tookMs / 2 - shortestMs, 0) * RISE_WEIGHT : 0;
    this.#shortestMs = shortestMs + riseMs;
  }
}
