/**
 * Tracks traffic to the Services of workloads that may scale to zero. Marks these Services, so that
 * the proxies hold their connections and report traffic as Events.
 */
import {
  EVENTS,
  ifUnchanged,
  keyOf,
  keyText,
  type KubeObject,
  NETWORK_POLICIES,
  SERVICES,
  type Stored,
} from "@sagong/api";
import { ON_DEMAND, SERVICE_IN_USE } from "@sagong/api/extensions";
import type { HorizontalPodAutoscaler } from "@sagong/api/gen/autoscaling-v2";
import type { Event, Service } from "@sagong/api/gen/core-v1";
import { matchesLabels } from "@sagong/api/selectors";
import { BY_NAMESPACE, type ControllerContext } from "@sagong/client/controller";
import type { Informer } from "@sagong/client/informer";
import type { ServiceTraffic } from "./idle-plan.ts";

export class OnDemandServices {
  readonly #context: ControllerContext;
  readonly #services: Informer<Service>;
  /** Time of the last traffic by Service key. */
  readonly #lastUseMs = new Map<string, number>();
  readonly #onUse: (autoscaler: string) => void;
  #events: Informer<Event> | undefined;

  /** `onUse`: called with the key of the autoscaler when one of its Services is used. */
  constructor(context: ControllerContext, onUse: (autoscaler: string) => void) {
    this.#context = context;
    this.#services = context.informer(SERVICES);
    this.#onUse = onUse;
  }

  /**
   * Calls `onMark` with the autoscaler of each marked Service. That autoscaler may no longer exist.
   */
  start(onMark: (autoscaler: string) => void): void {
    this.#services.onChange((now, before) => {
      const owner = now && autoscalerOf(now);
      if (owner !== undefined) onMark(owner);
      if (!now && before) this.#lastUseMs.delete(keyText(keyOf(before)));
    });
  }

  /**
   * Marks the Services that select pods with these labels, and reports when the Services were last
   * used.
   */
  async trackTraffic(
    autoscaler: HorizontalPodAutoscaler,
    labels: Readonly<Record<string, string>>,
  ): Promise<ServiceTraffic> {
    const policies = this.#context.informer(NETWORK_POLICIES);
    await this.#context.waitForLists([this.#followEvents(), policies]);
    const { namespace = "" } = autoscaler.metadata;
    const services = this.#services
      .index(BY_NAMESPACE)
      .get(namespace)
      .filter(({ spec }) => selects(spec?.selector, labels));
    const policy = policies
      .index(BY_NAMESPACE)
      .get(namespace)
      .find(({ spec }) => matchesLabels(spec?.podSelector, labels));
    const obstacle = findOnDemandBlocker(services, policy);
    await this.#mark(keyText(keyOf(autoscaler)), obstacle === undefined ? services : []);
    const times = services.flatMap((one) => this.#lastUseMs.get(keyText(keyOf(one))) ?? []);
    return { obstacle, lastUseMs: times.length > 0 ? Math.max(...times) : undefined };
  }

  /** Removes an autoscaler's marks once it no longer scales its workload to zero. */
  async release(autoscaler: string): Promise<void> {
    await this.#mark(autoscaler, []);
  }

  #followEvents(): Informer<Event> {
    if (this.#events) return this.#events;
    const { clock } = this.#context;
    const events = this.#context.informer(EVENTS, { fieldSelector: `reason=${SERVICE_IN_USE}` });
    this.#events = events;
    events.onChange((now, before) => {
      if (!now) return;
      const { namespace, name = "" } = now.involvedObject;
      const key = keyText({ namespace, name });
      // A node's clock may be wrong. Use the Event's own time only when it is seen for the first
      // time.
      const writtenMs = before ? clock.wallMs() : Date.parse(now.lastTimestamp ?? "");
      const atMs = Math.min(writtenMs || 0, clock.wallMs());
      this.#lastUseMs.set(key, Math.max(atMs, this.#lastUseMs.get(key) ?? 0));
      const service = this.#services.get(key);
      const owner = service && autoscalerOf(service);
      if (owner !== undefined) this.#onUse(owner);
    });
    return events;
  }

  /**
   * Marks exactly these Services with the autoscaler's name. `autoscaler` is the autoscaler's key.
   */
  async #mark(autoscaler: string, wanted: readonly Stored<Service>[]): Promise<void> {
    const [namespace = "", name = ""] = autoscaler.split("/");
    const own = this.#services
      .index(BY_NAMESPACE)
      .get(namespace)
      .filter((one) => autoscalerOf(one) === autoscaler);
    await Promise.all([
      ...wanted.filter((one) => !own.includes(one)).map((one) => this.#annotate(one, name)),
      ...own.filter((one) => !wanted.includes(one)).map((one) => this.#annotate(one, null)),
    ]);
  }

  /** Sets the mark. Removes it if `name` is null, as in any merge patch. */
  async #annotate(service: Service, name: string | null): Promise<void> {
    const { uid } = service.metadata;
    const patch = { metadata: { uid, annotations: { [ON_DEMAND]: name } } };
    // The Service may be gone or replaced. The informer reports the change.
    await ifUnchanged(
      this.#context.client.patch(SERVICES, keyOf(service), patch, { type: "merge" }),
    );
  }
}

function autoscalerOf({ metadata }: KubeObject): string | undefined {
  const name = metadata.annotations?.[ON_DEMAND];
  return name === undefined ? undefined : keyText({ namespace: metadata.namespace, name });
}

function selects(
  selector: Readonly<Record<string, string>> | undefined,
  labels: Readonly<Record<string, string>>,
): boolean {
  const wanted = Object.entries(selector ?? {});
  return wanted.length > 0 && wanted.every(([name, value]) => labels[name] === value);
}

/** Explains why some traffic to the pods would go unnoticed or would bypass a network policy. */
function findOnDemandBlocker(
  services: readonly Service[],
  policy: KubeObject | undefined,
): string | undefined {
  if (services.length === 0) return "no Service selects its pods, so nothing could start one";
  const unseen = services.find(
    ({ spec }) =>
      (spec?.clusterIP ?? "None") === "None" ||
      spec?.ports?.some(({ protocol = "TCP" }) => protocol !== "TCP"),
  );
  if (unseen)
    return `the traffic to Service ${unseen.metadata.name} cannot be observed: expected a cluster IP and only TCP ports`;
  // Held connections come from the node, which policies do not restrict.
  if (policy)
    return `NetworkPolicy ${policy.metadata.name} selects its pods, and cannot check held connections`;
  return undefined;
}
