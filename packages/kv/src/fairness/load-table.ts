/**
 * The recent load by name, for clients or key prefixes. Its memory is bounded: a full table drops its
 * lighter half, so the heavy names stay.
 */
export interface Load {
  requests: number;
  receivedBytes: number;
  sentBytes: number;
  /** Time on the main thread. Applying writes and sending events are not included. */
  busyMs: number;
}

/** The unit of cost is a byte that is received or sent. These are the costs of other work. */
export const REQUEST_COST = 2_048;
export const MS_COST: number = 200 * 1_024;

const NAMES_MAX = 1_000;

export function costOf({ requests, receivedBytes, sentBytes, busyMs }: Load): number {
  return requests * REQUEST_COST + receivedBytes + sentBytes + busyMs * MS_COST;
}

export class LoadTable {
  #current = new Map<string, Load>();
  #previous = new Map<string, Load>();

  /** Returns the counters of a name. Do not keep them, because the table may drop them. */
  of(name: string): Load {
    const known = this.#current.get(name);
    if (known) return known;
    if (this.#current.size >= NAMES_MAX) {
      this.#current = new Map(heaviestOf(this.#current, NAMES_MAX / 2));
    }
    const load = { requests: 0, receivedBytes: 0, sentBytes: 0, busyMs: 0 };
    this.#current.set(name, load);
    return load;
  }

  /** Forgets the load before the previous call. */
  rotate(): void {
    this.#previous = this.#current;
    this.#current = new Map();
  }

  /** Returns the names with the highest cost, the highest first. */
  heaviest(count: number): (readonly [string, Load])[] {
    const sums = new Map(this.#previous);
    for (const [name, load] of this.#current) {
      const before = sums.get(name);
      sums.set(name, before ? sumOf(before, load) : load);
    }
    return heaviestOf(sums, count);
  }
}

function heaviestOf(loads: ReadonlyMap<string, Load>, count: number): [string, Load][] {
  return [...loads].toSorted(([, a], [, b]) => costOf(b) - costOf(a)).slice(0, count);
}

function sumOf(a: Load, b: Load): Load {
  return {
    requests: a.requests + b.requests,
    receivedBytes: a.receivedBytes + b.receivedBytes,
    sentBytes: a.sentBytes + b.sentBytes,
    busyMs: a.busyMs + b.busyMs,
  };
}
