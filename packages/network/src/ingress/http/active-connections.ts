/**
 * Counts the connections that have requests, and selects a fraction of them. The selected clients
 * are asked to reconnect, so that another process can accept them.
 */
export class ActiveConnections {
  #share = 0;
  /** Number of the current interval. */
  #interval = 1;
  #count = 0;
  /**
   * An accumulator that grows by `share` for each connection in this interval. A connection is
   * selected whenever the sum reaches a whole number.
   */
  #sum = 0;
  /** Number of connections with requests in the last complete interval. */
  count = 0;

  /** Begins the next interval. `share` is the fraction of connections to select, from 0 to 1. */
  beginInterval(share: number): void {
    this.count = this.#count;
    this.#count = 0;
    this.#interval++;
    this.#share = share;
    this.#sum = 0;
  }

  /** Called for each request. Returns whether its connection is selected. */
  recordRequest(connection: TrackedConnection): boolean {
    if (connection.interval === this.#interval) return false;
    connection.interval = this.#interval;
    this.#count++;
    this.#sum += this.#share;
    if (this.#sum < 1) return false;
    this.#sum -= 1;
    return true;
  }
}

export interface TrackedConnection {
  /** The interval of the last request. 0: none yet. */
  interval: number;
}
