/** Creates and reads references between objects. */
import { apiVersionOf, type KubeObject, type Resource, type Stored } from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import type { ObjectReference, PodTemplateSpec } from "@sagong/api/gen/core-v1";
import type { OwnerReference } from "@sagong/api/gen/meta-v1";
import { safeEncode } from "@sagong/api/meta";
import { hashText } from "@sagong/base";

export function controllerRef(
  owner: Stored,
  kind: { readonly apiVersion: string; readonly kind: string },
): OwnerReference {
  return {
    ...kind,
    name: owner.metadata.name,
    uid: owner.metadata.uid,
    controller: true,
    blockOwnerDeletion: true,
  };
}

/** Builds the reference by which an event names its object. */
export function referenceTo(resource: Resource, { metadata }: KubeObject): ObjectReference {
  const { name, namespace, uid } = metadata;
  return { apiVersion: apiVersionOf(resource), kind: resource.kind, name, namespace, uid };
}

export function controllerOf(object: KubeObject): OwnerReference | undefined {
  return object.metadata.ownerReferences?.find(({ controller }) => controller === true);
}

/** Whether the object is being deleted. */
export function isBeingDeleted({ metadata }: KubeObject): boolean {
  return metadata.deletionTimestamp !== undefined;
}

/**
 * Hashes a template. The hash goes into the names of objects created from the template. A collision
 * count changes the hash.
 */
export function templateHash(template: PodTemplateSpec | undefined, collisionCount = 0): string {
  return safeEncode(hashText(writeJson(template) + collisionCount));
}
