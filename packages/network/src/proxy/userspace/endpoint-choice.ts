/**
 * Order in which a connection tries the endpoints of a service port. The order is random. With
 * `sessionAffinity: ClientIP` the client's last endpoint comes first. The nftables proxy has rules for
 * this (../nftables/ruleset/rule-chains.ts).
 */
import { BoundedMap, type Clock, type Random, randomBelow } from "@sagong/base";
import { type Endpoint, endpointKey, type ServiceRule } from "../service-rule.ts";
import type { ChosenEndpoints } from "./front.ts";

/** Maximum number of remembered clients per service port. The oldest ones are dropped first. */
const MAX_CLIENTS = 10_000;

export class EndpointPicker {
  readonly #clock: Clock;
  readonly #random: Random;
  /** The latest connection of each client address. The map is ordered from oldest to newest. */
  readonly #last = new BoundedMap<string, { readonly key: string; readonly atMs: number }>(
    MAX_CLIENTS,
  );

  constructor({ clock, random }: { readonly clock: Clock; readonly random: Random }) {
    this.#clock = clock;
    this.#random = random;
  }

  choose(
    client: string,
    endpoints: readonly Endpoint[],
    { affinitySeconds }: ServiceRule,
  ): ChosenEndpoints {
    const order = [...endpoints];
    for (let i = order.length - 1; i > 0; i--) {
      const j = randomBelow(this.#random, i + 1);
      const [a, b] = [order[i], order[j]];
      if (a && b) [order[i], order[j]] = [b, a];
    }
    if (affinitySeconds === undefined) return { endpoints: order, note: () => this.#last.clear() };
    const note = (endpoint: Endpoint): void => this.#recordAffinity(client, endpoint);
    const last = this.#last.get(client);
    if (last && this.#clock.monotonicMs() - last.atMs <= affinitySeconds * 1_000) {
      const rank = (endpoint: Endpoint): number => Number(endpointKey(endpoint) !== last.key);
      return { endpoints: order.toSorted((a, b) => rank(a) - rank(b)), note };
    }
    // A client may open its first connections concurrently. All of them must go to the same
    // endpoint.
    if (order[0]) note(order[0]);
    return { endpoints: order, note };
  }

  #recordAffinity(client: string, endpoint: Endpoint): void {
    this.#last.set(client, { key: endpointKey(endpoint), atMs: this.#clock.monotonicMs() });
  }
}
