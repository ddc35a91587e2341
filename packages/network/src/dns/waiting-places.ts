/**
 * Shares a fixed number of wait slots among clients, so that no client can starve the others. Pure.
 */

export interface WaitSlot {
  /** False after another asker has taken the place. */
  isHeld(): boolean;
  release(): void;
}

export class WaitSlots {
  readonly #max: number;
  /** The places of each asker, oldest first. */
  readonly #held = new Map<string, Set<WaitSlot>>();
  #count = 0;

  constructor(max: number) {
    this.#max = max;
  }

  /**
   * If no place is free, evicts the oldest entry of the client that holds the most places. Returns
   * undefined if that would not make the shares more equal.
   */
  take(asker: string): WaitSlot | undefined {
    const own = this.#held.get(asker) ?? new Set<WaitSlot>();
    if (this.#count >= this.#max) {
      let most = own;
      for (const places of this.#held.values()) if (places.size > most.size) most = places;
      if (most.size <= own.size + 1) return undefined;
      most.values().next().value?.release();
    }
    const place: WaitSlot = {
      isHeld: () => own.has(place),
      release: () => {
        if (!own.delete(place)) return;
        this.#count--;
        if (own.size === 0) this.#held.delete(asker);
      },
    };
    this.#held.set(asker, own.add(place));
    this.#count++;
    return place;
  }
}
