/**
 * Converts objects between the form that clients see and the stored form. The stored form has no
 * `kind` and `apiVersion`, because they follow from the key. It also omits every field that Go's
 * JSON omits. One kind may be stored as another kind. A definition's rules, strategies and
 * selectors use the stored form.
 */
import { apiVersionOf, type KubeObject } from "@sagong/api";
import { type KindDefinition, storedTypeName } from "@sagong/api/kinds";
import type { Schema } from "@sagong/api/schema";
import { applyTypeDefaults, normalizeZeroValues } from "@sagong/api/types";

/**
 * Converts an object to the stored form. `before` is the stored object that this one is based on;
 * unchanged parts need no further processing.
 */
export function toStored(
  schema: Schema,
  kind: KindDefinition,
  object: KubeObject,
  before?: KubeObject,
): KubeObject {
  const { kind: _kind, apiVersion: _apiVersion, ...rest } = object;
  const stored = kind.storage.form?.toStored(rest) ?? rest;
  const typeName = storedTypeName(schema, kind);
  return typeName === undefined ? stored : normalizeZeroValues(schema, typeName, stored, before);
}

/**
 * Adds all defaults of the kind and its types to a stored object. Idempotent. `before` is the
 * stored object that this one is based on.
 */
export function applyDefaults(
  schema: Schema,
  kind: KindDefinition,
  object: KubeObject,
  before?: KubeObject,
): KubeObject {
  const complete = kind.defaults(object);
  const typeName = storedTypeName(schema, kind);
  return typeName === undefined
    ? complete
    : applyTypeDefaults({ schema, typeName, object: complete }, before);
}

/** Identifies a kind. If the kind is stored as another kind, also describes that stored form. */
export type ServedForm = Pick<KindDefinition, "group" | "kind" | "version"> & {
  readonly storage?: Pick<KindDefinition["storage"], "form">;
};

/** Converts a stored object to the form that clients see. */
export function fromStored(kind: ServedForm, object: KubeObject): KubeObject {
  const { kind: _kind, apiVersion: _apiVersion, ...rest } = object;
  const served = kind.storage?.form?.fromStored(rest) ?? rest;
  return { kind: kind.kind, apiVersion: apiVersionOf(kind), ...served };
}

/** The object as it is written. The resourceVersion is omitted, because it is the store's revision. */
export function withoutResourceVersion(object: KubeObject): KubeObject {
  const { kind: _kind, apiVersion: _apiVersion, ...rest } = object;
  const { resourceVersion: _resourceVersion, ...metadata } = object.metadata;
  return { ...rest, metadata };
}
