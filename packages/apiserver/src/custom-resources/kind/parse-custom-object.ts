/**
 * Reads a custom resource from a client. Validates the metadata against Kubernetes' type. Removes
 * all other fields that are not in the schema. The kind's rules validate the remaining fields
 * later.
 */
import type { KubeObject } from "@sagong/api";
import {
  type CheckedTree,
  checkFields,
  duplicateFields,
  type FieldCheck,
  type Tree,
} from "@sagong/api/codec";
import type { Schema } from "@sagong/api/schema";
import type { CustomSchema } from "@sagong/api/structural";
import { normalizeZeroValues } from "@sagong/api/types";

const METADATA_TYPE = "io.k8s.apimachinery.pkg.apis.meta.v1.PartialObjectMetadata";

/** Throws `FieldTypeError` if a value in the metadata has the wrong type. */
export function parseCustomObject(
  { value, occurrences = new Map() }: CheckedTree,
  { schema, compiled }: { readonly schema: Schema; readonly compiled: CustomSchema },
): FieldCheck {
  const { metadata: given = {}, ...rest } = value as Tree; // Callers pass only objects.
  const checked = checkFields(schema, METADATA_TYPE, { value: { metadata: given } });
  const { metadata = {} } = normalizeZeroValues(
    schema,
    METADATA_TYPE,
    checked.value as Partial<KubeObject>,
  ); // `checkFields` has verified the type.
  const { object, unknown } = compiled.prune({ ...rest, metadata });
  return {
    value: object,
    strictErrors: [
      ...duplicateFields({ value, occurrences }),
      ...checked.strictErrors,
      ...unknown.map((path) => `unknown field ${JSON.stringify(path)}`),
    ],
  };
}
