/** Sends an edited object as a patch, and keeps what other clients have changed meanwhile. */
import { isApiError, type KubeObject } from "@sagong/api";
import { changedFields, type FieldChange, fieldChangeText } from "@sagong/api/patch";
import type { Schema } from "@sagong/api/schema";
import { keyIn, type ServerResource } from "./discovery.ts";
import { ObjectError } from "./object-error.ts";
import type { ObjectSession } from "./object-session.ts";
import { explainRefusal } from "./refused-patch.ts";
import { strategicTypeOf, threeWayPatch } from "./three-way-patch.ts";
import { MAX_WRITE_ATTEMPTS } from "./undo/rebase-on-status.ts";
import { revertFields } from "./undo/revert-fields.ts";

export interface Edit {
  readonly resource: ServerResource;
  /** The object when the edit began. */
  readonly before: KubeObject;
  readonly after: KubeObject;
}

export interface EditOptions {
  readonly schema: Schema;
  readonly fieldManager: string;
  /** Called before the edit overwrites the changes of others. Default: throws `ObjectError`. */
  readonly onClash?: (clashes: readonly FieldChange[]) => void;
}

/**
 * Resolves with the new object, or with undefined if nothing changes. Rejects with `ObjectError` if
 * somebody else has changed an edited field.
 */
export async function patchEdited(
  { calls }: Pick<ObjectSession, "calls">,
  edit: Edit,
  { schema, fieldManager, onClash = refuse }: EditOptions,
): Promise<KubeObject | undefined> {
  const { resource, before } = edit;
  const { namespace, name = "" } = before.metadata;
  const key = keyIn(namespace, { resource, name });
  const typeName = strategicTypeOf(schema, resource);
  const type = typeName === undefined ? "merge" : "strategic-merge";
  for (let attempt = 1; ; attempt++) {
    const current = await calls.get(resource, key);
    const changes = threeWayPatch(
      { original: current, modified: mergeEdit(edit, current, onClash), current },
      typeName === undefined ? undefined : { schema, typeName },
    );
    if (!changes) return undefined;
    // A patch replaces some lists as a whole, so it is right only for this version.
    const { resourceVersion } = current.metadata;
    const patch = { ...changes, metadata: { ...Object(changes["metadata"]), resourceVersion } };
    try {
      return await calls.patch(resource, key, {
        type,
        patch,
        fieldManager,
        fieldValidation: "Strict",
      });
    } catch (error) {
      if (!isApiError(error, "Conflict") || attempt === MAX_WRITE_ATTEMPTS)
        throw explainRefusal(error, { resource, name, object: edit.after });
    }
  }
}

/** Makes the edit in the current object. That is the same as to revert the opposite edit. */
function mergeEdit({ before, after }: Edit, current: KubeObject, onClash: typeof refuse): unknown {
  if (current.metadata.uid !== before.metadata.uid)
    throw new ObjectError("the object was deleted and created again since you began to edit it");
  const [merged, forced] = [false, true].map((overwrites) =>
    revertFields(current, { before: after, after: before, overwrites }),
  );
  const clashes = changedFields(merged, forced);
  if (clashes.length === 0) return merged;
  onClash(clashes);
  return forced;
}

function refuse(clashes: readonly FieldChange[]): void {
  const fields = clashes.map((clash) => fieldChangeText(clash)).join("; ");
  throw new ObjectError(
    `somebody else has changed a field that you edit, and you would overwrite it: ${fields}. To keep their value, type it in place of yours. To keep yours, cancel this edit, and type it in a new one`,
  );
}
