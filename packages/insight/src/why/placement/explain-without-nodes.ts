/** Explains a waiting pod to a user who may not read the nodes or their pods. Pure. */
import type { Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { podRequests } from "@sagong/scheduler/framework";
import { type Answer, formatList, nameOf, problemAnswer } from "../answer.ts";
import { amountText } from "./amount-text.ts";

/** The scheduler's message names the obstacles. The pod has the values that they are about. */
export function explainWithoutNodes(pod: Stored<Pod>): Answer {
  const condition = pod.status?.conditions?.find(({ type }) => type === "PodScheduled");
  const [told = ""] = condition?.message?.split(/\. (?:no new claims|preemption:)/) ?? [];
  const amounts = Object.entries(podRequests(pod))
    .filter(([name]) => told.includes(`Insufficient ${name}`))
    .map(([name, amount]) => `${amountText(name, amount)} ${name}`);
  const labels = Object.entries(pod.spec?.nodeSelector ?? {}).map((label) => label.join("="));
  const needs = [...amounts, ...(told.includes("node affinity/selector") ? labels : [])];
  const node = needs.length > 0 ? `a node with ${formatList(needs, needs.length)}` : "a node";
  const text = `waits for ${node}${told && `: ${told}`}`;
  return problemAnswer(nameOf("pod", pod), text, { field: "spec.nodeName", causeKey: text });
}
