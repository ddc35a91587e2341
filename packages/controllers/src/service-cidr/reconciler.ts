/**
 * Marks added ServiceCIDRs as ready, and delays their deletion while services have addresses in
 * them. The API server manages the ServiceCIDR of its own range.
 */
import { ifUnchanged, keyOf, SERVICES, type Stored } from "@sagong/api";
import type { ServiceCIDR } from "@sagong/api/gen/networking-v1";
import { DEFAULT_SERVICE_CIDR, SERVICE_CIDRS } from "@sagong/api/kinds";
import { type ControllerContext, QueueController, writeStatus } from "@sagong/client/controller";
import { planServiceCidr, type ReadyCondition, type ServiceCidrStep } from "./plan.ts";

export class ServiceCidrController extends QueueController {
  readonly name: string = "service-cidr-controller";
  readonly #cidrs;
  readonly #services;

  constructor(shared: ControllerContext) {
    const context = shared.as("service-cidrs-controller");
    super(context, "service_cidr");
    this.#cidrs = context.informer(SERVICE_CIDRS);
    this.#services = context.informer(SERVICES);
  }

  start(): void {
    this.#cidrs.onChange((now) => {
      if (now) this.queue.add(now.metadata.name);
      this.#enqueueTerminating();
    });
    this.#services.onChange(() => this.#enqueueTerminating());
  }

  #enqueueTerminating(): void {
    for (const { metadata } of this.#cidrs.list())
      if (metadata.deletionTimestamp !== undefined) this.queue.add(metadata.name);
  }

  protected async reconcile(name: string): Promise<void> {
    const cidr = this.#cidrs.get(name);
    if (!cidr || name === DEFAULT_SERVICE_CIDR) return;
    const step = planServiceCidr(cidr, {
      all: this.#cidrs.list(),
      services: this.#services.list(),
      nowMs: this.context.clock.wallMs(),
    });
    // After a conflict, the informer reports the newer version.
    await ifUnchanged(this.#perform(cidr, step));
  }

  async #perform(cidr: Stored<ServiceCIDR>, step: ServiceCidrStep): Promise<void> {
    switch (step.type) {
      case "setFinalizers": {
        const { resourceVersion } = cidr.metadata;
        const patch = { metadata: { resourceVersion, finalizers: step.finalizers } };
        await this.context.client.patch(SERVICE_CIDRS, keyOf(cidr), patch, { type: "merge" });
        return;
      }
      case "setReady":
        return this.#setReady(cidr, step.condition);
      case "wait":
        return this.queue.addAfter(cidr.metadata.name, step.waitMs);
      case "done":
        return;
    }
  }

  async #setReady(object: Stored<ServiceCIDR>, condition: ReadyCondition): Promise<void> {
    const before = object.status?.conditions ?? [];
    const old = before.find(({ type }) => type === "Ready");
    if (old?.status === condition.status && old.message === condition.message) return;
    const lastTransitionTime =
      old?.status === condition.status ? old.lastTransitionTime : this.context.nowText();
    const ready = { type: "Ready", ...condition, lastTransitionTime };
    const conditions = [...before.filter((one) => one !== old), ready];
    await writeStatus(this.context.client, SERVICE_CIDRS, {
      object,
      wanted: { conditions },
      onlyThisVersion: true,
    });
  }
}
