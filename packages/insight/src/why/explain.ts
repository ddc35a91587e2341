/**
 * Entry point: explains the state of any object. Pure. `Facts` describes how the required data is
 * read.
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
  NETWORK_POLICIES,
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  POD_DISRUPTION_BUDGETS,
  PODS,
  qualifiedResource,
  REPLICA_SETS,
  REPLICATION_CONTROLLERS,
  type Resource,
  RESOURCE_QUOTAS,
  ROLE_BINDINGS,
  SECRETS,
  SERVICE_ACCOUNTS,
  SERVICES,
  STATEFUL_SETS,
  type Stored,
  VOLUME_SNAPSHOTS,
} from "@sagong/api";
import { type Answer, nameOf } from "./answer.ts";
import { explainAutoscaler } from "./workloads/explain-autoscaler.ts";
import { explainBudget } from "./workloads/explain-budget.ts";
import { explainClaim } from "./storage/explain-claim.ts";
import { explainGateway, explainHttpRoute } from "./network/explain-gateway.ts";
import { explainIngress } from "./network/explain-ingress.ts";
import { explainNamespace } from "./explain-namespace.ts";
import { explainNode } from "./nodes/explain-node.ts";
import { explainOther } from "./explain-other.ts";
import { explainPolicy } from "./services/explain-policy.ts";
import { explainService } from "./network/explain-service.ts";
import { explainSnapshot } from "./storage/explain-snapshot.ts";
import type { Facts } from "./facts.ts";
import { withFieldChanges } from "./field-change.ts";
import { createLookup } from "./object-index.ts";
import { explainPod } from "./pods/explain-pod.ts";
import { mergeSimilarAnswers } from "./similar-answers.ts";
import { subjectOf, withSubjects } from "./subjects.ts";
import { explainDaemonSet } from "./workloads/explain-daemon-set.ts";
import { explainCronJob, explainJob } from "./workloads/explain-job.ts";
import {
  explainDeployment,
  explainReplicaSet,
  explainStatefulSet,
} from "./workloads/explain-replicas.ts";
import { API_SERVICES } from "@sagong/api/kinds";
import { WEBHOOK_CONFIGURATIONS } from "../references/webhook-resources.ts";
import { explainBinding } from "./access/explain-binding.ts";
import { explainApiServiceCall, explainWebhooks } from "./access/explain-webhooks.ts";
import { certificateState } from "./network/explain-certificate.ts";
import { explainQuota } from "./workloads/explain-quota.ts";
import { explainPodProblems } from "./workloads/owned-pods.ts";
import { explainWithoutPods } from "./workloads/explain-without-pods.ts";
import { withManager } from "./owners/with-manager.ts";
import { podTemplate } from "./pods/pod-template.ts";
import { explainAccount } from "./access/explain-account.ts";
import { withLoggedErrors } from "./search-logs.ts";

type Explain<Result = Answer> = (facts: Facts, object: Stored) => Result;

const BY_RESOURCE: ReadonlyMap<string, Explain> = new Map([
  explainerEntry(PODS, (facts, pod) => explainPod(facts, pod)),
  explainerEntry(DEPLOYMENTS, explainDeployment),
  explainerEntry(REPLICA_SETS, (facts, set) => explainReplicaSet(facts, set)),
  explainerEntry(REPLICATION_CONTROLLERS, (facts, one) =>
    explainReplicaSet(facts, one, "replicationcontroller"),
  ),
  explainerEntry(STATEFUL_SETS, explainStatefulSet),
  explainerEntry(DAEMON_SETS, explainDaemonSet),
  explainerEntry(JOBS, explainJob),
  explainerEntry(CRON_JOBS, explainCronJob),
  explainerEntry(SERVICES, explainService),
  explainerEntry(PERSISTENT_VOLUME_CLAIMS, explainClaim),
  explainerEntry(VOLUME_SNAPSHOTS, explainSnapshot),
  explainerEntry(NAMESPACES, explainNamespace),
  explainerEntry(NODES, explainNode),
  explainerEntry(HORIZONTAL_POD_AUTOSCALERS, explainAutoscaler),
  explainerEntry(POD_DISRUPTION_BUDGETS, explainBudget),
  explainerEntry(NETWORK_POLICIES, explainPolicy),
  explainerEntry(INGRESSES, explainIngress),
  explainerEntry(GATEWAYS, (facts, gateway) => explainGateway(facts, gateway)),
  explainerEntry(HTTP_ROUTES, explainHttpRoute),
]);

/** Rules for kinds that are explained by their finalizers and conditions if the rule finds nothing. */
const ADDITIONAL: ReadonlyMap<string, Explain<Answer | undefined>> = new Map([
  explainerEntry(RESOURCE_QUOTAS, (_, quota) => explainQuota(quota)),
  explainerEntry(SECRETS, (facts, secret) => {
    const state =
      secret.type === "kubernetes.io/tls" ? certificateState(facts, secret, []) : undefined;
    return state && { about: nameOf("secret", secret), ...state };
  }),
  explainerEntry(API_SERVICES, (facts, api) =>
    explainApiServiceCall(facts, api, explainPodProblems),
  ),
  explainerEntry(SERVICE_ACCOUNTS, explainAccount),
  explainerEntry(ROLE_BINDINGS, (facts, one) => explainBinding(facts, ROLE_BINDINGS, one)),
  explainerEntry(CLUSTER_ROLE_BINDINGS, (facts, one) =>
    explainBinding(facts, CLUSTER_ROLE_BINDINGS, one),
  ),
  ...WEBHOOK_CONFIGURATIONS.map((resource) =>
    explainerEntry(resource, (facts, object) =>
      explainWebhooks(facts, { resource, object }, explainPodProblems),
    ),
  ),
]);

