/**
 * Finds pods that run as host processes because their image is not available. Such pods can be
 * ready without running the programs in their image. Pure.
 */
import { NODES, type Stored } from "@sagong/api";
import { isHostImage, PROCESS_HANDLER } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import { type Answer, nameOf, healthyAnswer } from "../answer.js";
import type { Facts } from "../facts.js";
import { mergeSimilarAnswers } from "../similar-answers.js";

/** Prefix of `containerID` and `containerRuntimeVersion` under the host-process runtime. */
const PROCESS = `${PROCESS_HANDLER}://`;

/** Extends an answer with the pods that run without their image. Identical entries are merged. */
export function withMissingImages(
  facts: Facts,
  answer: Answer,
  pods: readonly Stored<Pod>[],
): Answer {
  const found = mergeSimilarAnswers(pods.flatMap((pod) => explainMissingImage(facts, pod) ?? []));
  return found.length === 0 ? answer : { ...answer, causes: [...(answer.causes ?? []), ...found] };
}

function explainMissingImage(facts: Facts, pod: Stored<Pod>): Answer | undefined {
  const { spec, status } = pod;
  const statuses = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  if (!statuses.some(({ containerID }) => containerID?.startsWith(PROCESS))) return undefined;
  const images = new Set(statuses.map(({ image }) => image).filter((one) => !isHostImage(one)));
  // A RuntimeClass can request processes, and some nodes run all pods as processes.
  if (images.size === 0 || spec?.runtimeClassName !== undefined) return undefined;
  const node = facts.get(NODES, { name: spec?.nodeName ?? "" });
  const version = node?.status?.nodeInfo?.containerRuntimeVersion ?? PROCESS;
  if (version.startsWith(PROCESS)) return undefined;
  const which = images.size === 1 ? "its image" : "one of its images";
  return healthyAnswer(
    nameOf("pod", pod),
    `runs as a process of its machine, because ${which} is not available: ${[...images].join(", ")}`,
  );
}
