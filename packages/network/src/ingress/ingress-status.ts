/**
 * Writes the addresses to the status of ingresses, warns about annotations of other controllers,
 * and maintains our IngressClass.
 */
import { INGRESS_CLASSES, INGRESSES, isApiError, keyOf, keyText, SERVICES } from "@sagong/api";
import type { Ingress, IngressLoadBalancerIngress } from "@sagong/api/gen/networking-v1";
import {
  CONTROLLER_NAME,
  DEFAULT_CLASS_ANNOTATION,
  defaultIngressClassOf,
  findForeignSettings,
  isOurIngress,
} from "@sagong/api/kinds";
import { ipFamilyOf } from "@sagong/api/meta";
import {
  type Controller,
  type ControllerContext,
  createIfMissing,
  EventRecorder,
  type PublishedService,
  referenceTo,
  WorkQueue,
  writeStatus,
} from "@sagong/client/controller";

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

export class IngressStatus implements Controller {
  readonly name: string = "ingress-status";
  readonly #context: ControllerContext;
  readonly #service: PublishedService;
  readonly #ingresses;
  readonly #classes;
  readonly #queue: WorkQueue;
  readonly #events: EventRecorder;
  /** The latest warnings, keyed by the ingress's key. */
  readonly #warned = new Map<string, string>();

  constructor(context: ControllerContext, service: PublishedService) {
    this.#context = context;
    this.#service = service;
    this.#ingresses = context.informer(INGRESSES);
    this.#classes = context.informer(INGRESS_CLASSES);
    this.#events = new EventRecorder({ component: "sagong-ingress" }, context);
    this.#queue = new WorkQueue(
      (key) => this.#reconcile(key),
      context.queueDependencies("ingress_status"),
    );
  }

  start(): void {
    this.#queue.add(CLASS_KEY);
    const all = (): void => {
      for (const ingress of this.#ingresses.list()) this.#queue.add(keyText(keyOf(ingress)));
    };
    this.#ingresses.onChange((now, before) => {
      if (now) this.#queue.add(keyText(keyOf(now)));
      else if (before) this.#warned.delete(keyText(keyOf(before)));
    });
    this.#classes.onChange(all);
    this.#context.informer(SERVICES).onChange((now, before) => {
      if ((now ?? before)?.metadata.uid === this.#service.service?.metadata.uid) all();
    });
  }

  async close(): Promise<void> {
    await this.#queue.close();
    await this.#events.close();
  }

  async #reconcile(key: string): Promise<void> {
    const { client } = this.#context;
    if (key === CLASS_KEY) return this.#ensureIngressClass();
    const object = this.#ingresses.get(key);
    if (!object || !isOurIngress(object, this.#classes.list())) return;
    this.#warnAboutAnnotations(key, object);
    try {
      const ingress = this.#addresses();
      await writeStatus(client, INGRESSES, { object, wanted: { loadBalancer: { ingress } } });
    } catch (error) {
      if (!isApiError(error, "NotFound")) throw error; // The ingress was deleted in the meantime.
    }
  }

  #warnAboutAnnotations(key: string, ingress: Ingress): void {
    const { closedBy, ignored } = findForeignSettings(ingress);
    const warnings = closedBy.map(({ key: annotation, why }) => ({
      reason: "IngressClosed",
      message: `All requests get 403: the annotation ${annotation} ${why}`,
    }));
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
    await createIfMissing(this.#context.client, INGRESS_CLASSES, {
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
