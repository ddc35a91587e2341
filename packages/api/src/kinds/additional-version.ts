/** Serves a kind in a second version. Objects are always stored in the first version. */
import type { KubeObject } from "../resource.ts";
import type { KindDefinition } from "./kind-definition.ts";

interface VersionOptions<T> {
  /** The warning that every response for this version includes. */
  readonly deprecation?: string;
  /** Converts between the two versions. By default, both versions have the same fields. */
  readonly form?: {
    /** Converts to the kind's own form. */
    toStored(object: T): T;
    fromStored(object: T): T;
  };
}

export function additionalVersionOf<T extends KubeObject>(
  kind: KindDefinition<T>,
  version: string,
  { deprecation, form = SAME }: VersionOptions<T> = {},
): KindDefinition<T> {
  const { deprecation: _own, ...rest } = kind;
  return {
    ...rest,
    version,
    ...(deprecation === undefined ? {} : { deprecation }),
    // Subresources of other groups, such as `Scale`, keep their version.
    subresources: kind.subresources.map((part) =>
      part.group === kind.group && part.version === kind.version ? { ...part, version } : part,
    ),
    storage: { ...kind.storage, form: { kind: kind.storage.form?.kind ?? kind, ...form } },
    warnings: (now, before) => kind.warnings(form.toStored(now), before && form.toStored(before)),
    columns: kind.columns.map((column) => ({
      ...column,
      cell: (object, nowMs) => column.cell(form.toStored(object), nowMs),
    })),
  };
}

const SAME = {
  toStored: <T>(object: T): T => object,
  fromStored: <T>(object: T): T => object,
};
