/** Sends an edited object as a patch, so that concurrent changes by other clients are kept. */
import type { KubeObject } from "@sagong/api";
import type { Schema } from "@sagong/api/schema";
import { keyIn, type ServerResource } from "./discovery.ts";
import type { ObjectSession } from "./object-session.ts";
import { strategicTypeOf, threeWayPatch } from "./three-way-patch.ts";

export interface Edit {
  readonly resource: ServerResource;
  /** The object when the edit began. */
  readonly before: KubeObject;
  readonly after: KubeObject;
}

export interface EditOptions {
  readonly schema: Schema;
  readonly fieldManager: string;
  readonly dryRun?: boolean;
}

/** Resolves with the new object, or with undefined if nothing was edited. */
export async function patchEdited(
  { calls }: Pick<ObjectSession, "calls">,
  { resource, before, after }: Edit,
  { schema, fieldManager, dryRun }: EditOptions,
): Promise<KubeObject | undefined> {
  const typeName = strategicTypeOf(schema, resource);
  const patch = threeWayPatch(
    { original: before, modified: after, current: before },
    typeName === undefined ? undefined : { schema, typeName },
  );
  if (!patch) return undefined;
  const { namespace, name = "" } = before.metadata;
  const type = typeName === undefined ? "merge" : "strategic-merge";
  return calls.patch(resource, keyIn(namespace, { resource, name }), {
    type,
    patch,
    fieldManager,
    dryRun,
  });
}
