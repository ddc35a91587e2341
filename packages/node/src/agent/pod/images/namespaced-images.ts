/** Rules for the images that no registry has: who may use them, and how long they stay. */
import {
  isNamespacedImage,
  parseNamespacedImage,
  NAMESPACED_IMAGES_HOST,
} from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import { parseImageReference, storedName } from "../../../images/format/image-reference.ts";
import { ImageError } from "../../../images/image-error.ts";
import type { RuntimeImage } from "../../runtime/image-service.ts";

/** The name in the store, if the reference is that of a namespaced image in any spelling. */
export function namespacedNameOf(reference: string): string | undefined {
  try {
    const name = storedName(parseImageReference(reference));
    return isNamespacedImage(name) ? name : undefined;
  } catch (error) {
    if (error instanceof ImageError) return undefined; // The runtime reports an invalid name.
    throw error;
  }
}

/** Returns why a pod of this namespace may not use the namespaced image, or undefined if it may. */
export function namespacedImageRefusal(name: string, namespace: string): string | undefined {
  const own = parseNamespacedImage(name);
  if (!own)
    return `The name is incomplete, expected ${NAMESPACED_IMAGES_HOST}/NAMESPACE/NAME@sha256:…`;
  if (own.namespace === namespace) return undefined;
  return `Only pods of the namespace ${own.namespace} may use this image, and the pod is in ${namespace}`;
}

/** Whether the image has only namespaced names. Pods cannot use it by its id. */
export function isOnlyNamespaced({ tags, digests }: RuntimeImage): boolean {
  return tags.length === 0 && digests.length > 0 && digests.every(isNamespacedImage);
}

/** Whether a pod needs the namespaced image, even if its container has not been created yet. */
export function isNamedByPod(name: string, pods: readonly Pod[]): boolean {
  return pods
    .flatMap(({ spec }) => [spec?.initContainers, spec?.containers, spec?.ephemeralContainers])
    .some((containers) => containers?.some(({ image = "" }) => namespacedNameOf(image) === name));
}

/** Whether garbage collection must spare the image, because no registry could give it back. */
export async function mustKeepNamespacedImage(
  { tags, digests }: RuntimeImage,
  isKept: (name: string) => Promise<boolean>,
): Promise<boolean> {
  const own = digests.filter(isNamespacedImage);
  // With a tag and no name of a registry, the image was also built on this machine.
  if (tags.length > 0 && own.length === digests.length) return true;
  for (const name of own) if (await isKept(name)) return true;
  return false;
}
