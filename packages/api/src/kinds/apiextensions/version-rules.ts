/** Validation of a custom resource's versions: names, schemas, subresources, columns and selectable fields. */
import { equalTrees } from "../../codec/json-tree.ts";
import type {
  CustomResourceColumnDefinition,
  CustomResourceDefinitionSpec,
  CustomResourceDefinitionVersion,
  CustomResourceSubresources,
} from "../../gen/apiextensions-v1.ts";
import { dns1035LabelErrors } from "../../meta/names.ts";
import type { Given } from "../../resource.ts";
import { checkCustomSchema } from "../../structural/check-schema-once.ts";
import type { JSONSchemaProps } from "../../structural/json-schema-props.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { checkSelectableFields } from "./selectable-field-rules.ts";

type Version = Given<CustomResourceDefinitionVersion>;

export function checkVersions(
  { versions = [] }: Given<CustomResourceDefinitionSpec>,
  errors: FieldErrors,
): void {
  for (const [i, { name = "" }] of versions.entries()) {
    const at = `spec.versions[${i}]`;
    const wrong = dns1035LabelErrors(name);
    if (wrong.length === 0) continue;
    errors.invalid(`${at}.name`, name, wrong.join(","));
    // Kubernetes copies the first version's name to `spec.version` and reports the error there too.
    if (i === 0 && name !== "") errors.invalid("spec.version", name, wrong.join(","));
  }
  for (const [i, version] of versions.entries()) {
    const at = `spec.versions[${i}]`;
    if (!version.schema?.openAPIV3Schema) errors.required(`${at}.schema.openAPIV3Schema`);
    checkDeprecation(version, at, errors);
  }
  checkFieldInVersions(versions, "schema", "spec.validation", (one, at) =>
    checkSchema(one, at, errors),
  );
  checkFieldInVersions(versions, "subresources", "spec.subresources", ({ subresources }, at) =>
    checkSubresources(subresources, at, errors),
  );
  checkFieldInVersions(
    versions,
    "additionalPrinterColumns",
    "spec.additionalPrinterColumns",
    ({ additionalPrinterColumns: columns = [] }, at) => {
      for (const [i, column] of columns.entries()) checkColumn(column, `${at}[${i}]`, errors);
    },
  );
  checkFieldInVersions(versions, "selectableFields", "spec.selectableFields", (version, at) =>
    checkSelectableFields(version, at, errors),
  );
  const wrong = (why: string): void => errors.invalid("spec.versions", versions, why);
  if (new Set(versions.map(({ name }) => name)).size < versions.length)
    wrong("must contain unique version names");
  if (versions.filter(({ storage }) => storage).length !== 1)
    wrong("must have exactly one version marked as storage version");
}

/**
 * Checks one field in every version. If the field is the same in all versions, it is checked once.
 * Errors are then reported at `ofAll`, the path of the definition-level field.
 */
function checkFieldInVersions(
  versions: readonly Version[],
  field: "additionalPrinterColumns" | "schema" | "selectableFields" | "subresources",
  ofAll: string,
  check: (version: Version, at: string) => void,
): void {
  const [first] = versions;
  if (first && versions.every((one) => equalTrees(one[field], first[field])))
    return check(first, ofAll);
  for (const [i, version] of versions.entries()) check(version, `spec.versions[${i}].${field}`);
}

function checkSchema({ schema }: Version, at: string, errors: FieldErrors): void {
  const props = schema?.openAPIV3Schema;
  if (props) checkCustomSchema(props as JSONSchemaProps, `${at}.openAPIV3Schema`, errors); // Decoded as this type.
}

const MAX_WARNING_CHARACTERS = 256;

function checkDeprecation(
  { deprecated, deprecationWarning: warning }: Version,
  at: string,
  errors: FieldErrors,
): void {
  if (warning === undefined) return;
  const wrong = (why: string): void => errors.invalid(`${at}.deprecationWarning`, warning, why);
  if (!deprecated) return wrong("can only be set for deprecated versions");
  if (warning.length > MAX_WARNING_CHARACTERS) wrong("must be <= 256 characters long");
  if (warning === "") wrong("must not be an empty string");
  const index = warning.search(/[^\P{C}]|[\p{Zl}\p{Zp}]/u);
  if (index >= 0) {
    wrong(
      `must only contain printable UTF-8 characters; non-printable character found at index ${index}`,
    );
  }
}

function checkSubresources(
  subresources: Given<CustomResourceSubresources> | undefined,
  at: string,
  errors: FieldErrors,
): void {
  const { scale } = subresources ?? {};
  if (!scale) return;
  const { specReplicasPath, statusReplicasPath, labelSelectorPath } = scale;
  const check = (field: string, path: string, below: readonly string[], why: string): void => {
    const place = `${at}.scale.${field}`;
    if (!path.startsWith("."))
      errors.invalid(place, path, "must be a simple json path starting with .");
    else if (!below.some((start) => path.startsWith(start))) errors.invalid(place, path, why);
  };
  if (!specReplicasPath) errors.required(`${at}.scale.specReplicasPath`);
  else check("specReplicasPath", specReplicasPath, [".spec."], "should be a json path under .spec");
  if (!statusReplicasPath) errors.required(`${at}.scale.statusReplicasPath`);
  else {
    const why = "should be a json path under .status";
    check("statusReplicasPath", statusReplicasPath, [".status."], why);
  }
  if (!labelSelectorPath) return;
  const why = "should be a json path under either .spec or .status";
  check("labelSelectorPath", labelSelectorPath, [".spec.", ".status."], why);
}

const COLUMN_TYPES = ["boolean", "date", "integer", "number", "string"];
const COLUMN_FORMATS = [
  "byte",
  "date",
  "date-time",
  "double",
  "float",
  "int32",
  "int64",
  "password",
];

function checkColumn(
  { name, type = "", format = "", jsonPath = "" }: Given<CustomResourceColumnDefinition>,
  at: string,
  errors: FieldErrors,
): void {
  if (!name) errors.required(`${at}.name`);
  const types = `must be one of ${COLUMN_TYPES.join(",")}`;
  if (type === "") errors.required(`${at}.type`, types);
  else if (!COLUMN_TYPES.includes(type)) errors.invalid(`${at}.type`, type, types);
  if (format !== "" && !COLUMN_FORMATS.includes(format))
    errors.invalid(`${at}.format`, format, `must be one of ${COLUMN_FORMATS.join(",")}`);
  if (jsonPath === "") errors.required(`${at}.JSONPath`);
  else if (!jsonPath.startsWith("."))
    errors.invalid(`${at}.JSONPath`, jsonPath, "must be a simple json path starting with .");
}
