/**
 * Writes the addresses to the status of ingresses, warns about annotations of other controllers,
 * and maintains our IngressClass.
 */
import { INGRESS_CLASSES, INGRESSES, isApiError, keyOf, keyText, SERVICES } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { Ingress, IngressLoadBalancerIngress } from "@sagong/api/gen/networking-v1";
import {
  type AnnotationFault,
  CONTROLLER_NAME,
  DEFAULT_CLASS_ANNOTATION,
  defaultIngressClassOf,
  isCanary,
  isOurIngress,
  pairCanary,
} from "@sagong/api/kinds";
import { ipFamilyOf } from "@sagong/api/meta";
import {
  type ControllerContext,
  createIfMissing,
  EventRecorder,
  type PublishedService,
  QueueController,
  referenceTo,
  writeStatus,
} from "@sagong/client/controller";
import type { IngressAnnotations } from "./ingress-annotations.ts";

export const CLASS_NAME = "sagong";
/** Key for the IngressClass in the queue. No ingress can have this key. */
const CLASS_KEY = "class";

/**
 * Returns the load balancer's addresses, or this machine's loopback address if there is no load
 * balancer.
 */
export function publicAddresses({ service }: PublishedService): readonly string[] {
  const given = service?.status?.loadBalancer?.ingress ?? [];
  const addresses = given.flatMap(({ ip, hostname }) => ip ?? hostname ?? []);
  return addresses.length > 0 ? addresses : ["127.0.0.1"];
}

export class IngressStatus extends QueueController {
  readonly name: string = "ingress-status";
  readonly #service: PublishedService;
  readonly #annotations: IngressAnnotations;
  readonly #ingresses;
  readonly #classes;
  readonly #events: EventRecorder;
  /** The latest warnings, keyed by the ingress's key. */
  readonly #warned = new Map<string, string>();
  /** Keys of the ingresses to which we have given our address. */
  readonly #served = new Set<string>();
  /** Keys of the canaries. Their warnings depend on other ingresses. */
  readonly #canaries = new Set<string>();

  constructor(
    context: ControllerContext,
    service: PublishedService,
    annotations: IngressAnnotations,
  ) {
    super(context, "ingress_status");
    this.#annotations = annotations;
    this.#service = service;
    this.#ingresses = context.informer(INGRESSES);
    this.#classes = context.informer(INGRESS_CLASSES);
    this.#events = new EventRecorder({ component: "sagong-ingress" }, context);
  }

  start(): void {
    this.queue.add(CLASS_KEY);
    const all = (): void => {
      for (const ingress of this.#ingresses.list()) this.queue.add(keyText(keyOf(ingress)));
    };
    this.#ingresses.onChange((now, _before, latest) => {
      const key = keyText(keyOf(latest));
      if (now) this.queue.add(key);
      else this.#warned.delete(key);
      if (!now) this.#served.delete(key);
      if (now && isCanary(now)) this.#canaries.add(key);
      else this.#canaries.delete(key);
      for (const canary of this.#canaries) this.queue.add(canary);
    });
    this.#annotations.onChange(all);
    this.#classes.onChange(all);
    this.context.informer(SERVICES).onChange((now, before) => {
      if ((now ?? before)?.metadata.uid === this.#service.service?.metadata.uid) all();
    });
  }

  override async close(): Promise<void> {
    await this.queue.close();
    await this.#events.close();
  }

  protected async reconcile(key: string): Promise<void> {
    const { client } = this.context;
    if (key === CLASS_KEY) return this.#ensureIngressClass();
    const object = this.#ingresses.get(key);
    if (!object) return;
    const addresses = this.#addresses();
    const isOurs = isOurIngress(object, this.#classes.list());
    // An ingress that has left our class loses our address, but not that of its new controller.
    const hasLeft =
      this.#served.has(key) && equalTrees(object.status?.loadBalancer?.ingress, addresses);
    if (!isOurs && !hasLeft) return void this.#served.delete(key);
    if (isOurs) this.#warnAboutAnnotations(key, object);
    try {
      const ingress = isOurs ? addresses : [];
      await writeStatus(client, INGRESSES, {
        object,
        wanted: { loadBalancer: { ingress } },
        onlyThisVersion: !isOurs,
      });
      if (isOurs) this.#served.add(key);
      else this.#served.delete(key);
    } catch (error) {
      if (!isApiError(error, "NotFound")) throw error; // The ingress was deleted in the meantime.
    }
  }

  #warnAboutAnnotations(key: string, ingress: Ingress): void {
    const { closedBy, invalid, ignored, nginx } = this.#annotations.read(ingress).settings;
    const classes = this.#classes.list();
    const pairs = nginx.canary
      ? pairCanary(
          ingress,
          this.#ingresses.list().filter((one) => isOurIngress(one, classes)),
        )
      : [];
    const warnings = [
      ...(nginx.canary ? [] : closedBy).map((fault) =>
        warningOf("IngressClosed", "All requests get 403: the", fault),
      ),
      ...invalid.map((fault) => warningOf("AnnotationInvalid", "The", fault)),
      ...pairs.flatMap(({ fault }) => (fault ? warningOf("CanaryUnused", "The", fault) : [])),
    ];
    if (ignored.length > 0) {
      const message = `These annotations of other controllers have no effect: ${ignored.join(", ")}`;
      warnings.push({ reason: "AnnotationsIgnored", message });
    }
    const text = JSON.stringify(warnings);
    if (warnings.length === 0) return void this.#warned.delete(key);
    if (this.#warned.get(key) === text) return;
    this.#warned.set(key, text);
    const about = referenceTo(INGRESSES, ingress);
    for (const warning of warnings) this.#events.record({ about, type: "Warning", ...warning });
  }

  /** Creates the IngressClass. It becomes the default if no other default exists. */
  async #ensureIngressClass(): Promise<void> {
    const classes = this.#classes.list();
    const isDefault = defaultIngressClassOf(classes) === undefined;
    await createIfMissing(this.context.client, INGRESS_CLASSES, {
      metadata: {
        name: CLASS_NAME,
        ...(isDefault ? { annotations: { [DEFAULT_CLASS_ANNOTATION]: "true" } } : {}),
      },
      spec: { controller: CONTROLLER_NAME },
    });
  }

  #addresses(): readonly IngressLoadBalancerIngress[] {
    return publicAddresses(this.#service).map((one) =>
      ipFamilyOf(one) ? { ip: one } : { hostname: one },
    );
  }
}

function warningOf(
  reason: string,
  start: string,
  { key, why }: AnnotationFault,
): { reason: string; message: string } {
  return { reason, message: `${start} annotation ${key} ${why}` };
}
