/**
 * Explains everything in a namespace or cluster that can be broken. Reads each kind once. Pure.
 */
import {
  CLUSTER_ROLE_BINDINGS,
  CRON_JOBS,
  DAEMON_SETS,
  DEPLOYMENTS,
  GATEWAYS,
  HORIZONTAL_POD_AUTOSCALERS,
  HTTP_ROUTES,
  INGRESSES,
  isCustomResource,
  JOBS,
  type KubeObject,
  NAMESPACES,
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  POD_DISRUPTION_BUDGETS,
  PODS,
  REPLICA_SETS,
  REPLICATION_CONTROLLERS,
  type Resource,
  ROLE_BINDINGS,
  SERVICES,
  STATEFUL_SETS,
  type Stored,
  VOLUME_SNAPSHOTS,
} from "@sagong/api";
import type { Job } from "@sagong/api/gen/batch-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import { API_SERVICES } from "@sagong/api/kinds";
import { errorText } from "@sagong/base";
import { WEBHOOK_CONFIGURATIONS } from "../references/webhook-resources.ts";
import { type Answer, formatList, healthyAnswer, nameOf, withNamespace } from "./answer.ts";
import { explain } from "./explain.ts";
import type { Facts } from "./facts.ts";
import { agoText } from "./moment-text.ts";
import { subjectOf } from "./subjects.ts";

/** After this time, a job or pod that has failed is only a remark. */
const FAILURE_SHOWN_MS = 24 * 3_600_000;
/** Maximum number of unreadable custom kinds that get a line each. */
const MAX_UNREAD_KINDS = 3;

/** Causes come before their effects. */
const RESOURCES: readonly Resource[] = [
  NODES,
  DEPLOYMENTS,
  STATEFUL_SETS,
  DAEMON_SETS,
  REPLICA_SETS,
  REPLICATION_CONTROLLERS,
  CRON_JOBS,
  JOBS,
  PERSISTENT_VOLUME_CLAIMS,
  PODS,
  SERVICES,
  INGRESSES,
  GATEWAYS,
  HTTP_ROUTES,
  HORIZONTAL_POD_AUTOSCALERS,
];
/** Healthy objects of these kinds are left out. Every cluster has many that nobody has created. */
const SUPPORTING: readonly Resource[] = [
  POD_DISRUPTION_BUDGETS,
  VOLUME_SNAPSHOTS,
  ROLE_BINDINGS,
  CLUSTER_ROLE_BINDINGS,
  ...WEBHOOK_CONFIGURATIONS,
  API_SERVICES,
  NAMESPACES,
];
/** The answer about an owner of these kinds includes the answers about its objects. */
const OWNERS: ReadonlySet<string> = new Set(
  [
    DEPLOYMENTS,
    STATEFUL_SETS,
    DAEMON_SETS,
    REPLICA_SETS,
    REPLICATION_CONTROLLERS,
    CRON_JOBS,
    JOBS,
  ].map(({ kind }) => kind),
);

/**
 * Returns one answer for each top-level object, healthy or not. Without a namespace, the objects of
 * all namespaces and those of the cluster itself are explained.
 */
export function explainAll(
  facts: Facts,
  namespace: string | undefined,
  isWanted: (resource: Resource, object: Stored) => boolean = () => true,
): readonly Answer[] {
  const explainEach = (resource: Resource): readonly Answer[] => {
    if (!facts.isServed(resource) || (namespace !== undefined && !resource.namespaced)) return [];
    return (facts.list(resource, namespace) ?? [])
      .filter((object) => !isExplainedByOwner(resource, object) && isWanted(resource, object))
      .flatMap((object) => explainOrSkip(facts, resource, object) ?? []);
  };
  const custom = chooseCustomResources(facts, namespace);
  return facts.survey(namespace, () => [
    ...RESOURCES.flatMap(explainEach),
    ...[...SUPPORTING, ...custom].flatMap(explainEach).filter(({ isWell }) => !isWell),
  ]);
}

/** Leaves out the unreadable kinds if there are many, and names them in one line. */
function chooseCustomResources(facts: Facts, namespace: string | undefined): readonly Resource[] {
  const all = facts.resources.filter(
    (one) => isCustomResource(one) && (one.namespaced || namespace === undefined),
  );
  const { result: unread, unchecked } = facts.trackUnchecked(() =>
    all.filter((one) => !facts.list(one, namespace)),
  );
  if (unchecked.length <= MAX_UNREAD_KINDS) return all;
  const groups = formatList([...new Set(unread.map(({ group }) => group))]);
  facts.noteUnchecked(`${unread.length} custom kinds of ${groups}, such as ${unchecked[0]}`);
  return all.filter((one) => !unread.includes(one));
}

/** A rule that fails for one object must not hide the answers about all others. */
function explainOrSkip(facts: Facts, resource: Resource, object: Stored): Answer | undefined {
  const about = nameOf(resource.kind.toLowerCase(), object);
  try {
    const failedAgoMs = facts.nowMs - Date.parse(failureTime(resource, object) ?? "");
    if (!(failedAgoMs > FAILURE_SHOWN_MS)) return explain(facts, resource, object);
    const remark = healthyAnswer(about, `failed ${agoText(failedAgoMs)}`);
    return { ...remark, subject: subjectOf(resource, object.metadata) };
  } catch (error) {
    facts.noteUnchecked(`${withNamespace(about, object)}: ${errorText(error)}`);
    return undefined;
  }
}

/** The time at which a job or pod has failed for good. Undefined for all other objects. */
function failureTime(resource: Resource, object: KubeObject): string | undefined {
  if (object.metadata.deletionTimestamp !== undefined) return undefined;
  // The resource determines the type.
  if (resource === JOBS) {
    const { conditions = [] } = (object as Job).status ?? {};
    return conditions.find(({ type, status }) => type === "Failed" && status === "True")
      ?.lastTransitionTime;
  }
  const { status } = resource === PODS ? (object as Pod) : {};
  if (status?.phase !== "Failed") return undefined;
  const times = (status.conditions ?? []).flatMap(
    ({ lastTransitionTime }) => lastTransitionTime ?? [],
  );
  return times.toSorted().at(-1) ?? object.metadata.creationTimestamp;
}

function isExplainedByOwner(resource: Resource, { metadata }: KubeObject): boolean {
  if (resource !== PODS && resource !== REPLICA_SETS && resource !== JOBS) return false;
  return (metadata.ownerReferences ?? []).some((one) => one.controller && OWNERS.has(one.kind));
}
