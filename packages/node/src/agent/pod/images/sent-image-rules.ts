/** Rules for the images that were sent to nodes: who may use them, and how long they stay. */
import { isSentImage, parseSentImage, SENT_IMAGES_HOST } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import { parseImageReference, storedName } from "../../../images/format/image-reference.ts";
import { ImageError } from "../../../images/image-error.ts";
import type { RuntimeImage } from "../../runtime/image-service.ts";

/** The name in the store, if the reference is that of a sent image in any spelling. */
export function sentNameOf(reference: string): string | undefined {
  try {
    const name = storedName(parseImageReference(reference));
    return isSentImage(name) ? name : undefined;
  } catch (error) {
    if (error instanceof ImageError) return undefined; // The runtime reports an invalid name.
    throw error;
  }
}

/** Returns why a pod of this namespace may not use the sent image, or undefined if it may. */
export function sentImageRefusal(name: string, namespace: string): string | undefined {
  const sent = parseSentImage(name);
  if (!sent) return `The name is incomplete, expected ${SENT_IMAGES_HOST}/NAMESPACE/NAME@sha256:…`;
  if (sent.namespace === namespace) return undefined;
  return `Only pods of the namespace ${sent.namespace} may use this image, and the pod is in ${namespace}`;
}

/** Whether the image is on the node only because it was sent. Pods cannot use it by its id. */
export function isOnlySent({ tags, digests }: RuntimeImage): boolean {
  return tags.length === 0 && digests.length > 0 && digests.every(isSentImage);
}

/** Whether a pod needs the sent image, even if its container has not been created yet. */
export function isNamedByPod(name: string, pods: readonly Pod[]): boolean {
  return pods
    .flatMap(({ spec }) => [spec?.initContainers, spec?.containers, spec?.ephemeralContainers])
    .some((containers) => containers?.some(({ image = "" }) => sentNameOf(image) === name));
}

/** Whether garbage collection must spare the image, because no registry could give it back. */
export async function mustKeepSentImage(
  { tags, digests }: RuntimeImage,
  isKept: (name: string) => Promise<boolean>,
): Promise<boolean> {
  const sent = digests.filter(isSentImage);
  // With a tag and no name of a registry, the image was also built on this machine.
  if (tags.length > 0 && sent.length === digests.length) return true;
  for (const name of sent) if (await isKept(name)) return true;
  return false;
}
