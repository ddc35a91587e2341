/** Adds to the answer about a pod without a node what a node autoscaler does about it. Pure. */
import { CONFIG_MAPS, type Stored } from "@sagong/api";
import type { Event, Pod } from "@sagong/api/gen/core-v1";
import type { Answer } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { transientFor } from "../unobserved-change.ts";
import { AUTOSCALER_STATUS, findNodeAutoscaler, type NodeAutoscaler } from "./node-autoscaler.ts";

/** By default, both programs give up on a new node after this time. */
const PROVISIONING_MS = 15 * 60_000;

interface Decision {
  readonly by: NodeAutoscaler;
  readonly addsNode: boolean;
}

/** By the component and the reason of an event. */
const DECISIONS: ReadonlyMap<string, Decision> = new Map([
  ["cluster-autoscaler TriggeredScaleUp", { by: "Cluster Autoscaler", addsNode: true }],
  ["cluster-autoscaler NotTriggerScaleUp", { by: "Cluster Autoscaler", addsNode: false }],
  ["karpenter Nominated", { by: "Karpenter", addsNode: true }],
  ["karpenter FailedScheduling", { by: "Karpenter", addsNode: false }],
]);

export function withNodeAutoscaler(facts: Facts, pod: Stored<Pod>, answer: Answer): Answer {
  const { conditions = [], nominatedNodeName } = pod.status ?? {};
  const refusal = conditions.find(({ reason }) => reason === "Unschedulable");
  if (!facts.isForeign || facts.isPrediction || !refusal || nominatedNodeName) return answer;
  const event = facts.events(pod).findLast(decisionOf);
  const decision = event && decisionOf(event);
  if (!decision) {
    const status = facts.get(CONFIG_MAPS, AUTOSCALER_STATUS);
    const name = findNodeAutoscaler({ resources: facts.resources, status });
    return name ? { ...answer, text: `${answer.text}; ${name} may add a node` } : answer;
  }
  const { by, addsNode } = decision;
  return {
    ...answer,
    text: `${answer.text}; ${by} ${addsNode ? "has asked for a" : "cannot add a suitable"} node`,
    evidence: [...(answer.evidence ?? []), event.message ?? ""],
    ...(addsNode && transientFor(facts, refusal.lastTransitionTime, PROVISIONING_MS)),
  };
}

function decisionOf({ source, reportingComponent, reason }: Event): Decision | undefined {
  return DECISIONS.get(`${source?.component || reportingComponent} ${reason}`);
}
