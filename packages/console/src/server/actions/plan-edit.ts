/** Plans to save an edited object, with the code of `sagong edit`. */
import type { KubeObject } from "@sagong/api";
import { loadSchema } from "@sagong/api/load-schema";
import { changedFields, type FieldChange } from "@sagong/api/patch";
import {
  ObjectError,
  type ObjectSession,
  parseManifests,
  patchEdited,
} from "@sagong/client/objects";
import { copyCluster, predictChange, put } from "@sagong/insight/fork";
import type { Intents } from "../../protocol/actions.ts";
import { encodingNotes, restartNotes } from "./data-notes.ts";
import { conflictsOf, FIELD_MANAGER, type Plan, type Planning, stepOf } from "./plan.ts";

export async function planEdit(intent: Intents["edit"], planning: Planning): Promise<Plan> {
  const { resource, key } = await planning.locate(intent.place);
  const { session } = planning;
  const [before, after] = [readObject(intent.before), readObject(intent.after)];
  if (identityOf(before) !== identityOf(after)) {
    throw new ObjectError(
      `the object is now ${identityOf(after)}, expected ${identityOf(before)}: kind, namespace and name must stay as they are`,
    );
  }
  let deeds: readonly string[] = [];
  const onClash = (clashes: readonly FieldChange[]): void => {
    deeds = clashes.map(({ field }) => `changed ${field}`);
  };
  const options = { schema: loadSchema(), fieldManager: FIELD_MANAGER, onClash };
  const write = (writer: ObjectSession): Promise<KubeObject | undefined> =>
    patchEdited(writer, { resource, before, after }, options);
  const current = await session.calls.get(resource, key);
  const saved = await write(session);
  const step = stepOf({ resource, key, current }, changedFields(current, saved ?? current), write);
  const namespaces = [key.namespace ?? session.namespace];
  return {
    steps: [{ ...step, notes: encodingNotes(current, saved) }],
    ...conflictsOf(step.about, deeds, intent.force),
    notes: saved ? await restartNotes(session, { resource, key, object: saved }) : [],
    predict:
      saved &&
      (async () => predictChange(await copyCluster(session, namespaces), put(resource, saved))),
  };
}

function readObject(yaml: string): KubeObject {
  const [manifest, ...others] = parseManifests(yaml, "the edited object");
  if (manifest instanceof ObjectError) throw manifest;
  if (manifest && others.length === 0) return manifest.object;
  throw new ObjectError(`expected one object, found ${others.length + (manifest ? 1 : 0)}`);
}

function identityOf({ apiVersion, kind, metadata: { namespace, name } }: KubeObject): string {
  return [apiVersion, kind, namespace, name].filter(Boolean).join(" ");
}
