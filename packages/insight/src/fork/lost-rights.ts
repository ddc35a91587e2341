/** Finds the workloads whose service accounts lose rights through a change. */
import {
  CLUSTER_ROLE_BINDINGS,
  CLUSTER_ROLES,
  keyOf,
  keyText,
  PODS,
  qualifiedResource,
  type Resource,
  ROLE_BINDINGS,
  ROLES,
  type User,
} from "@sagong/api";
import { accountUser } from "@sagong/api/access";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { PolicyRule } from "@sagong/api/gen/rbac-v1";
import { hasEnded } from "@sagong/api/types";
import { findUncoveredRules, RbacPolicy } from "@sagong/apiserver";
import { assertDefined } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { accountOf } from "../why/access/explain-account.ts";
import { type Answer, formatList, problemAnswer } from "../why/answer.ts";
import { withSubjects } from "../why/subjects.ts";
import { copiedItems, copiedPods } from "./copy-cluster.ts";
import type { NarrowCopy } from "./narrow-copy.ts";
import { ownerNameResolver } from "./outcome/workload-outcome.ts";
import type { ChangeTarget } from "./predict-change.ts";
import { WORKLOADS, workloadsOf } from "./workloads.ts";

export const RBAC: readonly Resource[] = [
  ROLES,
  CLUSTER_ROLES,
  ROLE_BINDINGS,
  CLUSTER_ROLE_BINDINGS,
];

export interface Rights {
  readonly policy: RbacPolicy;
  /** Namespaces that have role bindings. */
  readonly namespaces: readonly string[];
}

export function changesRights(targets: readonly ChangeTarget[]): boolean {
  return targets.some(({ resource }) => resource.group === ROLES.group);
}

export async function readRights(client: ObjectClient): Promise<Rights> {
  const policy = new RbacPolicy();
  const namespaces = new Set<string>();
  for (const resource of [ROLES, CLUSTER_ROLES])
    for (const role of (await client.list(resource)).items) policy.setRole(keyOf(role), role);
  for (const resource of [ROLE_BINDINGS, CLUSTER_ROLE_BINDINGS]) {
    for (const binding of (await client.list(resource)).items) {
      policy.setBinding(keyOf(binding), binding);
      if (binding.metadata.namespace) namespaces.add(binding.metadata.namespace);
    }
  }
  return { policy, namespaces: [...namespaces] };
}

/** `client` reads the changed fork. Only pods with a token count. */
export async function explainLostRights(
  { aside, unseen }: NarrowCopy,
  client: ObjectClient,
  before: Rights,
): Promise<readonly Answer[]> {
  const after = await readRights(client);
  const pods = [...(await client.list(PODS)).items, ...copiedPods(aside)].filter(usesToken);
  const nameOwner = ownerNameResolver([
    ...(await workloadsOf(client)),
    ...WORKLOADS.flatMap((resource) =>
      copiedItems(aside, resource).map((object) => ({ resource, object })),
    ),
  ]);
  // An unreadable binding may grant the same rights.
  const isGuess = RBAC.some(({ resource }) => unseen.includes(resource));
  return [...Map.groupBy(pods, (pod) => keyText(accountOf(pod))).values()].flatMap((users) => {
    const account = accountOf(assertDefined(users[0], "a group has a pod"));
    const lost = describeLostRights(accountUser(account), before, after);
    if (lost.length === 0) return [];
    const text = `runs as serviceaccount/${account.name}, which would lose the right to ${formatList(lost)}`;
    const more = { ...(lost.length > 3 && { evidence: lost }), ...(isGuess && { isGuess }) };
    return [...new Set(users.map(nameOwner))].map((about) =>
      withSubjects(problemAnswer(about, text, more), account.namespace),
    );
  });
}

function usesToken(pod: Pod): boolean {
  const sources = (pod.spec?.volumes ?? []).flatMap(({ projected }) => projected?.sources ?? []);
  return !hasEnded(pod) && sources.some(({ serviceAccountToken }) => serviceAccountToken);
}

/** Returns phrases such as `get/list pods in shop`. */
function describeLostRights(user: User, before: Rights, after: Rights): readonly string[] {
  const global = before.policy.rulesHeldBy(user).rules;
  return ["", ...before.namespaces].flatMap((namespace) => {
    const { rules } = before.policy.rulesHeldBy(user, namespace);
    const held = namespace === "" ? rules : rules.filter((rule) => !global.includes(rule));
    const lost = findUncoveredRules(held, after.policy.rulesHeldBy(user, namespace).rules);
    return lost.map((rule) => `${actionText(rule)} in ${namespace || "the cluster"}`);
  });
}

function actionText({ verbs, apiGroups, resources, ...rule }: PolicyRule): string {
  const type = qualifiedResource({ group: apiGroups?.[0] ?? "", resource: resources?.[0] ?? "" });
  const object = rule.nonResourceURLs ?? [type, ...(rule.resourceNames ?? [])];
  return [[...new Set(verbs)].join("/"), ...object].join(" ");
}
