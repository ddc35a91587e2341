/**
 * Converts custom resources between the storage version and the version that a client requests.
 * Also removes fields that are not in the target version's schema.
 */
import type { KubeObject } from "@sagong/api";
import type { StoredVersions } from "@sagong/api/kinds";
import type { CustomSchema } from "@sagong/api/structural";

export interface CompiledVersion {
  /** For example `example.com/v1`. */
  readonly apiVersion: string;
  readonly kind: string;
  readonly compiled: CustomSchema;
}

/**
 * Converts objects to the given version, in the same order. Each object names its current version.
 * Rejects with `ApiError`.
 */
export type Convert = (
  objects: readonly KubeObject[],
  apiVersion: string,
) => Promise<readonly KubeObject[]>;

/** Only changes the apiVersion, for versions with equal schemas (strategy None). */
export const relabel: Convert = (objects, apiVersion) =>
  Promise.resolve(objects.map((object) => ({ ...object, apiVersion })));

export interface DefinitionVersions {
  readonly stored: CompiledVersion;
  readonly convert: Convert;
  /** The kinds of all versions. */
  readonly kinds: StoredVersions["kinds"];
  /** Whether stored fields stay if the schema lacks them. Objects from clients are always pruned. */
  readonly keepsStoredFields: boolean;
}

/** Conversions between the version `own` and the storage version `stored`. */
export function versionConversion(
  own: CompiledVersion,
  { stored, convert, kinds, keepsStoredFields }: DefinitionVersions,
): StoredVersions {
  const prune = (object: KubeObject, { compiled }: CompiledVersion): KubeObject =>
    keepsStoredFields ? object : compiled.prune(object).object;
  const hasOtherDefaults = ({ apiVersion = stored.apiVersion }: KubeObject): boolean =>
    apiVersion === stored.apiVersion && apiVersion !== own.apiVersion;
  return {
    apiVersion: stored.apiVersion,
    read: async (objects) => {
      const named = objects.map((object) => ({
        ...(hasOtherDefaults(object) ? withDefaults(object, stored) : object),
        kind: own.kind,
        apiVersion: object.apiVersion ?? stored.apiVersion,
      }));
      return (await convertIfNeeded(named, own.apiVersion, convert)).map((object) =>
        withDefaults(prune(object, own), own),
      );
    },
    write: async (object) => {
      const named = { ...object, apiVersion: own.apiVersion, kind: own.kind };
      const [converted = named] = await convertIfNeeded([named], stored.apiVersion, convert);
      return prune(converted, stored);
    },
    convert: (objects, apiVersion) => {
      const { apiVersion: from, kind } = own;
      const named = objects.map((object) => ({ ...object, apiVersion: from, kind }));
      return convertIfNeeded(named, apiVersion, convert);
    },
    kinds,
  };
}

/** Converts only the objects that have another version. */
async function convertIfNeeded(
  objects: readonly KubeObject[],
  apiVersion: string,
  convert: Convert,
): Promise<readonly KubeObject[]> {
  const others = objects.filter((object) => object.apiVersion !== apiVersion);
  if (others.length === 0) return objects;
  const converted = (await convert(others, apiVersion)).values();
  return objects.map((object) =>
    object.apiVersion === apiVersion ? object : (converted.next().value ?? object),
  );
}

/** Fills in this version's defaults. The result has no `kind`. */
function withDefaults(object: KubeObject, { compiled }: CompiledVersion): KubeObject {
  const { kind: _kind, apiVersion: _apiVersion, ...rest } = object;
  return compiled.fillDefaults(rest);
}
