/**
 * Selects the endpoint for the next request, round-robin. Skips endpoints that recently failed to
 * respond.
 */
import { BoundedMap, type Clock } from "@sagong/base";
import type { SocketEndpoint } from "../routes/service-endpoints.ts";

/**
 * Time for which an endpoint is avoided. Long enough that a missing machine delays only a few
 * requests.
 */
const REST_MS = 5_000;
const RESTING_MAX = 10_000;

export class EndpointPicker {
  readonly #clock: Clock;
  readonly #ejectedUntilMs = new BoundedMap<string, number>(RESTING_MAX);
  #next = 0;

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock;
  }

  /**
   * Returns the next endpoint that is not in `tried`. An avoided endpoint is selected only as a
   * last resort.
   */
  choose(
    endpoints: readonly SocketEndpoint[],
    tried: ReadonlySet<string> | undefined,
  ): SocketEndpoint | undefined {
    let resting: SocketEndpoint | undefined;
    const first = this.#next++;
    for (let i = 0; i < endpoints.length; i++) {
      const endpoint = endpoints[(first + i) % endpoints.length];
      if (!endpoint || tried?.has(endpoint.key)) continue;
      if (!this.#isEjected(endpoint.key)) return endpoint;
      resting ??= endpoint;
    }
    return resting;
  }

  /** Avoids an endpoint for a while, because it refused a connection or did not respond. */
  eject(endpoint: SocketEndpoint): void {
    this.#ejectedUntilMs.set(endpoint.key, this.#clock.monotonicMs() + REST_MS);
  }

  #isEjected(key: string): boolean {
    if (this.#ejectedUntilMs.size === 0) return false;
    const untilMs = this.#ejectedUntilMs.get(key);
    if (untilMs === undefined) return false;
    if (untilMs > this.#clock.monotonicMs()) return true;
    this.#ejectedUntilMs.delete(key);
    return false;
  }
}
