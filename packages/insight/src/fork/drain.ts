/** Drains a node of a fork like `kubectl drain --ignore-daemonsets`. */
import { isApiError, keyOf, NODES, PODS, type Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { hasEnded } from "@sagong/api/types";
import { quoteIfNeeded } from "@sagong/base";
import { controllerOf } from "@sagong/client/controller";
import { type Answer, nameOf, problemAnswer } from "../why/answer.ts";
import { mergeSimilarAnswers } from "../why/similar-answers.ts";
import { changeOf } from "./changes.ts";
import type { ClusterFork } from "./cluster-fork.ts";
import type { Change } from "./predict-change.ts";
import { advanceUntilSettled } from "./virtual-time.ts";

const MIRROR_POD = "kubernetes.io/config.mirror";

/**
 * Cordons the node, and then evicts each pod when its disruption budget allows this. Pods for which
 * kubectl needs a flag are reported, and then evicted as with that flag.
 */
export function drain(name: string): Change {
  return changeOf([{ resource: NODES, key: { name } }], async (fork) => {
    const { client, clock } = fork;
    await client.patch(NODES, { name }, { spec: { unschedulable: true } }, { type: "merge" });
    const unconfirmed = explainRefusals(name, podsToEvict(fork, name));
    for (let before = Number.POSITIVE_INFINITY; ;) {
      const refused: Answer[] = [];
      for (const pod of podsToEvict(fork, name)) {
        const why = await advanceUntilSettled(clock, evict(fork, pod));
        if (why !== undefined) refused.push(why);
      }
      if (refused.length === 0 || refused.length >= before) return [...refused, ...unconfirmed];
      before = refused.length;
      await fork.runUntilStable();
    }
  });
}

function podsToEvict({ pods }: ClusterFork, name: string): readonly Stored<Pod>[] {
  return pods.list().filter((pod) => {
    const { deletionTimestamp, annotations = {} } = pod.metadata;
    const stays = controllerOf(pod)?.kind === "DaemonSet" || MIRROR_POD in annotations;
    return pod.spec?.nodeName === name && !stays && !hasEnded(pod) && !deletionTimestamp;
  });
}

/** The pods because of which kubectl evicts nothing, unless it gets a flag. */
function explainRefusals(node: string, pods: readonly Stored<Pod>[]): readonly Answer[] {
  const bare = pods.filter((pod) => !controllerOf(pod));
  const withData = pods.filter(({ spec }) => spec?.volumes?.some(({ emptyDir }) => emptyDir));
  const flags = [
    "--ignore-daemonsets",
    ...(bare.length > 0 ? ["--force"] : []),
    ...(withData.length > 0 ? ["--delete-emptydir-data"] : []),
  ];
  const help = [`to accept the loss: kubectl drain ${quoteIfNeeded(node)} ${flags.join(" ")}`];
  const refusal = (text: string, field: string) => (pod: Stored<Pod>) =>
    problemAnswer(nameOf("pod", pod), text, { field, help });
  const noController = `has no controller: kubectl drain refuses node/${node} without --force, and then nothing replaces the pod`;
  const hasData = `has data in an emptyDir: kubectl drain refuses node/${node} without --delete-emptydir-data`;
  return mergeSimilarAnswers([
    ...bare.map(refusal(noController, "metadata.ownerReferences")),
    ...withData.map(refusal(hasData, "spec.volumes")),
  ]);
}

/** Evicts a pod. Resolves with the reason if the eviction is refused. */
async function evict({ client }: ClusterFork, pod: Stored<Pod>): Promise<Answer | undefined> {
  const { name, namespace } = pod.metadata;
  const body = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name, namespace } };
  try {
    await client.createSubresource(PODS, keyOf(pod), "eviction", body);
    return undefined;
  } catch (error) {
    if (!isApiError(error)) throw error;
    if (error.reason === "NotFound") return undefined;
    const why = error.details?.causes?.[0]?.message ?? error.message;
    // The server also refuses pods with several budgets.
    const isExhausted = error.reason === "TooManyRequests";
    return problemAnswer(
      nameOf("pod", pod),
      `does not leave node/${pod.spec?.nodeName ?? ""}: ${why}`,
      isExhausted ? { help: ["one more replica, or a budget that lets one go"] } : {},
    );
  }
}
