/** Saves edited objects, and previews what saving would change. */
import { isApiError, type KubeObject, keyOf } from "@sagong/api";
import { loadSchema } from "@sagong/api/load-schema";
import { changedFields, fieldChangeText } from "@sagong/api/patch";
import { type Edit, ObjectError, parseManifests, patchEdited } from "@sagong/client/objects";
import { copyCluster, predictChange, put } from "@sagong/insight/fork";
import type { EditedObject, EditPlan } from "../../protocol/objects.ts";
import type { ClusterAccess } from "../cluster-access.ts";
import { FIELD_MANAGER } from "./act-on-object.ts";
import { findConflicts } from "./find-conflicts.ts";

/**
 * Maximum attempts to save while other clients keep changing the object, for example its status.
 */
const MAX_ATTEMPTS = 5;

export async function planEdit(edited: EditedObject, cluster: ClusterAccess): Promise<EditPlan> {
  const { session } = cluster;
  const edit = await readEdit(edited, cluster);
  const current = await readCurrent(edit, cluster);
  const options = { schema: loadSchema(), fieldManager: FIELD_MANAGER, dryRun: true };
  const after = await patchEdited(session, edit, options);
  const changes = after ? changedFields(current, after) : [];
  if (!after || changes.length === 0) return { changes };
  const outcome = await predictChange(
    await copyCluster(session, [after.metadata.namespace ?? session.namespace]),
    put(edit.resource, after),
  );
  return { changes, outcome };
}

/** Keeps concurrent changes that other clients made to other fields. */
export async function saveEdit(edited: EditedObject, cluster: ClusterAccess): Promise<object> {
  const options = { schema: loadSchema(), fieldManager: FIELD_MANAGER };
  const edit = await readEdit(edited, cluster);
  for (let attempt = 1; ; attempt++) {
    const current = await readCurrent(edit, cluster);
    try {
      await patchEdited(cluster.session, withVersionPrecondition(current, edit), options);
      return {};
    } catch (error) {
      if (!isApiError(error, "Conflict") || attempt === MAX_ATTEMPTS) throw error;
    }
  }
}

/** Reads the object. Rejects with `ObjectError` if others have changed the edited fields. */
async function readCurrent(
  { resource, before, after }: Edit,
  { session }: ClusterAccess,
): Promise<KubeObject> {
  const current = await session.calls.get(resource, keyOf(before));
  if (current.metadata.uid !== before.metadata.uid) {
    throw new ObjectError("the object was deleted and created again since you began to edit it");
  }
  const [conflict] = findConflicts({ before, after, current });
  if (!conflict) return current;
  throw new ObjectError(
    `somebody else has changed a field that you edit: ${fieldChangeText(conflict)}. Enter the same value to keep it, or cancel and edit the present object`,
  );
}

/**
 * Adds the object's version to the edit, so that the server refuses it after a concurrent change.
 */
function withVersionPrecondition({ metadata }: KubeObject, edit: Edit): Edit {
  const at = (object: KubeObject, resourceVersion: string | undefined): KubeObject => ({
    ...object,
    metadata: { ...object.metadata, resourceVersion },
  });
  const { before, after } = edit;
  return { ...edit, before: at(before, undefined), after: at(after, metadata.resourceVersion) };
}

async function readEdit(edited: EditedObject, cluster: ClusterAccess): Promise<Edit> {
  const { resource } = await cluster.locate(edited);
  const [before, after] = [readObject(edited.before), readObject(edited.after)];
  if (identityOf(before) === identityOf(after)) return { resource, before, after };
  throw new ObjectError(
    `the object is now ${identityOf(after)}, expected ${identityOf(before)}: kind, namespace and name must stay as they are`,
  );
}

function readObject(yaml: string): KubeObject {
  const [manifest, ...others] = parseManifests(yaml, "the edited object");
  if (manifest instanceof ObjectError) throw manifest;
  if (manifest && others.length === 0) return manifest.object;
  throw new ObjectError(`expected one object, found ${others.length + (manifest ? 1 : 0)}`);
}

function identityOf({ apiVersion = "", kind = "", metadata }: KubeObject): string {
  const { namespace, name = "" } = metadata;
  return [apiVersion, kind, ...(namespace === undefined ? [] : [namespace]), name].join(" ");
}
