/** Computes the status of a definition: its accepted names, and whether its resource is served. */
import { decodeBase64 } from "@sagong/api/codec";
import type { CustomResourceDefinition } from "@sagong/api/gen/apiextensions-v1";
import {
  approvalConditions,
  type DefinitionCondition,
  definitionCondition,
  isConditionTrue,
  withConditions,
} from "@sagong/api/kinds";
import { checkCustomSchema, type JSONSchemaProps } from "@sagong/api/structural";
import { FieldErrors } from "@sagong/api/validation";
import { decodeUtf8 } from "@sagong/base";
import { acceptNames } from "./accepted-names.ts";

/** Returns the same definition if its status is already correct. */
export function withComputedStatus(
  definition: CustomResourceDefinition,
  others: readonly CustomResourceDefinition[],
  nowText: string,
): CustomResourceDefinition {
  const { names, condition } = acceptNames(definition, others);
  const named = { ...definition, status: { ...definition.status, acceptedNames: names } };
  const conditions = [
    condition,
    ...establishedCondition(definition, condition),
    ...approvalConditions(definition),
    ...nonStructuralCondition(definition),
  ];
  return withConditions(named, conditions, nowText);
}

/** The condition "Established". Once set, it is kept, even if the names change. */
function establishedCondition(
  definition: CustomResourceDefinition,
  { status }: DefinitionCondition,
): readonly DefinitionCondition[] {
  if (isConditionTrue(definition, "Established")) return [];
  const type = "Established";
  if (status === "True" && !hasValidCaBundle(definition)) {
    const message = "The conversion webhook CABundle is invalid";
    return [{ type, status: "False", reason: "InvalidCABundle", message }];
  }
  if (status === "True") {
    const message = "the initial names have been accepted";
    return [{ type, status: "True", reason: "InitialNamesAccepted", message }];
  }
  const message = "not all names are accepted";
  return [{ type, status: "False", reason: "NotAccepted", message }];
}

/**
 * Whether the CA bundle is valid. Manifests may contain a placeholder that another controller
 * replaces. Conversion is impossible until then.
 */
function hasValidCaBundle({ spec }: CustomResourceDefinition): boolean {
  const { caBundle = "" } = spec.conversion?.webhook?.clientConfig ?? {};
  return caBundle === "" || decodeUtf8(decodeBase64(caBundle)).includes("-----BEGIN CERTIFICATE");
}

/** The condition for a schema that is not structural. Only another server can have stored such a definition. */
function nonStructuralCondition(
  definition: CustomResourceDefinition,
): readonly DefinitionCondition[] {
  const { preserveUnknownFields, versions } = definition.spec;
  const errors = new FieldErrors();
  if (preserveUnknownFields) errors.invalid("spec.preserveUnknownFields", true, "must be false");
  for (const [i, { schema }] of versions.entries()) {
    const props = schema?.openAPIV3Schema as JSONSchemaProps | undefined; // Validated against this type.
    const at = `spec.versions[${i}].schema.openAPIV3Schema`;
    if (props) checkCustomSchema(props, at, errors);
  }
  const type = "NonStructuralSchema";
  const texts = errors.causes.map(({ field, message }) => `${field}: ${message}`);
  if (texts.length > 0) {
    const message = texts.length === 1 ? texts[0] : `[${texts.join(", ")}]`;
    return [{ type, status: "True", reason: "Violations", message }];
  }
  if (!definitionCondition(definition, type)) return [];
  return [{ type, status: "False", reason: "NoViolations", message: "all schemas are structural" }];
}
