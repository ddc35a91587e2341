/**
 * Stores the default flow schemas and priority levels, so that administrators can read and change
 * them. Recreates mandatory objects that were deleted. Also updates each schema's condition, which
 * says whether the schema's priority level exists.
 */
import { ifNew, ifUnchanged, type KubeObject, type Resource } from "@sagong/api";
import type { FlowSchema, FlowSchemaCondition } from "@sagong/api/gen/flowcontrol-v1";
import { FLOW_SCHEMA, PRIORITY_LEVEL_CONFIGURATION } from "@sagong/api/kinds";
import { timeText } from "@sagong/api/meta";
import type { ObjectClient } from "@sagong/client";
import { DEFAULT_LEVELS, DEFAULT_SCHEMAS, MANDATORY } from "./default-configuration.ts";

/**
 * `isFirst` is true for the first call since the server's start. Suggested objects that a user
 * deletes are not created again until the next start.
 */
export async function ensureFairnessObjects(
  client: ObjectClient,
  { isFirst, nowMs }: { readonly isFirst: boolean; readonly nowMs: number },
): Promise<void> {
  const levels = await listAndCreateDefaults(
    client,
    PRIORITY_LEVEL_CONFIGURATION,
    DEFAULT_LEVELS,
    isFirst,
  );
  const schemas = await listAndCreateDefaults(client, FLOW_SCHEMA, DEFAULT_SCHEMAS, isFirst);
  const names = new Set(levels.map(({ metadata }) => metadata.name));
  for (const schema of schemas) {
    const level = schema.spec?.priorityLevelConfiguration.name ?? "";
    await setCondition(client, schema, { ...danglingCondition(level, names.has(level)), nowMs });
  }
}

async function listAndCreateDefaults<T extends KubeObject>(
  client: ObjectClient,
  resource: Resource<T>,
  defaults: readonly T[],
  isFirst: boolean,
): Promise<readonly T[]> {
  const { items } = await client.list(resource, { resourceVersion: "0" });
  const names = new Set(items.map(({ metadata }) => metadata.name));
  const missing = defaults.filter(
    ({ metadata: { name = "" } }) => !names.has(name) && (isFirst || MANDATORY.includes(name)),
  );
  const made = missing.map(async (one) => {
    // If another server has created it, that server reports its condition.
    const created = await ifNew(client.create(resource, one));
    return created ? [created] : [];
  });
  return [...items, ...(await Promise.all(made)).flat()];
}

function danglingCondition(level: string, isThere: boolean): FlowSchemaCondition {
  const what = `This FlowSchema references the PriorityLevelConfiguration object named ${JSON.stringify(level)}`;
  return isThere
    ? { type: "Dangling", status: "False", reason: "Found", message: `${what} and it exists` }
    : {
        type: "Dangling",
        status: "True",
        reason: "NotFound",
        message: `${what} but there is no such object`,
      };
}

async function setCondition(
  client: ObjectClient,
  schema: FlowSchema,
  { nowMs, ...condition }: FlowSchemaCondition & { readonly nowMs: number },
): Promise<void> {
  const before = schema.status?.conditions?.find(({ type }) => type === condition.type);
  if (before?.status === condition.status && before?.message === condition.message) return;
  const conditions = [{ ...condition, lastTransitionTime: timeText(nowMs) }];
  // After a conflict, the next round reads the new state.
  await ifUnchanged(
    client.update(FLOW_SCHEMA, { ...schema, status: { conditions } }, { subresource: "status" }),
  );
}
