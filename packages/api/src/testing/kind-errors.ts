/** Validation errors of a kind as lines, for tests of kinds and types. */
import type { KindDefinition } from "../kinds/kind-definition.ts";
import { validateCreate, validateUpdate } from "../kinds/validate-kind.ts";
import { loadSchema } from "../load-schema.ts";
import type { KubeObject } from "../resource.ts";

/** Takes objects in the form in which their kind stores them. */
export function errorsOf<T extends KubeObject, S extends KubeObject>(
  kind: KindDefinition<T, S>,
  object: S,
  before?: S,
): string[] {
  const validated = { kind, schema: loadSchema(), object };
  const causes = before ? validateUpdate({ ...validated, before }) : validateCreate(validated);
  return causes.map(({ field, message }) => `${field}: ${message}`);
}
