/** The names that the pods of a Compose project resolve without a service. Pure. */
import { HOST_GATEWAY, HOSTNAME, LINKS, NAMES, REPLICA_SUFFIX } from "@sagong/addons/annotations";
import { DEPLOYMENTS, PODS, STATEFUL_SETS } from "@sagong/api";
import type { Pod, PodTemplateSpec } from "@sagong/api/gen/core-v1";
import type { Facts } from "../../facts.ts";
import { isActivePod } from "../../services/service-pods.ts";

/** True if that is unknown. A stopped workload keeps its names. */
export function mayBeComposeName(facts: Facts, { metadata }: Pod, host: string): boolean {
  const pods = facts.list(PODS, metadata.namespace);
  const deployments = facts.list(DEPLOYMENTS, metadata.namespace);
  const sets = facts.list(STATEFUL_SETS, metadata.namespace);
  if (!pods || !deployments || !sets) return true;
  const templates = [...deployments, ...sets].flatMap(({ spec }) => spec?.template ?? []);
  const forms = new Set([host, host.replace(/-\d+$/, REPLICA_SUFFIX)]);
  return [...pods.filter(isActivePod), ...templates]
    .flatMap(namesOf)
    .some((name) => name !== undefined && forms.has(name.toLowerCase()));
}

/** Links and extra hosts count for all pods, because a pod may share the network of another. */
function namesOf({ metadata, spec }: PodTemplateSpec): readonly (string | undefined)[] {
  const { name, annotations = {} } = metadata ?? {};
  const lists = [
    annotations[NAMES]?.replaceAll(/[^;=]*=/g, ""),
    annotations[LINKS]?.replaceAll(/=[^,]*/g, ""),
    annotations[HOST_GATEWAY],
    annotations[HOSTNAME],
  ];
  return [
    name,
    spec?.hostname,
    spec?.hostnameOverride,
    ...(spec?.hostAliases ?? []).flatMap(({ hostnames = [] }) => hostnames),
    ...lists.flatMap((list) => list?.split(/[\s,;]+/)),
  ];
}
