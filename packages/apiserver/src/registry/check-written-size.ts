/** Checks the size of an object during a write, because patches and defaults can make it grow. */
import { isApiError, type KubeObject } from "@sagong/api";
import { checkManagedFieldsSize, checkObjectSize } from "@sagong/api/codec";

/**
 * Checks the size of either an object without its managed fields, or the managed fields alone.
 * Throws `ApiError` if a limit is exceeded, unless the stored object also exceeds a limit. Earlier
 * releases stored such objects, and users must be able to remove their finalizers.
 */
export function checkWrittenSize(
  part: "object" | "managedFields",
  object: KubeObject,
  before?: KubeObject,
): void {
  try {
    if (part === "object") checkObjectSize(object, "the resulting object");
    else checkManagedFieldsSize(object.metadata.managedFields);
  } catch (error) {
    if (!before || isWithinLimits(before)) throw error;
  }
}

function isWithinLimits(object: KubeObject): boolean {
  try {
    checkObjectSize(object, "the stored object");
    return true;
  } catch (error) {
    if (!isApiError(error)) throw error;
    return false;
  }
}
