/**
 * Loads the schema rules on demand. The pattern and expression libraries would add a third to a
 * process's load time. A process that may need them calls `loadSchemaRules()` first, and then
 * validates synchronously.
 */
import { assert } from "@sagong/base";
import type { checkSchema } from "./check-schema.ts";
import type { ObjectRules } from "./object-rules.ts";

interface SchemaRules {
  readonly checkSchema: typeof checkSchema;
  readonly ObjectRules: typeof ObjectRules;
}

let loaded: SchemaRules | undefined;

export async function loadSchemaRules(): Promise<void> {
  if (loaded) return;
  const [check, objects] = await Promise.all([
    import("./check-schema.ts"),
    import("./object-rules.ts"),
  ]);
  loaded = { checkSchema: check.checkSchema, ObjectRules: objects.ObjectRules };
}

export function schemaRules(): SchemaRules {
  assert(loaded !== undefined, "a schema is used before loadSchemaRules() has resolved");
  return loaded;
}
