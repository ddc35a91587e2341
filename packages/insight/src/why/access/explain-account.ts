/**
 * Explains the rights that a service account lacks. Only a refusal in a log shows that a program
 * needs a right. Refusals of rights that were granted since are ignored. Pure.
 */
import {
  type AccessAttributes,
  CLUSTER_ROLE_BINDINGS,
  PODS,
  ROLE_BINDINGS,
  type Stored,
} from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { isReady } from "@sagong/api/types";
import {
  type Answer,
  formatList,
  healthyAnswer,
  nameOf,
  problemAnswer,
  withCauses,
} from "../answer.ts";
import type { Facts } from "../facts.ts";
import { judgeSuspicion, lastErrors } from "../logs/recent-errors.ts";
import { onePerOwner } from "../services/service-pods.ts";
import {
  type AccountKey,
  bindingsIn,
  isGranted,
  namesAccount,
  roleNames,
} from "./account-roles.ts";
import { explainBinding } from "./explain-binding.ts";

const MAX_PODS = 8;
/** The API server's message, without quotes. */
const FORBIDDEN =
  /(?:([\w.:-]{1,253}) is forbidden: )?User system:serviceaccount:([\w-]+):([\w.-]+) cannot (\w+) resource ([\w/-]+) in API group ([\w.-]*) (?:in the namespace ([\w-]+)|at the cluster scope)/;

export function explainAccount(facts: Facts, object: Stored): Answer {
  const { namespace = "", name } = object.metadata;
  const fieldSelector = `spec.serviceAccountName=${name}`;
  const users = (facts.list(PODS, namespace, { fieldSelector }) ?? []).filter(
    (pod) => accountOf(pod).name === name && /Running|Failed/.test(pod.status?.phase ?? ""),
  );
  const samples = onePerOwner(users.toSorted((a, b) => Number(isReady(a)) - Number(isReady(b))));
  if (samples.length > MAX_PODS) facts.noteUnchecked(`the logs of more than ${MAX_PODS} pods`);
  const found = samples.slice(0, MAX_PODS).flatMap((pod) => explainRefusedRequests(facts, pod));
  const own = bindingsIn(facts, namespace).filter((one) => namesAccount(one, { namespace, name }));
  const text =
    own.length > 0
      ? `is bound to ${formatList(roleNames(own))}`
      : `exists; no binding was found for it in ${namespace}`;
  const healthy = healthyAnswer(nameOf("serviceaccount", object), text);
  return found.find(({ isWell }) => !isWell) ?? withCauses(healthy, found.slice(0, 1));
}

/** Explains the refusals at the end of a pod's log. For a ready pod, they may be only a doubt. */
export function explainRefusedRequests(facts: Facts, pod: Stored<Pod>): readonly Answer[] {
  const errors = lastErrors(facts, pod).filter(({ line }) => findRefusal(facts, pod, line));
  const lines = errors.map(({ line }) => line);
  return explainMissingPermission(facts, pod, lines).map((answer) =>
    answer.causes || !isReady(pod)
      ? { ...answer, evidence: lines.slice(-1) }
      : judgeSuspicion(facts, answer, errors),
  );
}

/** Explains log lines in which the API server refuses requests of the pod's service account. */
export function explainMissingPermission(
  facts: Facts,
  pod: Pod,
  log: readonly string[],
): readonly Answer[] {
  const requests = log.flatMap((line) => findRefusal(facts, pod, line) ?? []);
  if (requests.length === 0) return [];
  const account = accountOf(pod);
  const rights = [...new Set(requests.map(requestText))].toSorted();
  const causes = explainBrokenBindings(facts, account);
  const help = [...new Set(requests.map((request) => grantHelp(facts, account, request)))];
  const text = `may not ${formatList(rights)}`;
  const more = causes.length > 0 ? { causes } : { help };
  return [problemAnswer(`serviceaccount/${account.name}`, text, more)];
}

export function accountOf({ metadata, spec }: Pod): AccountKey {
  return { namespace: metadata.namespace ?? "", name: spec?.serviceAccountName || "default" };
}

function findRefusal(facts: Facts, pod: Pod, line: string): AccessAttributes | undefined {
  if (!line.includes("system:serviceaccount:")) return undefined;
  const [, name, home, user, verb = "", resource = "", group = "", namespace] =
    FORBIDDEN.exec(line.replaceAll(/\\*"/g, "")) ?? [];
  const account = accountOf(pod);
  // Proxies and dashboards also log the refusals of other users.
  if (home !== account.namespace || user !== account.name) return undefined;
  const request = { verb, group, resource, namespace, name };
  return isGranted(facts, account, request) ? undefined : request;
}

function requestText({ verb, resource, group, namespace }: AccessAttributes): string {
  return `${verb} ${resource}${group && ` of ${group}`} in ${namespace ?? "the whole cluster"}`;
}

function grantHelp(facts: Facts, account: AccountKey, request: AccessAttributes): string {
  const { verb, group, resource, namespace } = request;
  const rule = `{apiGroups: ["${group}"], resources: [${resource}], verbs: [${verb}]}`;
  const own = bindingsIn(facts, namespace).filter((one) => namesAccount(one, account));
  const binding = namespace === undefined ? "ClusterRoleBinding" : `RoleBinding in ${namespace}`;
  const grant = `create a role with the rule ${rule}, and a ${binding} for serviceaccount/${account.name}`;
  return own.length === 0 ? grant : `${grant}; it has only ${formatList(roleNames(own))}`;
}

/** Includes bindings that name the account in the wrong namespace. */
function explainBrokenBindings(facts: Facts, account: AccountKey): readonly Answer[] {
  return bindingsIn(facts, account.namespace).flatMap((binding) => {
    const isLocal = binding.metadata.namespace !== undefined;
    const isOwn = namesAccount(binding, account);
    // Every namespace has an account `default`.
    const mayBeMeant =
      (isLocal || account.name !== "default") &&
      binding.subjects?.some(({ name }) => name === account.name);
    if (!isOwn && !mayBeMeant) return [];
    const answer = explainBinding(facts, isLocal ? ROLE_BINDINGS : CLUSTER_ROLE_BINDINGS, binding);
    if (answer.isWell) return [];
    const correction = `name the namespace ${account.namespace} in the subjects of ${answer.about}`;
    return isOwn ? answer : { ...answer, help: [correction] };
  });
}
