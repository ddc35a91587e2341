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

export class WriteWindow {
  #shortestMs: number | undefined;
  #costPerMs = 0;

  limit(hasLightClient: boolean): number {
    const needed = this.#costPerMs * (this.#shortestMs ?? 0) * LATENCY_FACTOR;
    return Math.min(Math.max(needed, hasLightClient ? NARROW_COST : WIDE_COST), COST_MAX);
  }

  /** Records an applied write. `costAhead` was in the pipeline when it entered. */
  record(cost: number, costAhead: number, latencyMs: number): void {
    const tookMs = Math.max(latencyMs, LATENCY_MIN_MS);
    const shortestMs = Math.min(this.#shortestMs ?? tookMs, tookMs);
    // Only a write without a queue shows that the link or the disk has become slower.
    const riseMs = costAhead < NARROW_COST ? (tookMs - shortestMs) * RISE_WEIGHT : 0;
    // A write in a nearly empty window says nothing about the highest rate.
    const isFull = costAhead + cost >= this.limit(true) / 2;
    const costPerMs = (costAhead + cost) / tookMs;
    if (isFull || costPerMs > this.#costPerMs) this.#costPerMs = costPerMs;
    this.#shortestMs = shortestMs + riseMs;
  }
}
