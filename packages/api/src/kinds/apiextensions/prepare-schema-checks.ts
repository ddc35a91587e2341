/**
 * Runs the slow part of a definition's validation in advance, in several turns of the event loop.
 * The validation itself is synchronous.
 */
import type { CustomResourceDefinition } from "../../gen/apiextensions-v1.ts";
import { precheckWithPauses } from "../../structural/check-schema-once.ts";
import type { JSONSchemaProps } from "../../structural/json-schema-props.ts";
import { loadSchemaRules } from "../../structural/load-schema-rules.ts";

/** Checks the schemas. Awaits `nextTurn` between parts, so that other work can run. */
export async function prepareSchemaChecks(
  { spec }: Partial<CustomResourceDefinition>,
  nextTurn: () => Promise<unknown>,
): Promise<void> {
  await loadSchemaRules();
  for (const { schema } of spec?.versions ?? []) {
    const props = schema?.openAPIV3Schema as JSONSchemaProps | undefined; // Decoded as this type.
    if (props) await precheckWithPauses(props, nextTurn);
  }
}
