/** Explains why a node accepts no pods or is not ready. Pure. */
import type { Stored } from "@sagong/api";
import { FIX_PREFIX, POD_CHECK_CONDITION, SIMULATED } from "@sagong/api/extensions";
import type { Node } from "@sagong/api/gen/core-v1";
import { ageOf, humanDuration } from "@sagong/api/meta";
import { type Answer, nameOf, problemAnswer, healthyAnswer } from "../answer.ts";
import { explainFinalizers } from "../explain-deletion.ts";
import type { Facts } from "../facts.ts";
import { asIntended } from "../remarks.ts";
import { taintHelp, taintText, uncordonHelp } from "../taint-help.ts";
import { explainDrainBlockers } from "./explain-drain.ts";
import { explainLostNode, startHelp } from "./explain-lost-node.ts";
import { explainPressure } from "./explain-pressure.ts";

/** Smallest clock skew that is reported. Tokens tolerate less than this. */
const MIN_AHEAD_MS = 60_000;

export function explainNode(facts: Facts, node: Stored<Node>): Answer {
  const about = nameOf("node", node);
  const causes = [
    explainFinalizers(facts, { about, object: node }),
    explainNodeReadiness(facts, node),
    ...(node.status?.conditions ?? []).map((one) => explainPressure(facts, node, one)),
    explainPodCheck(node),
    explainClock(facts, node),
    ...[explainCordon(facts, node), ...explainCustomTaints(node)].map(
      (one) => one && asIntended(facts, one),
    ),
  ].filter((one) => one !== undefined);
  const [first, ...others] = causes;
  if (!first) return healthyAnswer(about, "is ready and accepts pods");
  return others.length === 0 ? first : { ...first, causes: [...(first.causes ?? []), ...others] };
}

/** Explains why a node is not ready. Undefined if it is ready. */
export function explainNodeReadiness(facts: Facts, node: Stored<Node>): Answer | undefined {
  const about = nameOf("node", node);
  const ready = node.status?.conditions?.find(({ type }) => type === "Ready");
  if (ready?.status === "True") return undefined;
  const field = "status.conditions[type=Ready]";
  if (!ready) {
    const help = ["start its kubelet (in Sagong: sagong node)"];
    return problemAnswer(about, "is not ready: its kubelet has never reported its status", {
      field,
      help,
    });
  }
  if (ready.status === "Unknown") return explainLostNode(facts, node, ready.lastTransitionTime);
  const since = ageOf(ready.lastTransitionTime, facts.nowMs);
  const hasStopped = ready.message?.includes("shutting down") ?? false;
  return problemAnswer(
    about,
    `is not ready for ${since}: ${ready.message || ready.reason || "no reason is given"}`,
    { field, ...(hasStopped ? { help: [startHelp(node)] } : {}) },
  );
}

function explainCordon(facts: Facts, node: Stored<Node>): Answer | undefined {
  if (node.spec?.unschedulable !== true) return undefined;
  const help = [uncordonHelp(node.metadata.name)];
  const text = "is cordoned: it keeps its pods and accepts no new ones";
  const causes = explainDrainBlockers(facts, node.metadata.name);
  return problemAnswer(nameOf("node", node), text, {
    field: "spec.unschedulable",
    help,
    ...(causes.length > 0 && { causes }),
  });
}

/**
 * Taints that do not come from conditions or cordoning. Conditions and cordoning are explained
 * separately. The taint of simulated nodes is no problem.
 */
function explainCustomTaints(node: Stored<Node>): readonly Answer[] {
  return (node.spec?.taints ?? []).flatMap((taint, i) => {
    const isCondition = taint.key.startsWith("node.kubernetes.io/");
    if (isCondition || taint.key === SIMULATED || taint.effect === "PreferNoSchedule") return [];
    return problemAnswer(
      nameOf("node", node),
      `accepts only pods that tolerate ${taintText(taint)}`,
      {
        field: `spec.taints[${i}]`,
        help: [taintHelp(taint, node.metadata.name, "a pod")],
      },
    );
  });
}

/**
 * Explains a node whose clock is ahead of this machine's. A clock that is behind cannot be detected
 * here: the node's last report just looks old, as if the store took no writes. Running `why` on the
 * node's machine detects that case.
 */
function explainClock({ nowMs }: Facts, node: Stored<Node>): Answer | undefined {
  const ready = node.status?.conditions?.find(({ type }) => type === "Ready");
  const aheadMs = Date.parse(ready?.lastHeartbeatTime ?? "") - nowMs;
  if (Number.isNaN(aheadMs) || aheadMs < MIN_AHEAD_MS) return undefined;
  const text = `has a clock that is ${humanDuration(aheadMs)} ahead of this machine's`;
  return problemAnswer(nameOf("node", node), text, {
    field: "status.conditions[type=Ready].lastHeartbeatTime",
    help: [
      "synchronize the clocks of both machines (NTP): each may refuse tokens and certificates that the other has issued",
    ],
  });
}

/** Explains a node whose pod check has failed. */
function explainPodCheck(node: Stored<Node>): Answer | undefined {
  const failed = node.status?.conditions?.find(({ type }) => type === POD_CHECK_CONDITION);
  if (failed?.status !== "True") return undefined;
  const lines = (failed.message ?? "").split("\n");
  const fixes = lines.filter((line) => line.startsWith(FIX_PREFIX));
  const evidence = lines.filter((line) => !fixes.includes(line));
  return problemAnswer(nameOf("node", node), "has failed its pod check, so its pods may not work", {
    field: `status.conditions[type=${POD_CHECK_CONDITION}]`,
    evidence,
    help: [
      ...fixes.map((line) => `as root on the node's machine: ${line.slice(FIX_PREFIX.length)}`),
      "check the node's machine: sagong doctor",
    ],
  });
}
