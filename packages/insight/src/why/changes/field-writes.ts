/** Reads from `managedFields` which program wrote an object last. Old values are not recorded. Pure. */
import type { KubeObject } from "@sagong/api";
import { isRecord } from "@sagong/base";
import type { PastChange } from "../questions.ts";

export interface FieldOwner {
  readonly manager: string;
  /** Time of its last write. NaN if it is unknown. */
  readonly ms: number;
  /** Paths as in `changedFields()`. Metadata and status are left out. */
  readonly fields: readonly string[];
}

/** Oldest first. */
export function fieldOwnersOf({ metadata }: KubeObject): readonly FieldOwner[] {
  return (metadata.managedFields ?? [])
    .map(({ manager = "", time = "", fieldsV1 }) => ({
      manager,
      ms: Date.parse(time),
      fields: pathsOf(fieldsV1)
        .map((path) => path.slice(1))
        .filter((path) => !/^(?:metadata|status)\b/.test(path)),
    }))
    .filter(({ fields }) => fields.length > 0)
    .toSorted((a, b) => (a.ms || 0) - (b.ms || 0));
}

/** The last write of each program since the creation. Its fields may or may not have changed. */
export function fieldWritesOf(object: KubeObject): readonly PastChange[] {
  const createdMs = Date.parse(object.metadata.creationTimestamp ?? "");
  return fieldOwnersOf(object)
    .filter(({ ms }) => ms > createdMs)
    .map(({ manager, ms, fields }) => ({
      source: "managedFields",
      revision: 0,
      ms,
      author: manager,
      what: "changed",
      fields: fields.map((field) => ({ field, isHidden: true })),
    }));
}

/** A path ends at a list whose items have no names. */
function pathsOf(tree: unknown): readonly string[] {
  return Object.entries(isRecord(tree) ? tree : {}).flatMap(([key, below]) => {
    const name = /^k:\{"name":"(.*)"\}$/.exec(key)?.[1];
    if (name === undefined && !key.startsWith("f:")) return [];
    const step = name === undefined ? `.${key.slice(2)}` : `[${name}]`;
    const rest = pathsOf(below);
    return rest.length === 0 ? step : rest.map((path) => step + path);
  });
}
