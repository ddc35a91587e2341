/** Explains why a disruption budget allows no disruptions. Pure. */
import { NODES, POD_DISRUPTION_BUDGETS, PODS, type Stored } from "@sagong/api";
import type { PodDisruptionBudget } from "@sagong/api/gen/policy-v1";
import { matchesLabels, selectorText } from "@sagong/api/selectors";
import { formatCount } from "@sagong/base";
import { type Answer, nameOf, problemAnswer, healthyAnswer } from "../answer.ts";
import { explainFinalizers } from "../explain-deletion.ts";
import type { Facts } from "../facts.ts";
import { explainPodProblems } from "./owned-pods.ts";
import type { Pod } from "@sagong/api/gen/core-v1";
import { selectedWorkloads } from "../services/service-pods.ts";
import { remarkInSurvey } from "../remarks.ts";

export function explainBudget(facts: Facts, budget: Stored<PodDisruptionBudget>): Answer {
  const about = nameOf("poddisruptionbudget", budget);
  const held = explainFinalizers(facts, { about, object: budget });
  if (held) return held;
  const {
    disruptionsAllowed = 0,
    currentHealthy = 0,
    desiredHealthy = 0,
    expectedPods = 0,
  } = budget.status ?? {};
  const selector = budget.spec?.selector;
  const pods = facts.select(PODS, budget.metadata.namespace, selector) ?? [];
  if (expectedPods === 0) {
    if (facts.wasListRefused(PODS, budget.metadata.namespace))
      return healthyAnswer(about, "exists, but its pods cannot be read");
    if (pods.length > 0) return healthyAnswer(about, `selects ${formatCount(pods.length, "pod")}`);
    const [workload] = selectedWorkloads(facts, budget.metadata.namespace, selector);
    if (workload) return healthyAnswer(about, `waits for the pods of ${workload.about}`);
    const text = selector ? selectorText(selector) : "";
    const unused = problemAnswer(about, `protects nothing: no pod has ${text || "its labels"}`, {
      field: "spec.selector",
    });
    return remarkInSurvey(facts, unused);
  }
  const overlap = explainOverlap(facts, budget, pods[0]);
  if (overlap) return overlap;
  // Many budgets allow no eviction on purpose. That needs attention only when a node is drained.
  const isDraining = ({ spec }: Pod): boolean =>
    facts.get(NODES, { name: spec?.nodeName ?? "" })?.spec?.unschedulable === true;
  if (disruptionsAllowed === 0 && facts.isSurvey && !pods.some(isDraining))
    return healthyAnswer(about, "allows no eviction, and no drain waits for one");
  if (disruptionsAllowed > 0)
    return healthyAnswer(about, `allows the eviction of ${formatCount(disruptionsAllowed, "pod")}`);
  const rule = budget.spec?.maxUnavailable === undefined ? "minAvailable" : "maxUnavailable";
  const text = `allows no eviction: ${currentHealthy} of ${expectedPods} healthy, ${desiredHealthy} needed; a drain waits`;
  if (currentHealthy < desiredHealthy) {
    return problemAnswer(about, text, {
      field: `spec.${rule}`,
      causes: explainPodProblems(facts, pods),
    });
  }
  const help = [
    desiredHealthy >= expectedPods
      ? `run one more replica than the budget requires; or, if a pod may be missing for a while, set ${rule === "minAvailable" ? "a lower" : "a higher"} spec.${rule}`
      : "get one more healthy pod",
  ];
  return problemAnswer(about, text, { field: `spec.${rule}`, help });
}

/** The API server evicts no pod that has several budgets. */
function explainOverlap(
  facts: Facts,
  budget: Stored<PodDisruptionBudget>,
  pod: Pod | undefined,
): Answer | undefined {
  const { namespace, name } = budget.metadata;
  const other =
    pod &&
    facts
      .list(POD_DISRUPTION_BUDGETS, namespace)
      ?.find(
        ({ metadata, spec }) =>
          metadata.name !== name && matchesLabels(spec?.selector, pod.metadata.labels),
      );
  if (!other) return undefined;
  const text = `selects the same pods as ${nameOf("poddisruptionbudget", other)}, so they cannot be evicted`;
  return problemAnswer(nameOf("poddisruptionbudget", budget), text, {
    field: "spec.selector",
    help: ["keep one budget for each pod"],
  });
}
