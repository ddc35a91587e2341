/**
 * Delays the replacement of a deleted pod, which gets the same name. `kubectl delete` first reads
 * the pod and then watches its name. If the replacement appeared in between, kubectl would wait for
 * it to be deleted too.
 */

/** Longer than the gap between kubectl's read and its watch, even on a busy machine. */
const DELAY_MS = 500;

export class ReplacementDelay {
  /**
   * Time at which each pod was first found missing, by set and ordinal. Infinity while the pod
   * exists.
   */
  readonly #goneAtMs = new Map<string, Map<number, number>>();

  /**
   * Returns the time to wait before the pods in `wanted` may be created. Call it on every reconcile
   * of the set. `present` lists the ordinals that have a pod.
   */
  waitMs(
    set: string,
    {
      present,
      wanted,
      nowMs,
    }: {
      readonly present: readonly number[];
      readonly wanted: readonly number[];
      readonly nowMs: number;
    },
  ): number {
    const goneAtMs = this.#goneAtMs.getOrInsertComputed(set, () => new Map());
    for (const ordinal of present) goneAtMs.set(ordinal, Infinity);
    const waits = wanted.map((ordinal) => {
      const known = goneAtMs.get(ordinal);
      if (known === undefined) return 0; // There was no pod with this name.
      const sinceMs = Math.min(known, nowMs);
      goneAtMs.set(ordinal, sinceMs);
      return sinceMs + DELAY_MS - nowMs;
    });
    return Math.max(0, ...waits);
  }

  forget(set: string): void {
    this.#goneAtMs.delete(set);
  }
}
