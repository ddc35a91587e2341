/** Services. See `service-update.ts` for the addresses that an update keeps. */
import type { Service } from "../../gen/core-v1.ts";
import { SERVICES } from "../../resources.ts";
import { DEFAULT_SERVICE_RANGES, familiesOf, type ServiceRanges } from "../../service-ranges.ts";
import { ipWarnings, loadBalancerWarnings, rangeWarnings } from "../../types/address-warnings.ts";
import { AGE, column, labelsText, listText, NAME, wideColumn } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, specAndStatusStrategy } from "../strategies.ts";
import { proxySubresource, statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { validateServiceStatus } from "./service-address-rules.ts";
import { applyServiceDefaults, withFamilies } from "./service-defaults.ts";
import {
  validateService,
  validateServiceUpdate,
  validateSourceRangesAnnotation,
} from "./service-rules.ts";
import { findInternalAnnotation } from "./service-types.ts";
import { prepareServiceUpdate } from "./service-update.ts";

/** Creates the Service kind for a cluster with these service IP ranges. */
export function serviceKind(ranges: ServiceRanges): KindDefinition<Service> {
  const families = familiesOf(ranges);
  return {
    ...KIND,
    storage: { folder: "services/specs", allocator: { name: "service-addresses", ranges } },
    strategy: {
      ...specAndStatusStrategy<Service>(),
      createsOnUpdate: true,
      returnsDeleted: true,
      prepareCreate: (service) => prepareService(service, families),
      prepareUpdate: (now, before) => prepareServiceUpdate(now, before, families),
    },
    rules: {
      ...METADATA_ONLY,
      nameForm: "label",
      always: (service, errors) => validateService(service, families, errors),
      create: (service, errors) => validateSourceRangesAnnotation(service, undefined, errors),
      update: (now, before, errors) => {
        validateServiceUpdate(now, before, errors);
        validateSourceRangesAnnotation(now, before, errors);
      },
      status: validateServiceStatus,
    },
  };
}

const KIND: Omit<KindDefinition<Service>, "storage" | "strategy" | "rules"> = {
  ...SERVICES,
  singular: "service",
  shortNames: ["svc"],
  categories: ["all"],
  verbs: COLLECTION_VERBS,
  subresources: [proxySubresource(SERVICES), statusSubresource(SERVICES)],
  defaults: applyServiceDefaults,
  warnings: (service) => [
    ...serviceWarnings(service),
    ...addressWarnings(service),
    ...internalWarnings(service),
  ],
  statusWarnings: loadBalancerWarnings,
  columns: [
    NAME,
    column("Type", ({ spec }) => spec?.type ?? ""),
    column("Cluster-IP", ({ spec }) => spec?.clusterIP ?? "<none>"),
    column("External-IP", externalAddress),
    column("Port(s)", portsText),
    AGE,
    wideColumn("Selector", ({ spec }) => labelsText(spec?.selector)),
  ],
  selectableFields: [
    { name: "spec.clusterIP", read: ({ spec }) => spec?.clusterIP ?? "" },
    { name: "spec.type", read: ({ spec }) => spec?.type ?? "" },
  ],
};

/** The kind with kube-apiserver's default ranges. */
export const SERVICE: KindDefinition<Service> = serviceKind(DEFAULT_SERVICE_RANGES);

function prepareService({ spec, ...service }: Service, families: readonly string[]): Service {
  const { clusterIP, clusterIPs = clusterIP ? [clusterIP] : undefined } = spec ?? {};
  return {
    ...service,
    ...(spec ? { spec: withFamilies(clusterIPs ? { ...spec, clusterIPs } : spec, families) } : {}),
    status: { loadBalancer: {} },
  };
}

/** Warns about fields that have no effect for the service's type (pkg/api/service/warnings.go). */
function serviceWarnings({ metadata, spec = {} }: Service): string[] {
  const { type = "", clusterIP, loadBalancerIP, externalIPs = [], externalName } = spec;
  const isHeadless = type === "ClusterIP" && clusterIP === "None";
  const ignored: readonly (readonly [boolean, string])[] = [
    [
      metadata.annotations?.["service.kubernetes.io/topology-aware-hints"] !== undefined,
      "annotation service.kubernetes.io/topology-aware-hints is deprecated, please use service.kubernetes.io/topology-mode instead",
    ],
    [isHeadless && Boolean(loadBalancerIP), "spec.loadBalancerIP is ignored for headless services"],
    [isHeadless && externalIPs.length > 0, "spec.externalIPs is ignored for headless services"],
    [
      !isHeadless && type !== "ExternalName" && externalIPs.length > 0,
      "spec.externalIPs is deprecated and may no longer be implemented in some clusters",
    ],
    [
      isHeadless && spec.sessionAffinity === "ClientIP",
      "spec.SessionAffinity is ignored for headless services",
    ],
    [
      type === "ExternalName" && externalIPs.length > 0,
      'spec.externalIPs is ignored when spec.type is "ExternalName"',
    ],
    [
      type !== "ExternalName" && Boolean(externalName),
      'spec.externalName is ignored when spec.type is not "ExternalName"',
    ],
    [
      spec.trafficDistribution === "PreferClose",
      'spec.trafficDistribution: "PreferClose" is deprecated; use "PreferSameZone"',
    ],
  ];
  return ignored.flatMap(([isSo, text]) => (isSo ? text : []));
}

function internalWarnings(service: Service): string[] {
  const key = findInternalAnnotation(service);
  if (key === undefined) return [];
  return [
    `metadata.annotations[${key}]: the node ports of an internal load balancer stay closed; to open them, remove the annotation`,
  ];
}

function addressWarnings({ spec = {} }: Service): string[] {
  return [
    ...(["clusterIPs", "externalIPs"] as const).flatMap((list) =>
      (spec[list] ?? []).flatMap((ip, i) => ipWarnings(ip, `spec.${list}[${i}]`)),
    ),
    ...ipWarnings(spec.loadBalancerIP, "spec.loadBalancerIP"),
    ...(spec.loadBalancerSourceRanges ?? []).flatMap((range, i) =>
      rangeWarnings(range, `spec.loadBalancerSourceRanges[${i}]`),
    ),
  ];
}

/** The external address, in the format of kubectl's printService. */
function externalAddress({ spec, status: { loadBalancer } = {} }: Service): string {
  const { externalIPs = [], externalName = "" } = spec ?? {};
  if (spec?.type === "ExternalName") return listText([externalName].filter(Boolean));
  if (spec?.type !== "LoadBalancer") return listText(externalIPs);
  const given = new Set(
    (loadBalancer?.ingress ?? []).map(({ ip, hostname }) => ip || hostname || ""),
  );
  const addresses = [...[...given].filter((one) => one !== "").toSorted(), ...externalIPs];
  return addresses.length === 0 ? "<pending>" : addresses.join(",");
}

function portsText({ spec }: Service): string {
  return listText(
    (spec?.ports ?? []).map(
      ({ port, nodePort, protocol }) => `${port}${nodePort ? `:${nodePort}` : ""}/${protocol}`,
    ),
  );
}
