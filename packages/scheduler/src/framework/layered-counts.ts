/**
 * A weighted sum of several count maps with the same keys. Up to a few maps are kept separately and
 * summed on each read. For a workload on many hosts, copying its map would take longer than all the
 * reads. Pure.
 */
interface Layer {
  readonly counts: ReadonlyMap<string, number>;
  readonly weight: number;
}

/**
 * Maximum number of separate count maps. Further maps are merged, because each map slows down every
 * read.
 */
const MAX_LAYERS = 4;

export class LayeredCounts {
  #layers: Layer[] = [];
  /** Result of the last merge. Owned by this object, so it can be changed. */
  #own = new Map<string, number>();

  /** Adds counts. The map is not copied, so nobody may change it until the last `get()`. */
  add(counts: ReadonlyMap<string, number>, weight = 1): void {
    if (counts.size === 0) return;
    this.#layers.push({ counts, weight });
    if (this.#layers.length > MAX_LAYERS) this.#merge();
  }

  get(key: string): number {
    let sum = 0;
    for (const { counts, weight } of this.#layers) sum += (counts.get(key) ?? 0) * weight;
    return sum;
  }

  /** Merges all layers into one map that this object owns. */
  #merge(): void {
    const [first, ...others] = this.#layers;
    if (!first) return;
    const isOwn = first.counts === this.#own;
    const sums = isOwn ? this.#own : new Map<string, number>();
    for (const { counts, weight } of isOwn ? others : this.#layers)
      for (const [key, count] of counts) sums.set(key, (sums.get(key) ?? 0) + count * weight);
    this.#own = sums;
    this.#layers = [{ counts: sums, weight: 1 }];
  }
}
