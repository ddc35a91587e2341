/**
 * Publishes a component as a Service without a selector, and an EndpointSlice with the component's
 * address. Both are created again if they are deleted. User changes to the service are kept, except
 * for its ports. If a user adds a selector, the service belongs to that user, and the component's
 * slice is removed.
 */
import {
  ENDPOINT_SLICES,
  ifFound,
  isApiError,
  keyOf,
  keyText,
  NODES,
  SERVICES,
  type Stored,
} from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { Node, Service, ServicePort, ServiceSpec } from "@sagong/api/gen/core-v1";
import type { EndpointSlice } from "@sagong/api/gen/discovery-v1";
import { MANAGED_BY_LABEL, SERVICE_LABEL } from "@sagong/api/kinds";
import { isReady } from "@sagong/api/types";
import { errorText, sleep } from "@sagong/base";
import type { Informer } from "../informer/informer.ts";
import type { Controller, ControllerContext } from "./controller-context.ts";
import { createIfMissing } from "./create-and-delete.ts";
import { SliceControl } from "./endpoint-slice-control.ts";
import { controllerRef } from "./owner-reference.ts";
import type { WorkQueue } from "./work-queue.ts";

export interface PublishedServiceOptions {
  readonly namespace: string;
  readonly name: string;
  readonly labels?: Readonly<Record<string, string>>;
  /** Further fields for the creation of the service, for example `type` and `clusterIP`. */
  readonly spec?: Omit<ServiceSpec, "ports" | "selector">;
  readonly ports: readonly PublishedPort[];
  /**
   * The component's node, if the same component also runs on other nodes. The service then has an
   * endpoint for every ready node. Default: this component is the only endpoint.
   */
  readonly nodeName?: string | undefined;
}

export interface PublishedPort extends Pick<ServicePort, "name" | "appProtocol"> {
  readonly name: string;
  /** Protocol of the port. Default: TCP. */
  readonly protocol?: "TCP" | "UDP";
  /** Port number of the service. */
  readonly port: number;
}

/** Address and ports on which the component listens. */
export interface PublishedAddress {
  /** An IP address that others can reach, so not 0.0.0.0. */
  readonly address: string;
  /** Port numbers by port name. The service has no endpoint for missing names. */
  readonly ports: Readonly<Record<string, number>>;
}

/**
 * Delay before reacting to changed slices. Keeps two components that publish the same service from
 * overwriting each other constantly.
 */
const OTHERS_MS = 5_000;
/**
 * A withdrawal ends after this time without a new connection. A component must be able to stop even
 * if no API server answers.
 */
const QUIET_MS = 2_000;
/** Maximum duration of a withdrawal. DNS and ingress together have 15 s to stop. */
const WITHDRAW_MS = 7_000;
const WITHDRAW_RETRY_MS = 200;
/** Minimum time for the service proxies on all nodes to notice a withdrawn endpoint. */
const PROXIES_MS = 1_000;
const WITHDRAWN = { ready: false, serving: true, terminating: true } as const;
const MANAGED_BY = "component.sagong.dev";

export class PublishedService implements Controller {
  readonly name: string;
  readonly #options: PublishedServiceOptions;
  readonly #context: ControllerContext;
  readonly #services;
  readonly #slices;
  readonly #nodes: Informer<Node> | undefined;
  readonly #control: SliceControl;
  readonly #queue: WorkQueue;
  readonly #key: string;
  #place: PublishedAddress | undefined;
  #hasStarted = false;
  #wasUsed = false;
  /**
   * Resolves when the service is published for the first time, or when the first attempt has
   * failed.
   */
  readonly tried: Promise<void>;
  readonly #tried = Promise.withResolvers<void>();

  constructor(context: ControllerContext, options: PublishedServiceOptions) {
    this.name = options.name;
    this.#options = options;
    this.#context = context;
    this.#key = keyText(options);
    this.#services = context.informer(SERVICES);
    this.#slices = context.informer(ENDPOINT_SLICES, { namespace: options.namespace });
    this.#nodes = options.nodeName === undefined ? undefined : context.informer(NODES);
    this.#control = new SliceControl(context, MANAGED_BY, options.namespace);
    this.#queue = context.workQueue("published_service", () => this.#reconcile());
    this.tried = this.#tried.promise;
  }

