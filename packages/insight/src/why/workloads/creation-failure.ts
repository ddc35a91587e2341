/** Explains why the API server refuses the pods of a workload. Pure. */
import { type KubeObject, LIMIT_RANGES, REPLICA_SETS, RESOURCE_QUOTAS } from "@sagong/api";
import type { ReplicaSet } from "@sagong/api/gen/apps-v1";
import { quoteIfNeeded } from "@sagong/base";
import { referencesOf } from "../../references/references-of.ts";
import { explainSlowWebhooks, explainWebhookError } from "../access/explain-webhooks.ts";
import { type Answer, nameOf, problemAnswer, withNamespace } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { explainBrokenReferences } from "../broken-reference.ts";
import { isAdmissionReference } from "../pods/links/next-start.ts";
import type { PodsExplainer } from "../services/explain-endpoints.ts";
import { latestChange } from "../pods/recent-change.ts";

/** Uses the last rejection. Typical causes are a quota, a policy, a webhook or a missing account. */
export function explainRefusedPods(
  facts: Facts,
  { owner, about }: { readonly owner: KubeObject; readonly about: string },
  explainPods: PodsExplainer,
): readonly Answer[] {
  // All owners of pods have their template in the same place. Only some have this condition.
  const { conditions = [] } = (owner as ReplicaSet).status ?? {};
  const message =
    facts.events(owner).findLast(({ reason }) => reason === "FailedCreate")?.message ??
    conditions.find(({ reason }) => reason === "FailedCreate")?.message;
  if (message === undefined) return [];
  const needed = referencesOf(REPLICA_SETS, owner).filter(
    (one) => isAdmissionReference(one) && message.includes(one.name),
  );
  const cause =
    explainWebhookError(facts, message, explainPods) ??
    explainQuotaError(facts, message, owner) ??
    explainPolicyError(facts, message, owner) ??
    explainBrokenReferences(facts, { about }, needed)[0];
  const { labels } = (owner as ReplicaSet).spec?.template?.metadata ?? {};
  const pod = { namespace: owner.metadata.namespace, labels };
  const causes = cause ? [cause] : explainSlowWebhooks(facts, message, pod);
  return [
    problemAnswer(about, "cannot create its pods", {
      evidence: [message],
      ...(causes.length > 0 && { causes }),
      help: cause?.change && needed.length > 0 ? [] : refusalHelp(message, owner),
    }),
  ];
}

function explainQuotaError(
  facts: Facts,
  message: string,
  { metadata }: KubeObject,
): Answer | undefined {
  const [, strict, required] = /failed quota: ([^:]+): must specify (.*)/.exec(message) ?? [];
  if (strict !== undefined) {
    return problemAnswer(`resourcequota/${strict}`, `requires that pods specify ${required}`, {
      field: "spec.hard",
      help: ["set these resources in each container, or add a LimitRange with defaults"],
    });
  }
  const [, name, requested, used, limited] =
    /exceeded quota: ([^,]+),(?: requested: (\S+), used: (\S+), limited: (\S+))?/.exec(message) ??
    [];
  if (name === undefined) return undefined;
  const about = `resourcequota/${name}`;
  const key = { namespace: metadata.namespace, name };
  const change = latestChange(facts, { about, resource: RESOURCE_QUOTAS, key });
  const amounts = limited
    ? `: it allows ${limited}, ${used} is used, and a pod needs ${requested}`
    : "";
  const text = `has no room${amounts}${change ? `; it ${change.text}` : ""}`;
  return { ...change, ...problemAnswer(about, text, { field: "spec.hard" }) };
}

function explainPolicyError(
  facts: Facts,
  message: string,
  { metadata }: KubeObject,
): Answer | undefined {
  const [, level, violations] = /violates PodSecurity "([^"]+)": (.*)/.exec(message) ?? [];
  if (level !== undefined) {
    const rules = violations?.replaceAll(/ \([^)]*\)/g, "");
    return problemAnswer(
      `namespace/${metadata.namespace}`,
      `enforces the Pod Security level ${level}, which forbids: ${rules}`,
      {
        field: "metadata.labels[pod-security.kubernetes.io/enforce]",
        help: [
          "change the pod's securityContext as the message says, or lower the level of the namespace",
        ],
      },
    );
  }
  const [rule] =
    /(?:maximum|minimum) \S+ usage per \w+ is .*|\S+ max limit to request ratio .*/.exec(message) ??
    [];
  const [range] = (rule && facts.list(LIMIT_RANGES, metadata.namespace)) || [];
  if (!rule || !range) return undefined;
  return problemAnswer(nameOf("limitrange", range), `refuses the pods: ${rule}`, {
    field: "spec.limits",
    help: ["keep requests and limits within the range, or widen the range"],
  });
}

function refusalHelp(message: string, owner: KubeObject): readonly string[] {
  const [, quota] = /exceeded quota: ([^,]+),/.exec(message) ?? [];
  if (quota !== undefined)
    return [`set a higher limit in resourcequota/${quota}, or use fewer and smaller pods`];
  const [, account] = /serviceaccount "([^"]+)" not found/i.exec(message) ?? [];
  if (account === undefined) return [];
  const name = quoteIfNeeded(account.replace(/^.*\//, ""));
  return [`kubectl create ${withNamespace(`serviceaccount ${name}`, owner)}`];
}
