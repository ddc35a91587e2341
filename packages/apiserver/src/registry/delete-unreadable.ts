/** Deletes an object that cannot be decrypted or decoded, without finalizers and admission (KEP-3926). */
import { ApiError, conflict } from "@sagong/api";
import { objectKey } from "../storage/key-path.ts";
import { UnreadableObjectError } from "../storage/unreadable-object-error.ts";
import type { UpdateTarget } from "./guaranteed-update.ts";
import { getStoredOrThrow, type WriteDependencies } from "./write-dependencies.ts";

/** Rejects with `ApiError`: NotFound, or Conflict if the object is readable. */
export async function deleteUnreadable(
  { kind, key, context }: UpdateTarget,
  dependencies: WriteDependencies,
): Promise<void> {
  try {
    await getStoredOrThrow(kind, key, dependencies);
  } catch (error) {
    if (!(error instanceof UnreadableObjectError)) throw error;
    if (context.dryRun) return;
    const note = dependencies.noteOf([kind], context);
    const version = await dependencies.storage.delete(objectKey(kind, key), error.version, note);
    if (version === undefined) throw conflict(kind, key.name);
    return dependencies.recordAuthor(kind, version, context);
  }
  throw new ApiError(
    "Conflict",
    `${kind.resource} "${key.name}" is readable: delete it without ignoreStoreReadErrorWithClusterBreakingPotential`,
  );
}
