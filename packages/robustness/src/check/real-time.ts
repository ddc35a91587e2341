/**
 * Real-time order: given the order in which a store changed, is there a moment for each change such
 * that every answer fits between its call and its return?
 *
 * The changes are at the positions 1 to n, and happen at the moments t(1) <= t(2) <= … <= t(n).
 * Known facts:
 *   addLowerBound(i, m): t(i) >= m, because the change had not happened yet at m;
 *   addUpperBound(i, m): t(i) <= m, because someone knew of it at m.
 * Valid moments exist exactly if no `addLowerBound` of a position is later than a `addUpperBound` of the
 * same or a later position. (Necessary, because t(i) <= t(j) for i <= j. Sufficient: let t(j) be
 * the latest `addLowerBound` of the positions up to j. These moments ascend, each is at or after its
 * own `addLowerBound`, and none is after its `addUpperBound`.) One pass over the positions decides it.
 *
 * An answer that changes nothing and fits between the changes i and j, i < j, needs a moment within
 * [call, return] and [t(i), t(j)]. There is one exactly if t(i) <= return and t(j) >= call.
 */

export interface Bound {
  readonly moment: number;
  /** Returns a human-readable description of where the bound comes from. */
  readonly witness: () => string;
  readonly atMs: number | undefined;
}

export interface Contradiction {
  /** The bounds of a change that must be later than one operation and earlier than another. */
  readonly notBefore: Bound;
  readonly notAfter: Bound;
}

export class RealTimeOrder {
  readonly #notBefore: (Bound | undefined)[];
  readonly #notAfter: (Bound | undefined)[];

  /** Positions are 1 to `count`. Bounds for other positions are ignored. */
  constructor(count: number) {
    this.#notBefore = Array.from({ length: count + 1 });
    this.#notAfter = Array.from({ length: count + 1 });
  }

  addLowerBound(place: number, bound: Bound): void {
    if (place < 1 || place >= this.#notBefore.length) return;
    const known = this.#notBefore[place];
    if (!known || bound.moment > known.moment) this.#notBefore[place] = bound;
  }

  addUpperBound(place: number, bound: Bound): void {
    if (place < 1 || place >= this.#notAfter.length) return;
    const known = this.#notAfter[place];
    if (!known || bound.moment < known.moment) this.#notAfter[place] = bound;
  }

  /** The latest possible moment for each position. Index 0 is unused. */
  deadlines(): readonly (Bound | undefined)[] {
    const deadlines = [...this.#notAfter];
    for (let place = deadlines.length - 2; place >= 1; place--) {
      const [own, next] = [deadlines[place], deadlines[place + 1]];
      if (next && (!own || next.moment < own.moment)) deadlines[place] = next;
    }
    return deadlines;
  }

  /** Returns one contradiction for each bound that conflicts with a later bound. */
  contradictions(): readonly Contradiction[] {
    const found: Contradiction[] = [];
    let latest: Bound | undefined;
    let told: Bound | undefined;
    for (let place = 1; place < this.#notBefore.length; place++) {
      const own = this.#notBefore[place];
      if (own && (!latest || own.moment > latest.moment)) latest = own;
      const notAfter = this.#notAfter[place];
      if (!latest || !notAfter || notAfter.moment >= latest.moment || told === latest) continue;
      told = latest;
      found.push({ notBefore: latest, notAfter });
    }
    return found;
  }
}
