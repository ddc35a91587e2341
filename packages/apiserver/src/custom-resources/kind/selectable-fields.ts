/** Fields of a custom resource that field selectors may use (KEP-4358). */
import type { KubeObject } from "@sagong/api";
import type { SelectableField as OfferedField } from "@sagong/api/gen/apiextensions-v1";
import { evaluatePath, parseRelaxedPath, valueText } from "@sagong/api/json-path";
import type { SelectableField } from "@sagong/api/selectors";

export function selectableFieldsOf(
  fields: readonly OfferedField[] = [],
): readonly SelectableField<KubeObject>[] {
  return fields.map(({ jsonPath }) => {
    const path = parseRelaxedPath(jsonPath);
    return {
      name: jsonPath.replace(/^\./, ""),
      read: (object) => {
        const [value] = evaluatePath(path, object);
        return value === undefined || value === null ? "" : valueText(value);
      },
    };
  });
}
