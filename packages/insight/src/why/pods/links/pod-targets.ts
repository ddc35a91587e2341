/** Finds the services that a pod connects to, by its variables and arguments. Pure. */
import { LINKS, NAMES } from "@sagong/addons/annotations";
import {
  CONFIG_MAPS,
  NAMESPACES,
  type ObjectKey,
  SECRETS,
  SERVICES,
  type Stored,
} from "@sagong/api";
import { decodeBase64 } from "@sagong/api/codec";
import type { Container, EnvVar, Pod, Service } from "@sagong/api/gen/core-v1";
import { decodeUtf8 } from "@sagong/base";
import { type ServiceAddress, serviceAddressesOf } from "../../../references/service-addresses.ts";
import type { Facts } from "../../facts.ts";
import { isComposeService } from "../pod-template.ts";
import { mayBeComposeName } from "./compose-names.ts";

export interface PodTarget extends ServiceAddress {
  readonly namespace: string;
  /** Undefined if the address leads nowhere. */
  readonly service: Stored<Service> | undefined;
  /** Whether a part of the address is in a secret. Answers then show only the service's name. */
  readonly isSecret?: boolean;
}

/** Values of secrets are not searched, because answers would show parts of them. */
export function targetsOf(facts: Facts, pod: Pod): readonly PodTarget[] {
  return findTargets(facts, pod, false);
}

/** The services of its namespace whose host or port the pod gets from a secret. */
export function secretTargetsOf(facts: Facts, pod: Pod): readonly PodTarget[] {
  const open = targetsOf(facts, pod);
  return findTargets(facts, pod, true)
    .filter(({ host, port }) => !open.some((one) => one.host === host && one.port === port))
    .map((target) => ({ ...target, isSecret: true }));
}

function findTargets(facts: Facts, pod: Pod, readsSecrets: boolean): readonly PodTarget[] {
  const { metadata, spec } = pod;
  if (!spec) return [];
  const resolve = (one: Container): Container => ({
    ...one,
    env: variablesOf(facts, pod, one, readsSecrets),
  });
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
    // A request for any other name would put a part of the secret into logs and error messages.
    if (readsSecrets && !isLocalService(facts, pod, { namespace, name })) return [];
    // `example.com` has the same form as `web.shop`.
    const isAmbiguous = address.namespace !== undefined && !isQualified;
    if (isAmbiguous && namespace !== metadata.namespace && !hasNamespace(facts, namespace))
      return [];
    const found = facts.find(SERVICES, { namespace, name });
    if (found === undefined) return [];
    if (found === "absent" && !isQualified && mayResolveOtherwise(facts, pod, host)) return [];
    const service = found === "absent" ? undefined : found;
    return [{ ...address, field: sourceField(pod, address.field), namespace, service }];
  });
}

function isLocalService(facts: Facts, { metadata }: Pod, { namespace, name }: ObjectKey): boolean {
  const services = namespace === metadata.namespace ? facts.list(SERVICES, namespace) : [];
  return services?.some((one) => one.metadata.name === name) ?? false;
}

function hasNamespace(facts: Facts, name: string): boolean {
  return !/^(?:com|org|net|io)$/.test(name) && facts.get(NAMESPACES, { name }) !== undefined;
}

/** Whether the pod comes from a Compose file, whose names and networks are not services. */
export function isFromCompose(pod: Pod): boolean {
  const { annotations = {} } = pod.metadata;
  return isComposeService(pod) || NAMES in annotations || LINKS in annotations;
}

/** Whether the pod may resolve a short name that is no service of its namespace. */
function mayResolveOtherwise(facts: Facts, pod: Pod, host: string): boolean {
  const { dnsPolicy, dnsConfig } = pod.spec ?? {};
  if (dnsPolicy === "None" || (dnsConfig?.searches ?? []).length > 0) return true;
  // A prediction has no log that could confirm the fault.
  return isFromCompose(pod) && (facts.isPrediction || mayBeComposeName(facts, pod, host));
}

/** The container's variables with their values. Those of `envFrom` come last. */
function variablesOf(
  facts: Facts,
  { metadata }: Pod,
  container: Container,
  readsSecrets: boolean,
): EnvVar[] {
  const { env = [], envFrom = [] } = container;
  const dataOf = (name: string | undefined) =>
    (name ? facts.get(CONFIG_MAPS, { namespace: metadata.namespace, name })?.data : undefined) ??
    {};
  const secretOf = (name: string | undefined): Readonly<Record<string, string>> => {
    if (!name || !readsSecrets) return {};
    const { data = {} } = facts.get(SECRETS, { namespace: metadata.namespace, name }) ?? {};
    return Object.fromEntries(
      Object.entries(data).map(([key, value]) => [key, decodeUtf8(decodeBase64(value))]),
    );
  };
  const own = env.map(({ name, value, valueFrom }) => {
    const { configMapKeyRef: source, secretKeyRef: secret } = valueFrom ?? {};
    if (secret) return { name, value: secretOf(secret.name)[secret.key] ?? "" };
    return { name, value: (source ? dataOf(source.name)[source.key] : value) ?? "" };
  });
  const imported = new Map(
    envFrom.flatMap(({ configMapRef, secretRef, prefix = "" }) =>
      Object.entries(secretRef ? secretOf(secretRef.name) : dataOf(configMapRef?.name)).map(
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
