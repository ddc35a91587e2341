import type { Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { type Answer, formatList, nameOf, problemAnswer } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { transientFor } from "../unobserved-change.ts";

/** Containers that share a job's work may end this much apart. */
const FINISHING_MS = 300_000;

/** Whether the pod's containers are meant to end. */
export function runsToCompletion({ spec }: Pod): boolean {
  return spec?.restartPolicy === "Never" || spec?.restartPolicy === "OnFailure";
}

/** Explains a pod that does not complete, because only some of its containers have finished. */
export function explainLingering(facts: Facts, pod: Stored<Pod>): Answer | undefined {
  const statuses = pod.status?.containerStatuses ?? [];
  const finished = statuses.find(({ state }) => state?.terminated?.exitCode === 0);
  const running = statuses.filter(({ state }) => state?.running).map(({ name }) => name);
  if (!runsToCompletion(pod) || !finished || running.length === 0) return undefined;
  const names = formatList(running);
  const text = `does not complete: its container ${finished.name} has finished, but ${names} still ${running.length === 1 ? "runs" : "run"}`;
  return problemAnswer(nameOf("pod", pod), text, {
    field: `spec.containers[${pod.spec?.containers.findIndex(({ name }) => name === running[0])}]`,
    help: [
      `a helper ends with the other containers if it is in initContainers, with restartPolicy: Always: move ${names} there`,
    ],
    ...transientFor(facts, finished.state?.terminated?.finishedAt, FINISHING_MS),
  });
}
