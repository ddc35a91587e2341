/**
 * An API version in which an object is written. Managers can use different versions. For example,
 * an event of `v1` is the same object as one of `events.k8s.io/v1`. Each manager owns fields of its
 * own version.
 */
import type { KubeObject } from "../resource.ts";
import { NO_PAUSE, type Pause, runWithPauses, type Steps } from "../steps.ts";
import { compareFieldsInSteps, type FieldChanges } from "./compare-fields.ts";
import { isEmptySet, LEAF } from "./field-set.ts";
import type { StructShape } from "./field-shape.ts";
import type { InitialFields } from "./initial-fields.ts";

export interface ObjectApiVersion {
  readonly apiVersion: string;
  readonly whole: StructShape;
  /**
   * The shape of the fields that can have an owner. It excludes names, server-set fields, and
   * fields outside of the written subresource.
   */
  readonly ownable: StructShape;
  readonly fieldsOfNew: InitialFields;
  toStored(object: KubeObject): KubeObject;
  fromStored(object: KubeObject): KubeObject;
  /** Replaces `toStored` and `fromStored` if a webhook converts the objects. */
  readonly convert?: (
    objects: readonly KubeObject[],
    apiVersion: string,
  ) => Promise<readonly KubeObject[]>;
}

/** Finds a version by name. Undefined if it no longer exists. */
export type FindVersion = (apiVersion: string) => ObjectApiVersion | undefined;

interface VersionPair {
  readonly from: ObjectApiVersion;
  readonly to: ObjectApiVersion;
}

/** Converts all objects in one request and keeps their order. Rejects if they cannot be converted. */
export async function convertObjects<T extends readonly KubeObject[]>(
  objects: T,
  { from, to }: VersionPair,
): Promise<T> {
  if (from === to) return objects;
  const converted = from.convert
    ? await from.convert(objects, to.apiVersion)
    : objects.map((object) => to.fromStored(from.toStored(object)));
  return converted as unknown as T; // Conversion keeps the number of objects.
}

export async function convertObject(
  object: KubeObject,
  versions: VersionPair,
): Promise<KubeObject> {
  const [one] = await convertObjects([object] as const, versions);
  return one;
}

/**
 * Returns a write's changed fields in the given API version, or undefined if that version no longer
 * exists.
 */
export type ChangesByVersion = (apiVersion: string) => FieldChanges | undefined;

export interface WrittenObject {
  readonly version: ObjectApiVersion;
  /** Undefined for a new object. */
  readonly before: KubeObject | undefined;
  readonly after: KubeObject;
}

export interface CompareOptions {
  readonly findVersion: FindVersion;
  /** The versions in which managers own fields. */
  readonly apiVersions: readonly string[];
  /** Called if the objects cannot be converted. Returns the changes to assume, or throws. */
  readonly unconverted: (error: unknown) => FieldChanges;
  /** Called between the steps. Default: the comparison runs without pauses. */
  readonly pause?: Pause;
}

export const NO_CHANGES: FieldChanges = { written: LEAF, removed: LEAF };

/**
 * Pauses, and then compares the objects once per version. If nothing changed, only the written
 * version is compared.
 */
export async function changesOf(
  { version, before, after }: WrittenObject,
  { findVersion, apiVersions, unconverted, pause = NO_PAUSE }: CompareOptions,
): Promise<ChangesByVersion> {
  const own = await runWithPauses(compareVersion({ version, before, after }), pause);
  const isSame = isEmptySet(own.written) && isEmptySet(own.removed);
  const changesFor = async (to: ObjectApiVersion): Promise<FieldChanges> => {
    if (isSame) return NO_CHANGES;
    if (!before)
      return runWithPauses(
        to.fieldsOfNew.inSteps(await convertObject(after, { from: version, to })),
        pause,
      );
    const both = [before, after] as const;
    const [was, is] = await convertObjects(both, { from: version, to });
    return runWithPauses(compareFieldsInSteps(to.ownable, was, is), pause);
  };
  const changes = new Map<string, FieldChanges | undefined>([[version.apiVersion, own]]);
  for (const apiVersion of apiVersions) {
    if (changes.has(apiVersion)) continue;
    const other = findVersion(apiVersion);
    changes.set(apiVersion, other && (await changesFor(other).catch(unconverted)));
  }
  return (apiVersion) => changes.get(apiVersion);
}

function* compareVersion({ version, before, after }: WrittenObject): Steps<FieldChanges> {
  yield;
  return yield* before
    ? compareFieldsInSteps(version.ownable, before, after)
    : version.fieldsOfNew.inSteps(after);
}
