/**
 * Gives each service of type LoadBalancer an address from a local pool, instead of a cloud's load
 * balancer. The service proxy answers at this address. The events are those of Kubernetes' service
 * controller (k8s.io/cloud-provider controllers/service). Services with a `loadBalancerClass`, and
 * services that already have an address from elsewhere, are left to other controllers.
 *
 * The address is only stored in the service's status. It therefore survives restarts, and is free
 * again when the service is deleted.
 */
import { isApiError, keyOf, keyText, SERVICES, type Stored } from "@sagong/api";
import type { Service } from "@sagong/api/gen/core-v1";
import type { IpFamily } from "@sagong/api/meta";
import {
  type ControllerContext,
  type EventRecorder,
  QueueController,
  writeStatus,
} from "@sagong/client/controller";
import { AddressPool } from "./address-pool.ts";

/** Time until the next attempt if no address was available. */
const RETRY_MS = 10_000;

export class LoadBalancerController extends QueueController {
  readonly name: string = "service-lb-controller";
  readonly #events: EventRecorder;
  readonly #pool: AddressPool;
  readonly #services;
  /** Addresses that were assigned, but are not visible in the informer yet, by service key. */
  readonly #promised = new Map<string, readonly string[]>();

  /** Throws `RangeError` if the pool is invalid. */
  constructor(shared: ControllerContext, events: EventRecorder, pool: readonly string[]) {
    const context = shared.as("service-controller");
    // One worker only, so that two services never get the same free address.
    super(context, "service", 1);
    this.#events = events;
    this.#pool = new AddressPool(pool);
    this.#services = context.informer(SERVICES);
  }

  start(): void {
    this.#services.onChange((now, before) => {
      const service = now ?? before;
      if (!service) return;
      const key = keyText(keyOf(service));
      const had =
        before !== undefined &&
        isManagedService(before) &&
        addressesOf(before).some(this.#isOfPool);
      if (had && !(now && isManagedService(now))) this.#recordDeletion(service);
      if (now && isManagedService(now)) this.queue.add(key);
      else this.#promised.delete(key);
    });
  }

  readonly #isOfPool = (ip: string): boolean => this.#pool.has(ip);

  protected async reconcile(key: string): Promise<void> {
    const service = this.#services.get(key);
    if (!service || !isManagedService(service) || service.metadata.deletionTimestamp !== undefined)
      return;
    if (addressesOf(service).length > 0) {
      this.#promised.delete(key);
      return;
    }
    const isNew = !this.#promised.has(key);
    if (isNew) this.#recordEvent(service, "EnsuringLoadBalancer", "Ensuring load balancer");
    const found = this.#promised.get(key) ?? this.#chooseAddresses(service);
    if (typeof found === "string") {
      const message = `Error syncing load balancer: failed to ensure load balancer: ${found}`;
      this.#recordEvent(service, "SyncLoadBalancerFailed", message);
      return this.queue.addAfter(key, RETRY_MS);
    }
    this.#promised.set(key, found);
    const ingress = found.map((ip) => ({ ip, ipMode: "VIP" }));
    const wanted = { ...service.status, loadBalancer: { ingress } };
    try {
      await writeStatus(this.context.client, SERVICES, { object: service, wanted });
      this.#recordEvent(service, "EnsuredLoadBalancer", "Ensured load balancer");
    } catch (error) {
      // The service is gone, was replaced, or has another type now. The informer reports each of
      // these changes.
      if (!isApiError(error, "NotFound", "Conflict", "Invalid")) throw error;
    }
  }

  /** The addresses for a service, or the reason why none is available. */
  #chooseAddresses({ spec = {} }: Service): readonly string[] | string {
    const taken = new Set([
      ...this.#services.list().flatMap(addressesOf),
      ...[...this.#promised.values()].flat(),
    ]);
    const { loadBalancerIP: wanted, ipFamilies = ["IPv4"] } = spec;
    if (wanted) {
      if (!this.#pool.has(wanted))
        return `${wanted} is not in the address range for load balancers`;
      return taken.has(wanted) ? `${wanted} belongs to another service` : [wanted];
    }
    const addresses = ipFamilies.flatMap(
      (family) => this.#pool.findFreeAddress(family as IpFamily, (ip) => taken.has(ip)) ?? [], // There are no other families.
    );
    return addresses.length > 0 ? addresses : `no address for ${ipFamilies.join(", ")} is free`;
  }

  #recordDeletion(service: Stored<Service>): void {
    this.#recordEvent(service, "DeletingLoadBalancer", "Deleting load balancer");
    this.#recordEvent(service, "DeletedLoadBalancer", "Deleted load balancer");
  }

  #recordEvent({ metadata }: Stored<Service>, reason: string, message: string): void {
    const { namespace = "", name, uid, resourceVersion } = metadata;
    const about = { apiVersion: "v1", kind: "Service", namespace, name, uid, resourceVersion };
    const type = reason === "SyncLoadBalancerFailed" ? "Warning" : "Normal";
    this.#events.record({ about, type, reason, message });
  }
}

function isManagedService({ spec = {} }: Service): boolean {
  return spec.type === "LoadBalancer" && spec.loadBalancerClass === undefined;
}

function addressesOf({ status }: Service): readonly string[] {
  const ingress = status?.loadBalancer?.ingress ?? [];
  return ingress.flatMap(({ ip = "", hostname = "" }) => [ip, hostname].filter(Boolean));
}
