/**
 * Validates the schema of a CustomResourceDefinition. A definition is written several times before
 * it is served, always with the same schema, so a valid schema is not checked again. Call
 * `loadSchemaRules()` first.
 */
import { equalTrees } from "../codec/json-tree.ts";
import { FieldErrors } from "../validation/field-errors.ts";
import type { JSONSchemaProps } from "./json-schema-props.ts";
import { schemaRules } from "./load-schema-rules.ts";

const sound = new WeakSet<JSONSchemaProps>();
/** The most recent valid schemas. An equal schema is not checked again. */
let latest: readonly JSONSchemaProps[] = [];
/** Maximum number of cached schemas. One schema can be megabytes in size. */
const MAX_LATEST = 4;

/** Checks the schema. `path` is its place: `spec.versions[0].schema.openAPIV3Schema`. */
export function checkCustomSchema(props: JSONSchemaProps, path: string, errors: FieldErrors): void {
  if (isKnownValid(props)) return;
  const before = errors.causes.length;
  const steps = schemaRules().checkSchema(props, path, errors);
  while (!steps.next().done);
  if (errors.causes.length === before) cacheAsValid(props);
}

/**
 * Checks the schema in advance, so that `checkCustomSchema()` returns at once if it is valid.
 * Awaits `nextTurn` between parts, so that other work can run.
 */
export async function precheckWithPauses(
  props: JSONSchemaProps,
  nextTurn: () => Promise<unknown>,
): Promise<void> {
  if (isKnownValid(props)) return;
  const errors = new FieldErrors();
  const steps = schemaRules().checkSchema(props, "", errors);
  // Yields first, because parsing the schema has already used this turn of the event loop.
  do await nextTurn();
  while (!steps.next().done);
  if (errors.causes.length === 0) cacheAsValid(props);
}

function isKnownValid(props: JSONSchemaProps): boolean {
  if (sound.has(props)) return true;
  if (!latest.some((one) => equalTrees(one, props))) return false;
  sound.add(props);
  return true;
}

function cacheAsValid(props: JSONSchemaProps): void {
  sound.add(props);
  latest = [props, ...latest.slice(0, MAX_LATEST - 1)];
}
