/** The fields of a kind that can be owned, depending on the written subresource. */
import type { FieldShape, StructShape } from "./field-shape.ts";
import { changeFieldShapes } from "./field-shape.ts";

/**
 * Fields without an owner: the identity of the object, and values that only the server sets
 * (apimachinery stripmeta.go).
 */
const UNOWNED = new Set(["apiVersion", "kind"]);
const UNOWNED_METADATA = new Set([
  "creationTimestamp",
  "generation",
  "managedFields",
  "name",
  "namespace",
  "resourceVersion",
  "selfLink",
  "uid",
]);
/** Metadata that a write of the status cannot change. */
const KEPT_BY_STATUS = new Set(["deletionTimestamp", "ownerReferences"]);

export interface WriteTarget {
  readonly subresource: string | undefined;
  /**
   * Whether the kind has a `status` subresource. If so, the status can be written only through it.
   */
  readonly hasStatus: boolean;
}

/**
 * Returns the fields that a write can own. A write cannot own fields that the kind's strategy
 * restores. A normal write therefore excludes the status, and a status write excludes everything
 * else.
 */
export function ownableFields(
  object: StructShape,
  { subresource, hasStatus }: WriteTarget,
): StructShape {
  const isStatus = subresource === "status";
  return changeFieldShapes(object, ({ name, shape }): FieldShape | undefined => {
    if (UNOWNED.has(name)) return undefined;
    if (name === "metadata" && shape.type === "struct") {
      return changeFieldShapes(shape, (field) =>
        UNOWNED_METADATA.has(field.name) || (isStatus && KEPT_BY_STATUS.has(field.name))
          ? undefined
          : field.shape,
      );
    }
    if (isStatus) return name === "status" ? shape : undefined;
    return name === "status" && hasStatus && !subresource ? undefined : shape;
  });
}
