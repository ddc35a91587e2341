import { POD_DISRUPTION_BUDGETS, PODS } from "@sagong/api";
import { hasEnded } from "@sagong/api/types";
import { type Answer, formatList, nameOf, problemAnswer } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { subjectOf } from "../subjects.ts";

/** The disruption budgets that keep pods on a node. A survey explains the budgets themselves. */
export function explainDrainBlockers(facts: Facts, node: string): readonly Answer[] {
  if (facts.isSurvey) return [];
  return (facts.list(POD_DISRUPTION_BUDGETS) ?? []).flatMap((budget) => {
    const { metadata, spec, status } = budget;
    if ((status?.disruptionsAllowed ?? 0) > 0) return [];
    const kept = (facts.select(PODS, metadata.namespace, spec?.selector) ?? [])
      .filter((pod) => pod.spec?.nodeName === node && !hasEnded(pod))
      .map((pod) => nameOf("pod", pod));
    if (kept.length === 0) return [];
    const about = nameOf("poddisruptionbudget", budget);
    const text = `in ${metadata.namespace} allows no eviction, so a drain waits for ${formatList(kept)}`;
    return problemAnswer(about, text, {
      field: `spec.${spec?.maxUnavailable === undefined ? "minAvailable" : "maxUnavailable"}`,
      help: [
        `run more healthy replicas, or loosen the budget: sagong why ${about} -n ${metadata.namespace}`,
      ],
      subject: subjectOf(POD_DISRUPTION_BUDGETS, metadata),
    });
  });
}
