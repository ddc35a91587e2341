/**
 * Finds pods that run as host processes in place of their images. Such pods can be
 * ready without running the programs in their image. Pure.
 */
import { NODES, type Stored } from "@sagong/api";
import { PROCESS_HANDLER, skippedImages } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import { type Answer, nameOf, healthyAnswer } from "../answer.js";
import type { Facts } from "../facts.js";
import { asDoubt } from "../remarks.js";
import { mergeSimilarAnswers } from "../similar-answers.js";

/** Prefix of `containerRuntimeVersion` under the host-process runtime. */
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
  const images = skippedImages(pod);
  if (images.length === 0) return undefined;
  const node = facts.get(NODES, { name: pod.spec?.nodeName ?? "" });
  const version = node?.status?.nodeInfo?.containerRuntimeVersion;
  const about = nameOf("pod", pod);
  const text = "has no container: it runs as a process of its machine";
  const names = images.join(", ");
  // Some nodes run all pods as processes. A summary of the cluster need not list each of them.
  if (version === undefined || version.startsWith(PROCESS))
    return healthyAnswer(about, `${text}, not from ${names}`);
  const which = images.length === 1 ? "its image" : "one of its images";
  return asDoubt(healthyAnswer(about, `${text}, because ${which} is not available: ${names}`));
}
