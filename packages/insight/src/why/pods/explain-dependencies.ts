/** Explains a pod that waits for other workloads (`sagong.dev/wait-for`). Pure. */
import { serviceState, WAIT_FOR } from "@sagong/addons/annotations";
import { PODS, type Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { type Answer, nameOf, problemAnswer, withNamespace } from "../answer.ts";
import type { Facts } from "../facts.ts";

export function explainDependencies(
  facts: Facts,
  pod: Stored<Pod>,
  explainPod: (facts: Facts, pod: Stored<Pod>) => Answer,
): Answer {
  const about = nameOf("pod", pod);
  const field = `metadata.annotations[${WAIT_FOR}]`;
  const pods = facts.list(PODS, pod.metadata.namespace) ?? [];
  const state = serviceState(pod, pods);
  if (state.kind !== "blocked") {
    const awaited = pod.metadata.annotations?.[WAIT_FOR] ?? "";
    return problemAnswer(about, `waits until other workloads have started: ${awaited}`, {
      field,
      isTransient: true,
    });
  }
  const failed = pods.find((one) => one === state.pod);
  // If the dependency's pod is also waiting, the reason already includes its chain of dependencies.
  const cause = failed?.spec?.nodeName ? explainPod(facts, failed) : undefined;
  const text = `will not start: it depends on ${state.service}, which ${state.reason}`;
  if (!cause?.isWell) return problemAnswer(about, text, { field, causes: cause ? [cause] : [] });
  const help =
    state.pod.status?.containerStatuses?.[0]?.state?.running === undefined
      ? `to wait for its end, use service_completed_successfully`
      : `give ${state.service} a longer start_period; to start now: kubectl delete ${withNamespace(about, pod)}`;
  return problemAnswer(about, text, { field, help: [help] });
}
