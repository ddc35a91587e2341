/** Compares the results of two runs of an operator. Pure. */
import { keyOf, keyText, type KubeObject } from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import { isRecord } from "@sagong/base";

/** Values by their path, such as `Service default/docs: spec.ports`. */
export type ClusterState = ReadonlyMap<string, string>;

/** Condition fields that depend on timing. */
const TIMES = ["lastTransitionTime", "observedGeneration", "lastUpdateTime", "lastProbeTime"];

/** An object in the cluster, with the fields that the operator has set. */
export interface ManagedObject {
  readonly object: KubeObject;
  readonly decided: unknown;
}

/**
 * The state of the fields that the operator has set. Ignores fields from the server and other
 * controllers.
 */
export function stateOf(objects: readonly ManagedObject[]): ClusterState {
  const state = new Map<string, string>();
  for (const { object, decided } of objects) {
    const place = `${object.kind} ${keyText(keyOf(object))}`;
    state.set(place, "exists");
    const paths = new Map(leafValues("", decided));
    for (const [path, value] of leafValues("", object)) {
      if (paths.has(path)) state.set(`${place}: ${path}`, value);
    }
  }
  return state;
}

/**
 * Paths at which `state` differs from two reference runs. Ignores values that differ between those
 * two runs, such as passwords.
 */
export function findStateDifferences(
  state: ClusterState,
  [one, other]: readonly [ClusterState, ClusterState],
): readonly string[] {
  const paths = new Set([...state.keys(), ...one.keys()]);
  return [...paths]
    .filter((path) => one.get(path) === other.get(path) && state.get(path) !== one.get(path))
    .map((path) => `${path}: ${state.get(path) ?? "missing"}, expected ${one.get(path) ?? "none"}`);
}

/** Whether two identical runs produced different values at this path. */
export function isGenerated(
  path: string,
  [one, other]: readonly [ClusterState, ClusterState],
): boolean {
  return one.has(path) && other.has(path) && one.get(path) !== other.get(path);
}

/** Identity of an object, which differs between any two runs. */
const IDENTITY = ["metadata.uid", "metadata.resourceVersion", "metadata.ownerReferences"];

function* leafValues(
  path: string,
  value: unknown,
): Generator<readonly [path: string, value: string]> {
  if (IDENTITY.includes(path)) return;
  if (Array.isArray(value)) {
    for (const [i, item] of value.entries()) yield* leafValues(`${path}[${i}]`, item);
  } else if (isRecord(value)) {
    for (const [name, inner] of Object.entries(value)) {
      if (inner === undefined || TIMES.includes(name)) continue;
      yield* leafValues(path === "" ? name : `${path}.${name}`, inner);
    }
  } else yield [path, writeJson(value)];
}
