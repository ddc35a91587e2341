/** Deletes the objects of a definition that is being deleted. */
import { isApiError, keyOf } from "@sagong/api";
import type { KindDefinition, WithParts } from "@sagong/api/kinds";
import { SERVER_CONTEXT } from "../admission/write-context.js";
import type { Registry } from "../registry/registry.js";
import { resourcePrefix } from "../storage/key-path.js";
import type { Storage } from "../storage/storage.js";

/** Resolves with the number of objects that still exist. Rejects with `ApiError`. */
export async function deleteInstances(
  kind: KindDefinition<WithParts>,
  { registry, storage }: { readonly registry: Registry; readonly storage: Storage },
): Promise<number> {
  // Reads the stored versions, because no conversion is needed.
  const prefix = resourcePrefix(kind);
  const { items } = await storage.list(prefix);
  for (const { object } of items) {
    const { deletionTimestamp, uid } = object.metadata;
    if (deletionTimestamp !== undefined) continue;
    try {
      await registry.delete(kind, keyOf(object), { uid }, SERVER_CONTEXT);
    } catch (error) {
      if (!isApiError(error, "Conflict", "NotFound")) throw error;
    }
  }
  return items.length === 0 ? 0 : (await storage.list(prefix)).items.length;
}
