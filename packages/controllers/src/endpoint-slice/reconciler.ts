/** Updates each service's EndpointSlices and the older Endpoints object. */
import {
  ENDPOINT_SLICES,
  ENDPOINTS,
  isApiError,
  keyOf,
  keyText,
  type KubeObject,
  NODES,
  PODS,
  SERVICES,
  type Stored,
} from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { Endpoints, Node, Pod, Service } from "@sagong/api/gen/core-v1";
import type { EndpointSlice } from "@sagong/api/gen/discovery-v1";
import { SERVICE_LABEL } from "@sagong/api/kinds";
import { errorText } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import {
  BY_LABEL,
  BY_NODE,
  type ControllerContext,
  createIfMissing,
  deleteByUid,
  type EventRecorder,
  labelKey,
  MANY_WORKERS,
  QueueController,
  referenceTo,
  SliceControl,
} from "@sagong/client/controller";
import type { ControllerAddOns } from "../add-ons.ts";
import { balanceZones, clientCpuOf, isBalancedByZone } from "./balance-zones.ts";
import { isManaged, OVER_CAPACITY, planEndpoints } from "./legacy-endpoints.ts";
import { MANAGED_BY, planEndpointSlices, zoneOf } from "./plan.ts";
import { BY_SELECTOR, servicesSelecting } from "./selecting-services.ts";

/**
 * Estimated time per endpoint, in microseconds: comparing it with the current state and writing it
 * to both objects.
 */
const US_AN_ENDPOINT = 10;
/**
 * Each write sends all endpoints again, to every proxy and DNS server. A service therefore rests
 * longer when its writes are slow, and the next write carries more changes. Small services hardly rest.
 */
const REST_PER_WRITE_TIME = 4;
const MAX_REST_MS_AN_ENDPOINT = 10;

export class EndpointSliceController extends QueueController {
  readonly name: string = "endpointslice";
  /** Client for Endpoints. Kubernetes has a separate controller for them, with its own identity. */
  readonly #client: ObjectClient;
  readonly #events: EventRecorder;
  readonly #services;
  readonly #pods;
  readonly #nodes;
  readonly #slices;
  readonly #endpoints;
  readonly #control: SliceControl;
  /** Keys of services that were deleted recently. */
  readonly #gone = new Set<string>();

  /** Keys of services whose hints depend on all nodes. */
  readonly #balanced = new Set<string>();
  readonly #isWithheld;

  constructor(shared: ControllerContext, events: EventRecorder, addOns?: ControllerAddOns) {
    const context = shared.as("endpointslice-controller");
    super(context, "endpoint_slice", MANY_WORKERS);
    this.#isWithheld = addOns?.isWithheld;
    this.#client = shared.as("endpoint-controller").client;
    this.#events = events;
    this.#services = context.informer(SERVICES);
    this.#pods = context.informer(PODS);
    this.#nodes = context.informer(NODES);
    this.#slices = context.informer(ENDPOINT_SLICES);
    this.#endpoints = context.informer(ENDPOINTS);
    this.#control = new SliceControl(context, MANAGED_BY);
  }

