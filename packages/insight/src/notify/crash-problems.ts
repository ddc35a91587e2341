/** Finds the services of one namespace whose containers crash. Pure. */
import { PODS, type Stored } from "@sagong/api";
import type { ContainerStatus, Pod } from "@sagong/api/gen/core-v1";
import { hasEnded } from "@sagong/api/types";
import type { Answer } from "../why/answer.ts";
import type { Facts } from "../why/facts.ts";
import { endedWithNode, explainContainer } from "../why/pods/explain-container.ts";
import { podTemplate } from "../why/pods/pod-template.ts";
import type { Problem } from "./plan-deliveries.ts";

/** A problem lasts this long after a crash, so that a service which keeps crashing is sent once. */
const QUIET_MS = 3_600_000;

/** Covers the pods of deployments, stateful sets and daemon sets. */
export function findCrashes(facts: Facts, namespace: string): readonly Problem[] {
  const crashed = (facts.list(PODS, namespace) ?? []).filter(
    (pod) =>
      pod.metadata.deletionTimestamp === undefined &&
      !hasEnded(pod) &&
      pod.status?.containerStatuses?.some((status) => hasCrashed(status, facts.nowMs)),
  );
  const byWorkload = Map.groupBy(crashed, (pod) => podTemplate(facts, pod)?.workload.metadata.name);
  return [...byWorkload].flatMap(([name, pods]) => {
    if (name === undefined) return [];
    const [answer] = pods.flatMap((pod) => explainCrashes(facts, pod));
    return { kind: "service-crashed", name, answer };
  });
}

function hasCrashed({ state, lastState }: ContainerStatus, nowMs: number): boolean {
  const { exitCode = 0, finishedAt = "" } = state?.terminated ?? lastState?.terminated ?? {};
  return exitCode !== 0 && (!state?.running || nowMs - Date.parse(finishedAt) < QUIET_MS);
}

function explainCrashes(facts: Facts, pod: Stored<Pod>): readonly Answer[] {
  return (pod.spec?.containers ?? []).flatMap((container, at) => {
    const status = pod.status?.containerStatuses?.find(({ name }) => name === container.name);
    const placed = { pod, container, place: `spec.containers[${at}]`, status };
    const answer = explainContainer(facts, placed);
    return answer?.exitCode && !endedWithNode(facts, placed) ? answer : [];
  });
}
