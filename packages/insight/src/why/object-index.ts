/**
 * Finds objects in long lists without searching the list each time. An index is built on first use,
 * and lives as long as its list. Pure.
 */
import type { KubeObject } from "@sagong/api";
import type { LabelSelector } from "@sagong/api/gen/meta-v1";
import { matchesLabels } from "@sagong/api/selectors";
import { addToGroup } from "@sagong/base";

export type Lookup = <T extends KubeObject>(list: readonly T[], key: string) => readonly T[];

const NONE: readonly never[] = [];

export function createLookup(keysOf: (object: KubeObject) => readonly string[]): Lookup {
  const indexes = new WeakMap<readonly KubeObject[], Map<string, KubeObject[]>>();
  return <T extends KubeObject>(list: readonly T[], key: string) => {
    let index = indexes.get(list);
    if (!index) {
      indexes.set(list, (index = new Map<string, KubeObject[]>()));
      for (const object of list) for (const one of keysOf(object)) addToGroup(index, one, object);
    }
    return (index.get(key) ?? NONE) as readonly T[]; // The index contains the objects of this list.
  };
}

export const inNamespace: Lookup = createLookup(({ metadata }) => [metadata.namespace ?? ""]);
export const withName: Lookup = createLookup(({ metadata }) => [metadata.name ?? ""]);
/** Objects by the UID of their controller. */
export const controlledBy: Lookup = createLookup(({ metadata }) =>
  (metadata.ownerReferences ?? []).filter(({ controller }) => controller).map(({ uid }) => uid),
);
/** Objects by `key=value`. */
const withLabel: Lookup = createLookup(({ metadata }) =>
  Object.entries(metadata.labels ?? {}).map(([key, value]) => `${key}=${value}`),
);

export function selectByLabels<T extends KubeObject>(
  list: readonly T[],
  selector: LabelSelector | undefined,
): readonly T[] {
  const [candidates = list] = Object.entries(selector?.matchLabels ?? {})
    .map(([key, value]) => withLabel(list, `${key}=${value}`))
    .toSorted((a, b) => a.length - b.length);
  return candidates.filter(({ metadata }) => matchesLabels(selector, metadata.labels));
}