  /** The current service. Undefined before it is created. */
  get service(): Stored<Service> | undefined {
    return this.#services.get(this.#key);
  }

  /** The addresses at which this component serves on other ready nodes. */
  get otherAddresses(): readonly string[] {
    if (this.#place === undefined || this.service === undefined) return [];
    return this.#otherNodesSlices(sliceOf(this.service, this.#options, this.#place))
      .flatMap(({ endpoints }) => endpoints ?? [])
      .flatMap(({ addresses, conditions }) => (conditions?.ready ? addresses : []));
  }

  /** Starts the controller. Nothing is published before `setAddress` has been called. */
  start(): void {
    this.#hasStarted = true;
    this.#services.onChange((now, before) => {
      const object = now ?? before;
      if (object && keyText(keyOf(object)) === this.#key) this.#queue.add(this.#key);
    });
    this.#slices.onChange((now, before) => {
      const { namespace, labels } = (now ?? before)?.metadata ?? {};
      if (`${namespace}/${labels?.[SERVICE_LABEL]}` !== this.#key) return;
      this.#queue.addAfter(this.#key, OTHERS_MS);
    });
    this.#nodes?.onChange((now, before) => {
      if (isReady(now) !== isReady(before)) this.#queue.add(this.#key);
    });
    this.#queue.add(this.#key);
  }

  /** Sets the address and ports. Can be called again if they change. */
  setAddress(place: PublishedAddress): void {
    this.#place = place;
    if (this.#hasStarted) this.#queue.add(this.#key);
  }

  /** Call it for each new connection or query that may have come through the service. */
  recordUse(): void {
    this.#wasUsed = true;
  }

  /**
   * Removes this component's endpoint, so that new connections go to other nodes, and stops this
   * controller. Call it while the component still accepts connections. If the endpoint is the only
   * one, it stays. Waits until no more connections arrive, because the API server and the service
   * proxies may be slow.
   */
  async withdraw(): Promise<void> {
    if (!this.#hasStarted || this.#place === undefined || this.service === undefined) return;
    const own = sliceOf(this.service, this.#options, this.#place);
    if (this.#otherNodesSlices(own).length === 0) return;
    void this.close(); // Prevents further writes. The owner awaits `close`.
    const endMs = this.#context.clock.monotonicMs() + WITHDRAW_MS;
    const writing = new AbortController();
    const written = this.#writeWithdrawal(own, writing.signal);
    await Promise.race([written, this.#waitUntilUnused(QUIET_MS, endMs, writing.signal)]);
    writing.abort(new Error("no answer in time"));
    if (await written) await this.#waitUntilUnused(PROXIES_MS, endMs);
  }

  close(): Promise<void> {
    return this.#queue.close();
  }

  /** Retries until `signal` is aborted. Returns whether the write has succeeded. */
  async #writeWithdrawal(own: EndpointSlice, signal: AbortSignal): Promise<boolean> {
    const { client, clock, logger } = this.#context;
    const endpoints = own.endpoints?.map((endpoint) => ({ ...endpoint, conditions: WITHDRAWN }));
    const options = { type: "merge", signal } as const;
    let why = "";
    while (!signal.aborted) {
      try {
        await ifFound(client.patch(ENDPOINT_SLICES, keyOf(own), { endpoints }, options));
        return true;
      } catch (error) {
        why = errorText(error);
      }
      await sleep(clock, WITHDRAW_RETRY_MS, signal);
    }
    const fields = { service: this.#key, error: why };
    logger.warn("cannot withdraw the endpoint: some connections may fail", fields);
    return false;
  }

  /** Waits for `firstMs`, and then as long as connections arrive, but not beyond `endMs`. */
  async #waitUntilUnused(firstMs: number, endMs: number, signal?: AbortSignal): Promise<void> {
    const { clock } = this.#context;
    for (let ms = firstMs; clock.monotonicMs() < endMs; ms = QUIET_MS) {
      this.#wasUsed = false;
      await sleep(clock, Math.min(ms, endMs - clock.monotonicMs()), signal);
      if (!this.#wasUsed || signal?.aborted) return;
    }
  }

  async #reconcile(): Promise<void> {
    if (this.#place === undefined) return;
    let isMade = true;
    try {
      isMade = await this.#publish(this.#place);
    } finally {
      if (isMade) this.#tried.resolve();
    }
  }

  /**
   * Publishes the service and its slice. Returns false if the work must continue later, once the
   * informer has reported the service.
   */
  async #publish(place: PublishedAddress): Promise<boolean> {
    const { client, logger } = this.#context;
    const known = this.service;
    if (known === undefined) {
      try {
        await createIfMissing(client, SERVICES, serviceOf(this.#options));
      } catch (error) {
        if (isApiError(error, "Invalid", "Forbidden")) {
          logger.warn("service was refused", { service: this.#key, error: errorText(error) });
        }
        throw error;
      }
      return false;
    }
    if (known.spec?.selector) {
      // A user has added a selector. Only the selected pods may get the service's connections.
      await this.#control.sync(this.#options, []);
      return true;
    }
    const ports = portsOf(this.#options);
    if (!equalTrees(known.spec?.ports?.map(withoutServerFields), ports)) {
      await client.patch(SERVICES, this.#options, { spec: { ports } }, { type: "merge" });
    }
    const own = sliceOf(known, this.#options, place);
    await this.#control.sync(this.#options, [own, ...this.#otherNodesSlices(own)]);
    return true;
  }

  /**
   * Slices of the same component on other ready nodes. All other slices are deleted, because nobody
   * else would remove the slice of a missing node.
   */
  #otherNodesSlices({ metadata: { name } }: EndpointSlice): readonly EndpointSlice[] {
    const nodes = this.#nodes;
    if (!nodes) return [];
    return this.#control.of(this.#options).filter(({ metadata, endpoints }) => {
      const nodeName = endpoints?.[0]?.nodeName;
      return metadata.name !== name && nodeName !== undefined && isReady(nodes.get(nodeName));
    });
  }
}

function serviceOf({ namespace, name, labels, spec, ports }: PublishedServiceOptions): Service {
  return { metadata: { namespace, name, labels }, spec: { ...spec, ports: portsOf({ ports }) } };
}

function portsOf({ ports }: Pick<PublishedServiceOptions, "ports">): readonly ServicePort[] {
  return ports.map((port) => withoutServerFields({ protocol: "TCP", ...port }));
}

/**
 * The port without the fields that the server adds: nodePort and targetPort. targetPort has no
 * meaning without pods.
 */
function withoutServerFields({ name, protocol, port, appProtocol }: ServicePort): ServicePort {
  return { name, protocol, port, ...(appProtocol === undefined ? {} : { appProtocol }) };
}

function sliceOf(
  service: Stored<Service>,
  { namespace, name, ports, nodeName }: PublishedServiceOptions,
  place: PublishedAddress,
): EndpointSlice {
  const addressType = place.address.includes(":") ? "IPv6" : "IPv4";
  return {
    metadata: {
      namespace,
      // The address type is part of the name, because it can never change for a slice.
      name: [name, addressType.toLowerCase(), ...(nodeName === undefined ? [] : [nodeName])].join(
        "-",
      ),
      labels: { [SERVICE_LABEL]: name, [MANAGED_BY_LABEL]: MANAGED_BY },
      ownerReferences: [controllerRef(service, { apiVersion: "v1", kind: "Service" })],
    },
    addressType,
    endpoints: [
      {
        addresses: [place.address],
        conditions: { ready: true },
        ...(nodeName === undefined ? {} : { nodeName }),
        ...(nodeName !== undefined && service.spec?.trafficDistribution === "PreferSameNode"
          ? { hints: { forNodes: [{ name: nodeName }] } }
          : {}),
      },
    ],
    ports: ports.flatMap(({ name: port, protocol = "TCP" }) => {
      const listening = place.ports[port];
      return listening === undefined ? [] : [{ name: port, port: listening, protocol }];
    }),
  };
}
