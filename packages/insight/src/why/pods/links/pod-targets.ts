/** Finds the services that a pod connects to, by its variables and arguments. Pure. */
import { CONFIG_MAPS, NAMESPACES, SERVICES, type Stored } from "@sagong/api";
import { LINKS, NAMES } from "@sagong/api/extensions";
import type { Container, EnvVar, Pod, Service } from "@sagong/api/gen/core-v1";
import { type ServiceAddress, serviceAddressesOf } from "../../../references/service-addresses.js";
import type { Facts } from "../../facts.js";
import { isComposeService } from "../pod-template.js";

export interface PodTarget extends ServiceAddress {
  readonly namespace: string;
  /** Undefined if the address leads nowhere. */
  readonly service: Stored<Service> | undefined;
}

/** Values of secrets are not searched, because answers would show parts of them. */
export function targetsOf(facts: Facts, pod: Pod): readonly PodTarget[] {
  const { metadata, spec } = pod;
  if (!spec) return [];
  const resolve = (one: Container): Container => ({ ...one, env: variablesOf(facts, pod, one) });
  const addresses = serviceAddressesOf({
    ...spec,
    initContainers: (spec.initContainers ?? []).map(resolve),
    containers: spec.containers.map(resolve),
  });
  const ownNames = [
    metadata.name,
    spec.hostname,
    ...(spec.hostAliases ?? []).flatMap(({ hostnames = [] }) => hostnames),
  ];
  const distinct = new Map(addresses.toReversed().map((one) => [`${one.host}:${one.port}`, one]));
  return [...distinct.values()].toReversed().flatMap((address) => {
    const { host, name, namespace = metadata.namespace ?? "", isQualified } = address;
    if (ownNames.includes(host)) return [];
    // `example.com` has the same form as `web.shop`.
    const isAmbiguous = address.namespace !== undefined && !isQualified;
    if (isAmbiguous && namespace !== metadata.namespace && !hasNamespace(facts, namespace))
      return [];
    const found = facts.find(SERVICES, { namespace, name });
    if (found === undefined || (found === "absent" && !isQualified && hasOtherNames(pod)))
      return [];
    const service = found === "absent" ? undefined : found;
    return [{ ...address, field: sourceField(pod, address.field), namespace, service }];
  });
}

function hasNamespace(facts: Facts, name: string): boolean {
  return !/^(?:com|org|net|io)$/.test(name) && facts.get(NAMESPACES, { name }) !== undefined;
}

/** Whether the pod comes from a Compose file, whose names and networks are not services. */
export function isFromCompose(pod: Pod): boolean {
  const { annotations = {} } = pod.metadata;
  return isComposeService(pod) || NAMES in annotations || LINKS in annotations;
}

/** Whether the pod can resolve short names that are not services of its namespace. */
function hasOtherNames(pod: Pod): boolean {
  const { dnsPolicy, dnsConfig } = pod.spec ?? {};
  return isFromCompose(pod) || dnsPolicy === "None" || (dnsConfig?.searches ?? []).length > 0;
}

/** The container's variables with the values from config maps. Those of `envFrom` come last. */
function variablesOf(facts: Facts, { metadata }: Pod, container: Container): EnvVar[] {
  const { env = [], envFrom = [] } = container;
  const dataOf = (name: string | undefined) =>
    (name ? facts.get(CONFIG_MAPS, { namespace: metadata.namespace, name })?.data : undefined) ??
    {};
  const own = env.map(({ name, value, valueFrom }) => {
    const source = valueFrom?.configMapKeyRef;
    return { name, value: (source ? dataOf(source.name)[source.key] : value) ?? "" };
  });
  const imported = new Map(
    envFrom.flatMap(({ configMapRef, prefix = "" }) =>
      Object.entries(dataOf(configMapRef?.name)).map(
        ([key, value]) => [prefix + key, value] as const,
      ),
    ),
  );
  for (const { name } of own) imported.delete(name);
  return [...own, ...[...imported].map(([name, value]) => ({ name, value }))];
}

/** Corrects the field of a variable that `variablesOf` has taken from `envFrom`. */
function sourceField({ spec }: Pod, field: string): string {
  const [, list, i, j] = /^spec\.(\w+)\[(\d+)\]\.env\[(\d+)\]$/.exec(field) ?? [];
  if (!list) return field;
  const container = (list === "containers" ? spec?.containers : spec?.initContainers)?.[Number(i)];
  return Number(j) < (container?.env?.length ?? 0) ? field : `spec.${list}[${i}].envFrom`;
}
