/**
 * Counts the requests and watch events of the object service, by component.
 *
 * Invariant: labels contain only served resources and fixed words, never text from a client.
 */
import { isApiError, type Resource, type ResourceCatalogue, type User } from "@sagong/api";
import type { Counter, MetricsRegistry } from "@sagong/base";
import {
  type AnyOptions,
  ClientWrapper,
  type Forward,
  type ObjectClient,
  type ObjectRequest,
} from "@sagong/client";

const REQUESTS = {
  name: "sagong_component_requests_total",
  help: "Requests of Sagong's components to the object service, without watches.",
};
const EVENTS = {
  name: "sagong_component_watch_events_total",
  help: "Watch events that the object service has sent to Sagong's components.",
};
const CLIENTS: ReadonlyMap<string, string> = new Map(
  ["controller-manager", "scheduler", "dns", "ingress", "proxy"].map((name) => [
    `system:kube-${name}`,
    name,
  ]),
);

type Count = (request: ObjectRequest, code: number) => void;

export class ComponentMetrics {
  readonly #registry: MetricsRegistry;
  readonly #catalogue: ResourceCatalogue;
  readonly #requests = new Map<string, Counter>();

  constructor(registry: MetricsRegistry, catalogue: ResourceCatalogue) {
    this.#registry = registry;
    this.#catalogue = catalogue;
  }

  /** Returns a client that counts its requests for the component `sender`. */
  counted(client: ObjectClient, sender: User): ObjectClient {
    return new CountedClient(client, (request, code) => this.#count(sender, request, code));
  }

  eventCounter(sender: User, watched: Resource): Counter {
    const { group = "", resource = "" } = this.#catalogue.find(watched) ?? {};
    return this.#registry.counter(EVENTS, { client: clientOf(sender), group, resource });
  }

  #count(sender: User, request: ObjectRequest, code: number): void {
    const { verb } = request;
    const client = clientOf(sender);
    const {
      group = "",
      resource = "",
      subresources,
    } = this.#catalogue.find(request.resource) ?? {};
    const subresource = subresources?.find(({ name }) => name === request.subresource)?.name ?? "";
    // Every request is counted, so the labels are created only once per combination.
    const key = `${client} ${verb} ${group} ${resource} ${subresource} ${code}`;
    let counter = this.#requests.get(key);
    if (!counter) {
      const labels = { client, verb, group, resource, subresource, code: String(code) };
      counter = this.#registry.counter(REQUESTS, labels);
      this.#requests.set(key, counter);
    }
    counter.increment();
  }
}

function clientOf({ name }: User): string {
  return CLIENTS.get(name) ?? (name.startsWith("system:node:") ? "node" : "other");
}

class CountedClient extends ClientWrapper {
  readonly #count: Count;

  constructor(client: ObjectClient, count: Count) {
    super(client);
    this.#count = count;
  }

  protected override async intercept<T, O extends AnyOptions>(
    request: ObjectRequest,
    options: O,
    forward: Forward<T, O>,
  ): Promise<T> {
    try {
      const result = await forward(this.client, options);
      this.#count(request, request.verb === "create" ? 201 : 200);
      return result;
    } catch (error) {
      this.#count(request, isApiError(error) ? error.code : 500);
      throw error;
    }
  }
}
