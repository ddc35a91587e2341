/** Finds the pods that hold a claim which a waiting pod needs for itself. Pure. */
import { PERSISTENT_VOLUME_CLAIMS, PODS, type Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { hasEnded, volumeClaimNames } from "@sagong/api/types";
import { type Answer, nameOf, problemAnswer } from "../answer.ts";
import type { Facts } from "../facts.ts";

/** ReadWriteOncePod keeps a pod from getting a node, and ReadWriteOnce from starting on another one. */
export function explainHeldClaims(facts: Facts, pod: Stored<Pod>): Answer | undefined {
  const { namespace } = pod.metadata;
  const node = pod.spec?.nodeName;
  const mode = node ? "ReadWriteOnce" : "ReadWriteOncePod";
  const causes = volumeClaimNames(pod).flatMap((name) => {
    const claim = facts.get(PERSISTENT_VOLUME_CLAIMS, { namespace, name });
    if (claim?.spec?.accessModes?.join() !== mode) return [];
    const holder = (facts.list(PODS, namespace) ?? []).find(
      (one) =>
        one.spec?.nodeName &&
        one.spec.nodeName !== node &&
        (node ? one.status?.phase === "Running" : !hasEnded(one)) &&
        volumeClaimNames(one).includes(name),
    );
    if (!holder) return [];
    const text = `is held by ${nameOf("pod", holder)} on node/${holder.spec?.nodeName}, and ${mode} allows only one ${node ? "node" : "pod"}`;
    return problemAnswer(nameOf("persistentvolumeclaim", claim), text, {
      field: "spec.accessModes",
      help: ["use a claim for each pod, or the strategy Recreate if one pod replaces the other"],
    });
  });
  const [first] = causes;
  return first && problemAnswer(nameOf("pod", pod), `waits for ${first.about}`, { causes });
}