  start(): void {
    this.#services.onChange((now, before) => {
      if (!now && before) this.#gone.add(keyText(keyOf(before)));
      this.#enqueue(now ?? before);
    });
    this.#slices.onChange((now, before) => {
      const object = now ?? before;
      const name = object?.metadata.labels?.[SERVICE_LABEL];
      if (name) this.queue.add(keyText({ namespace: object.metadata.namespace, name }));
    });
    this.#endpoints.onChange((now, before) => this.#enqueue(now ?? before));
    let hasStarted = false; // All services are queued already, so the existing pods add nothing.
    this.#pods.onChange((now, before) => {
      if (!hasStarted) return;
      for (const pod of [now, before]) if (pod?.status?.podIP) this.#enqueueServicesOf(pod);
    });
    this.#nodes.onChange((now, before, node) => {
      const isMoved = !now || !before || zoneOf(now) !== zoneOf(before);
      if (isMoved && hasStarted) this.#enqueueServicesOn(node);
      if (!isMoved && clientCpuOf(now) === clientCpuOf(before)) return;
      for (const key of this.#balanced) this.queue.add(key);
    });
    hasStarted = true;
  }

  /** Enqueues a service. `object` is either the service or another object with the same name. */
  #enqueue(object: KubeObject | undefined): void {
    if (object) this.queue.add(keyText(keyOf(object)));
  }

  #enqueueServicesOf({ metadata }: Pod): void {
    const index = this.#services.index(BY_SELECTOR);
    for (const service of servicesSelecting(index, { metadata })) this.#enqueue(service);
  }

  #enqueueServicesOn(node: Stored<Node>): void {
    const pods = this.#pods.index(BY_NODE).get(node.metadata.name);
    for (const pod of pods) this.#enqueueServicesOf(pod);
  }

  protected async reconcile(key: string): Promise<void> {
    const service = this.#services.get(key);
    if (service && isBalancedByZone(service)) this.#balanced.add(key);
    else this.#balanced.delete(key);
    // The garbage collector deletes the slices, which have an owner. Endpoints have no owner and
    // are deleted here.
    if (!service) return this.#dropEndpoints(key);
    this.#gone.delete(key);
    const { namespace } = service.metadata;
    // One label reduces the number of pods. The plan checks the remaining labels.
    const [label] = Object.entries(service.spec?.selector ?? {});
    const pods = label ? this.#pods.index(BY_LABEL).get(labelKey(namespace, label)) : [];
    this.queue.throttle(key, pods.length, US_AN_ENDPOINT);
    const nodeOf = (name: string): Node | undefined => this.#nodes.get(name);
    const present = this.#control.of(keyOf(service));
    const planned = planEndpointSlices(service, {
      pods,
      nodeOf,
      present,
      isWithheld: this.#isWithheld,
    });
    if (!planned) return;
    const wanted = this.#balanced.has(key) ? this.#balance(service, planned) : planned;
    const { clock } = this.context;
    const beganMs = clock.monotonicMs();
    try {
      await this.#control.sync(keyOf(service), wanted);
      await this.#syncEndpoints(service, wanted);
    } catch (error) {
      if (!isApiError(error, "Conflict")) this.#recordFailure(service, error);
      throw error;
    }
    const restMs = (clock.monotonicMs() - beganMs) * REST_PER_WRITE_TIME;
    this.queue.pause(key, Math.min(restMs, pods.length * MAX_REST_MS_AN_ENDPOINT));
  }

  #balance(service: Service, planned: readonly EndpointSlice[]): readonly EndpointSlice[] {
    const { slices, faults } = balanceZones(planned, this.#nodes.list());
    const about = referenceTo(SERVICES, service);
    for (const message of faults)
      this.#events.record({
        about,
        type: "Warning",
        reason: "TopologyAwareHintsDisabled",
        message,
      });
    return slices;
  }

  /**
   * Reports a failed write as an event. A server may reject the content of a slice; Kubernetes, for
   * example, accepts no loopback addresses.
   */
  #recordFailure(service: Service, error: unknown): void {
    const { name, namespace } = service.metadata;
    this.#events.record({
      about: referenceTo(SERVICES, service),
      type: "Warning",
      reason: "FailedToUpdateEndpointSlices",
      message: `Error updating Endpoint Slices for Service ${namespace}/${name}: ${errorText(error)}`,
    });
  }

  async #syncEndpoints(service: Service, slices: readonly EndpointSlice[]): Promise<void> {
    const client = this.#client;
    const wanted = planEndpoints(service, slices);
    const old = this.#endpoints.get(keyText(keyOf(service)));
    if (!old) return createIfMissing(client, ENDPOINTS, wanted);
    if (equalTrees(comparedFields(old), comparedFields(wanted))) return;
    const { [OVER_CAPACITY]: _capacity, ...others } = old.metadata.annotations ?? {};
    const annotations = { ...others, ...wanted.metadata.annotations };
    const metadata = { ...old.metadata, labels: wanted.metadata.labels, annotations };
    await client.update(ENDPOINTS, { ...wanted, metadata });
  }

  /** Deletes the Endpoints of a deleted service, even if somebody else has written them. */
  async #dropEndpoints(key: string): Promise<void> {
    const old = this.#endpoints.get(key);
    if (old && (this.#gone.has(key) || isManaged(old)))
      await deleteByUid(this.#client, ENDPOINTS, old);
    this.#gone.delete(key);
  }
}

function comparedFields({ metadata: { labels, annotations }, subsets }: Endpoints): unknown {
  return [subsets, labels, annotations?.[OVER_CAPACITY]];
}
