/** Explains why a node accepts no pods or is not ready. Pure. */
import type { Stored } from "@sagong/api";
import type { Node } from "@sagong/api/gen/core-v1";
import { ageOf } from "@sagong/api/meta";
import { type Answer, nameOf, trouble, well } from "./answer.js";
import { explainClock } from "./explain-clock.js";
import { explainFinalizers } from "./explain-deletion.js";
import { explainLostNode, startHelp } from "./explain-lost-node.js";
import { explainPodCheck } from "./explain-pod-check.js";
import { explainPressure } from "./explain-pressure.js";
import type { Facts } from "./facts.js";
import { taintHelp, taintText, uncordonHelp } from "./taint-help.js";

export function explainNode(facts: Facts, node: Stored<Node>): Answer {
  const about = nameOf("node", node);
  const causes = [
    explainFinalizers(facts, { about, object: node }),
    readiness(facts, node),
    ...(node.status?.conditions ?? []).map((one) => explainPressure(facts, node, one)),
    explainPodCheck(node),
    explainClock(facts, node),
    cordon(node),
    ...foreignTaints(node),
  ].filter((one) => one !== undefined);
  const [first, ...others] = causes;
  if (!first) return well(about, "is ready and accepts pods");
  return others.length === 0 ? first : { ...first, causes: [...(first.causes ?? []), ...others] };
}

/** Explains why a node is not ready. Undefined if it is ready. */
export function readiness(facts: Facts, node: Stored<Node>): Answer | undefined {
  const about = nameOf("node", node);
  const ready = node.status?.conditions?.find(({ type }) => type === "Ready");
  if (ready?.status === "True") return undefined;
  const field = "status.conditions[type=Ready]";
  if (!ready) {
    const help = ["start its kubelet (in Sagong: sagong node)"];
    return trouble(about, "is not ready: its kubelet has never reported its status", {
      field,
      help,
    });
  }
  if (ready.status === "Unknown") return explainLostNode(facts, node, ready.lastTransitionTime);
  const since = ageOf(ready.lastTransitionTime, facts.nowMs);
  const hasStopped = ready.message?.includes("shutting down") ?? false;
  return trouble(
    about,
    `is not ready for ${since}: ${ready.message || ready.reason || "no reason is given"}`,
    { field, ...(hasStopped ? { help: [startHelp(node)] } : {}) },
  );
}

function cordon(node: Stored<Node>): Answer | undefined {
  if (node.spec?.unschedulable !== true) return undefined;
  const help = [uncordonHelp(node.metadata.name)];
  const text = "is cordoned: it keeps its pods and accepts no new ones";
  return trouble(nameOf("node", node), text, { field: "spec.unschedulable", help });
}

/** Taints that do not come from conditions or cordoning. Those are explained separately. */
function foreignTaints(node: Stored<Node>): readonly Answer[] {
  return (node.spec?.taints ?? []).flatMap((taint, i) => {
    const isCondition = taint.key.startsWith("node.kubernetes.io/");
    if (isCondition || taint.effect === "PreferNoSchedule") return [];
    return trouble(nameOf("node", node), `accepts only pods that tolerate ${taintText(taint)}`, {
      field: `spec.taints[${i}]`,
      help: [taintHelp(taint, node.metadata.name, "a pod")],
    });
  });
}
