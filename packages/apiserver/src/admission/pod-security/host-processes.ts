/**
 * Sagong's addition to the level "baseline": a pod must not run as host processes. Nodes enforce
 * this too, because they may choose host processes for a pod that did not request them. Pure.
 */
import { nodeNameOf } from "@sagong/api/access";
import { HOST_PROCESS_CHECK, isHostImage, PROCESS_HANDLER } from "@sagong/api/extensions";
import type { AdmissionRequest } from "../admission.ts";
import { type Check, containersText, matchingContainerNames } from "./violation.ts";

export const hostProcesses: Check = (pod) => {
  const reason = "host processes";
  if (pod.runtimeHandler === PROCESS_HANDLER) {
    const name = JSON.stringify(pod.spec.runtimeClassName);
    const detail = `pod must not use runtime class ${name}, which runs programs of the node's machine`;
    return { reason, detail };
  }
  const names = matchingContainerNames(pod, (_, { image = "" }) => isHostImage(image));
  if (names.length === 0) return undefined;
  const detail = `${containersText(names)} must not use the image "host", which runs programs of the node's machine`;
  return { reason, detail };
};

/**
 * Whether the request is only a node's dry-run check for permission to run host processes in a
 * namespace. Nothing is stored. Only Pod Security handles this check, so an unavailable webhook
 * cannot block the webhook's own pod.
 */
export function isHostProcessCheck({
  operation,
  kind,
  object,
  context,
}: AdmissionRequest): boolean {
  return (
    context.dryRun &&
    operation === "create" &&
    kind.resource === "pods" &&
    object.metadata.generateName === HOST_PROCESS_CHECK &&
    nodeNameOf(context.user) !== undefined
  );
}
