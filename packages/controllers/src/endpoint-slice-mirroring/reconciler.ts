/** Copies user-written Endpoints of services without a selector into EndpointSlices. */
import { ENDPOINT_SLICES, ENDPOINTS, keyOf, keyText, type KubeObject, SERVICES } from "@sagong/api";
import { MANAGED_BY_LABEL, SERVICE_LABEL } from "@sagong/api/kinds";
import {
  type ControllerContext,
  type EventRecorder,
  QueueController,
  referenceTo,
  SliceControl,
} from "@sagong/client/controller";
import { MAX_PER_SUBSET, MIRRORED_BY, planMirror } from "./plan.ts";

export class EndpointSliceMirroringController extends QueueController {
  readonly name: string = "endpointslicemirroring";
  readonly #events: EventRecorder;
  readonly #endpoints;
  readonly #services;
  readonly #slices;
  readonly #control: SliceControl;

  constructor(shared: ControllerContext, events: EventRecorder) {
    const context = shared.as("endpointslicemirroring-controller");
    super(context, "endpoint_slice_mirroring");
    this.#events = events;
    this.#endpoints = context.informer(ENDPOINTS);
    this.#services = context.informer(SERVICES);
    this.#slices = context.informer(ENDPOINT_SLICES);
    this.#control = new SliceControl(context, MIRRORED_BY);
  }

  start(): void {
    const enqueue = (now: KubeObject | undefined, before: KubeObject | undefined): void => {
      const object = now ?? before;
      if (object) this.queue.add(keyText(keyOf(object)));
    };
    this.#endpoints.onChange(enqueue);
    this.#services.onChange((now, before) => {
      const [selector, former] = [now?.spec?.selector, before?.spec?.selector];
      if (selector === undefined || former === undefined) enqueue(now, before);
    });
    this.#slices.onChange((now, before) => {
      const { labels, namespace } = (now ?? before)?.metadata ?? {};
      const name = labels?.[SERVICE_LABEL];
      if (name && labels?.[MANAGED_BY_LABEL] === MIRRORED_BY)
        this.queue.add(keyText({ namespace, name }));
    });
  }

  protected async reconcile(key: string): Promise<void> {
    const endpoints = this.#endpoints.get(key);
    const { slices, skipped } = planMirror(endpoints, this.#services.get(key));
    const [namespace = "", name = ""] = key.split("/");
    if (endpoints && skipped > 0) {
      this.#events.record({
        about: referenceTo(ENDPOINTS, endpoints),
        type: "Warning",
        reason: "TooManyAddressesToMirror",
        message: `A max of ${MAX_PER_SUBSET} addresses can be mirrored to EndpointSlices per Endpoints subset. ${skipped} addresses were skipped`,
      });
    }
    await this.#control.sync({ namespace, name }, slices);
  }
}
