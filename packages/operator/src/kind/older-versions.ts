/**
 * Older versions of a kind, which clients may still use. Objects are stored in the latest version.
 * Pure.
 */
import type { KubeObject } from "@sagong/api";
import type { CustomResourceDefinitionVersion } from "@sagong/api/gen/apiextensions-v1";
import type { SchemaValue } from "./kind.ts";
import type { Shape } from "./shape.ts";
import type { StandardSchema } from "./standard-schema.ts";

/** An older version of a kind. Converting with `up` and `down` must not lose any field. */
export interface OlderVersion<Old, Spec> {
  /** Fields of the spec in this version. */
  readonly spec: Old;
  /** Converts a spec from this version to the latest version. */
  readonly up: (spec: SchemaValue<Old>) => SchemaValue<Spec>;
  /** Converts a spec from the latest version to this version. */
  readonly down: (spec: SchemaValue<Spec>) => SchemaValue<Old>;
}

/** The older versions of a kind, and their conversion. */
export interface Conversion {
  readonly versions: readonly CustomResourceDefinitionVersion[];
  /** Converts an object from any version to the given version, such as `example.com/v1`. */
  readonly convert: (object: KubeObject, apiVersion: string) => KubeObject;
}

/** A version whose fields the compiler does not know. */
export interface AnyVersion {
  readonly spec: Shape | StandardSchema;
  readonly up: (spec: never) => unknown;
  readonly down: (spec: never) => unknown;
}

export function createConverter(older: ReadonlyMap<string, AnyVersion>): Conversion["convert"] {
  const named = (apiVersion: string | undefined): AnyVersion | undefined =>
    older.get(apiVersion?.split("/")[1] ?? "");
  return (object: KubeObject & { readonly spec?: unknown }, apiVersion) => {
    const [from, to] = [named(object.apiVersion), named(apiVersion)];
    // The API server has checked the spec against the schema of its version.
    const latest = from ? from.up(object.spec as never) : object.spec;
    return { ...object, apiVersion, spec: to ? to.down(latest as never) : latest } as KubeObject;
  };
}