export function explain(facts: Facts, resource: Resource, object: Stored): Answer {
  const { result, unchecked } = facts.trackUnchecked(() => {
    const found = withLoggedErrors(facts, applyRules(facts, resource, object), {
      resource,
      object,
    });
    if (facts.isPrediction) return found; // A plan names the managers of what it changes.
    const template = resource.kind === PODS.kind ? podTemplate(facts, object) : undefined;
    return withManager(found, template ?? { about: found.about, workload: object });
  });
  const answer = { ...result, subject: subjectOf(resource, object.metadata) };
  const { namespace, name } = object.metadata;
  const home = resource.kind === NAMESPACES.kind ? name : namespace;
  return {
    ...withFieldChanges(facts, withSubjects(answer, home, facts.resources)),
    ...(unchecked.length > 0 && { unchecked }),
  };
}

function applyRules(facts: Facts, resource: Resource, object: Stored): Answer {
  const known = BY_RESOURCE.get(qualifiedResource(resource))?.(facts, object);
  if (known) return explainWithoutPods(facts, resource, object) ?? known;
  const isDeleted = object.metadata.deletionTimestamp !== undefined;
  const found = isDeleted
    ? undefined
    : ADDITIONAL.get(qualifiedResource(resource))?.(facts, object);
  return (
    found ??
    explainOther(facts, resource, {
      object,
      // The search reads all workloads and pods of the namespace.
      owned: () => (isCustomResource(resource) ? explainOwnedProblems(facts, object) : []),
    })
  );
}

/** Kinds that run something or wait for something. Other owned objects cannot have problems. */
const WORKING: readonly Resource[] = [
  DEPLOYMENTS,
  STATEFUL_SETS,
  DAEMON_SETS,
  JOBS,
  PODS,
  PERSISTENT_VOLUME_CLAIMS,
];

const ownedBy = createLookup(({ metadata }) =>
  (metadata.ownerReferences ?? []).map(({ uid }) => uid),
);

/** Explains the objects that a custom object owns, except for those without problems. */
function explainOwnedProblems(
  facts: Facts,
  { metadata: { uid, namespace } }: KubeObject,
): readonly Answer[] {
  const answers = WORKING.flatMap((resource) =>
    ownedBy(facts.list(resource, namespace) ?? [], uid ?? "").map((object) =>
      applyRules(facts, resource, object),
    ),
  );
  return mergeSimilarAnswers(answers.filter(({ isWell }) => !isWell));
}

function explainerEntry<T extends KubeObject, Result>(
  resource: Resource<T>,
  judge: (facts: Facts, object: Stored<T>) => Result,
): readonly [string, Explain<Result>] {
  // The API server returns objects of the requested resource.
  return [qualifiedResource(resource), (facts, object) => judge(facts, object as Stored<T>)];
}
