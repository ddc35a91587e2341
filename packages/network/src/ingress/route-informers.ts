/** Routes and endpoints of the cluster, from informers. */
import {
  ENDPOINT_SLICES,
  INGRESS_CLASSES,
  INGRESSES,
  keyOf,
  keyText,
  type KubeObject,
  NAMESPACES,
  SECRETS,
  SERVICES,
} from "@sagong/api";
import type { Ingress } from "@sagong/api/gen/networking-v1";
import { allowsExternalBackends, isOurIngress, SERVICE_LABEL } from "@sagong/api/kinds";
import type { Clock } from "@sagong/base";
import {
  BY_LABEL,
  type ControllerContext,
  labelKey,
  ROUTED_SLICES,
} from "@sagong/client/controller";
import { type GatewayInformers, TLS_SECRETS } from "./gateway-informers.ts";
import { IngressAnnotations } from "./ingress-annotations.ts";
import { type CertificateBinding, certificatesOf } from "./routes/certificate-use.ts";
import { routesOfIngresses } from "./routes/annotated-routes.ts";
import type { ServicePortKey } from "./routes/route.ts";
import { RouteTable } from "./routes/route-table.ts";
import {
  EXTERNAL_FORBIDDEN,
  type ServiceEndpoints,
  serviceEndpoints,
} from "./routes/service-endpoints.ts";

/** Debounce time for changes. */
const SETTLE_MS = 20;

interface RouteInformersOptions {
  readonly httpsHostsOf: (ingress: Ingress) => readonly string[];
  readonly onCertificates: (uses: readonly CertificateBinding[]) => void;
}

export class RouteInformers {
  readonly annotations: IngressAnnotations;
  readonly #clock: Clock;
  readonly #ingresses;
  readonly #classes;
  readonly #secrets;
  readonly #services;
  readonly #namespaces;
  readonly #slices;
  readonly #slicesByLabel;
  /** Endpoints by service, port and protocol. Removed when the service or one of its slices changes. */
  readonly #endpoints = new Map<string, Map<string, ServiceEndpoints>>();
  /**
   * The same endpoints, keyed by the service objects in routes. This avoids building a string key
   * for each request.
   */
  #endpointsOfRoutes = new WeakMap<ServicePortKey, ServiceEndpoints>();
  readonly #options: RouteInformersOptions;
  #gateways: GatewayInformers | undefined;
  #table: RouteTable | undefined;
  #isStale = false;

  constructor(context: ControllerContext, options: RouteInformersOptions) {
    this.annotations = new IngressAnnotations(context);
    this.#clock = context.clock;
    this.#ingresses = context.informer(INGRESSES);
    this.#classes = context.informer(INGRESS_CLASSES);
    this.#secrets = context.informer(SECRETS, TLS_SECRETS);
    this.#services = context.informer(SERVICES);
    this.#namespaces = context.informer(NAMESPACES);
    this.#slices = context.informer(ENDPOINT_SLICES, ROUTED_SLICES);
    this.#slicesByLabel = this.#slices.index(BY_LABEL);
    this.#options = options;
  }

  /** Loads what the annotations need. Must be called after the informers have synced. */
  async prepare(): Promise<void> {
    this.annotations.follow(this.#listOurs());
    await this.annotations.loaded();
  }

  /**
   * Must be called after `prepare`. `gateways` is undefined if the API server does
   * not support them.
   */
  start(gateways: GatewayInformers | undefined): void {
    this.#gateways = gateways;
    this.#rebuildRoutes();
    const scheduleRead = (): void => this.#scheduleRebuild();
    gateways?.start(scheduleRead);
    this.#ingresses.onChange(scheduleRead);
    this.#classes.onChange(scheduleRead);
    this.#secrets.onChange(scheduleRead);
    this.annotations.onChange(scheduleRead);
    const forget = (key: string): void => {
      if (this.#endpoints.delete(key)) this.#endpointsOfRoutes = new WeakMap();
    };
    this.#services.onChange((now, before) => forget(keyOfChangedObject(now, before)));
    this.#namespaces.onChange((now, before) => {
      const start = `${(now ?? before)?.metadata.name}/`;
      for (const key of this.#endpoints.keys()) if (key.startsWith(start)) forget(key);
    });
    this.#slices.onChange((now, before) => {
      for (const slice of [now, before]) {
        if (slice) forget(`${slice.metadata.namespace}/${slice.metadata.labels?.[SERVICE_LABEL]}`);
      }
    });
  }

  get table(): RouteTable | undefined {
    return this.#table;
  }

  endpointsOf(key: ServicePortKey): ServiceEndpoints {
    return this.#endpointsOfRoutes.getOrInsertComputed(key, () => this.#findEndpoints(key));
  }

  #findEndpoints({ namespace, name, port, appProtocol }: ServicePortKey): ServiceEndpoints {
    const key = `${namespace}/${name}`;
    const known = this.#endpoints.getOrInsertComputed(key, () => new Map());
    return known.getOrInsertComputed(`${port} ${appProtocol ?? ""}`, () => {
      const slices = this.#slicesByLabel.get(labelKey(namespace, [SERVICE_LABEL, name]));
      const [service, home] = [this.#services.get(key), this.#namespaces.get(namespace)];
      const isForbidden =
        service?.spec?.type === "ExternalName" && !(home && allowsExternalBackends(home));
      return isForbidden
        ? EXTERNAL_FORBIDDEN
        : serviceEndpoints(service, slices, port, appProtocol);
    });
  }

  #scheduleRebuild(): void {
    if (this.#isStale) return;
    this.#isStale = true;
    this.#clock.schedule(SETTLE_MS, () => this.#rebuildRoutes());
  }

  #listOurs(): readonly Ingress[] {
    const classes = this.#classes.list();
    return this.#ingresses.list().filter((ingress) => isOurIngress(ingress, classes));
  }

  #rebuildRoutes(): void {
    this.#isStale = false;
    const ours = this.#listOurs();
    this.annotations.follow(ours);
    if (this.annotations.isLoading) return; // The old routes serve until the next call.
    const routes = routesOfIngresses(
      ours.map((ingress) => ({
        ...this.annotations.read(ingress),
        httpsHosts: this.#options.httpsHostsOf(ingress),
      })),
    );
    const plan = this.#gateways?.plan();
    this.#table = new RouteTable([...routes, ...(plan?.routes ?? [])]);
    this.#options.onCertificates([...ours.flatMap(certificatesOf), ...(plan?.certificates ?? [])]);
  }
}

function keyOfChangedObject(now: KubeObject | undefined, before: KubeObject | undefined): string {
  const object = now ?? before;
  return object ? keyText(keyOf(object)) : "";
}
