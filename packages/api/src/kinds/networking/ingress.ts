/** Ingresses: route requests to services by host and path. */
import type { Ingress, IngressRule } from "../../gen/networking-v1.ts";
import { INGRESSES } from "../../resources.ts";
import { loadBalancerWarnings } from "../../types/address-warnings.ts";
import { AGE, column, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, workloadStrategy } from "../strategies.ts";
import { statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import {
  CLASS_ANNOTATION,
  validateIngress,
  validateClassAnnotation,
  validateIngressStatus,
} from "./ingress-rules.ts";

export const INGRESS: KindDefinition<Ingress> = {
  ...INGRESSES,
  singular: "ingress",
  shortNames: ["ing"],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [statusSubresource(INGRESSES)],
  storage: { folder: "ingress" },
  defaults: (ingress) => ingress,
  strategy: {
    ...workloadStrategy<Ingress>(),
    prepareCreate: (ingress) => ({ ...ingress, status: { loadBalancer: {} } }),
  },
  rules: {
    ...METADATA_ONLY,
    always: validateIngress,
    create: validateClassAnnotation,
    status: validateIngressStatus,
  },
  warnings: ({ metadata, spec }, before) =>
    before || metadata.annotations?.[CLASS_ANNOTATION] === undefined || spec?.ingressClassName
      ? []
      : [
          `annotation "${CLASS_ANNOTATION}" is deprecated, please use 'spec.ingressClassName' instead`,
        ],
  statusWarnings: loadBalancerWarnings,
  columns: [
    NAME,
    column("Class", ({ spec }) => spec?.ingressClassName ?? "<none>"),
    column("Hosts", ({ spec }) => hostsText(spec?.rules ?? [])),
    column("Address", addressText),
    column("Ports", ({ spec }) => (spec?.tls?.length ? "80, 443" : "80")),
    AGE,
  ],
  selectableFields: [],
};

const MAX_HOSTS = 3;

/** The first three hosts and the number of other rules, including rules without a host. */
function hostsText(rules: readonly IngressRule[]): string {
  const named = rules.flatMap(({ host }, i) => (host ? { host, i } : []));
  const shown = named.slice(0, MAX_HOSTS);
  if (shown.length === 0) return "*";
  const text = shown.map(({ host }) => host).join(",");
  const isMore = shown.length === MAX_HOSTS && (shown.at(-1)?.i ?? 0) < rules.length - 1;
  return isMore ? `${text} + ${rules.length - MAX_HOSTS} more...` : text;
}

function addressText({ status: { loadBalancer } = {} }: Ingress): string {
  const given = (loadBalancer?.ingress ?? []).flatMap(({ ip, hostname }) => ip || hostname || []);
  return [...new Set(given)].toSorted().join(",");
}
