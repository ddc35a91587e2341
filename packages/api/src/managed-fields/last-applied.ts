/**
 * Supports the migration from client-side to server-side apply, which `kubectl apply --server-side`
 * relies on. kubectl owns the fields in the last-applied annotation, regardless of `managedFields`.
 * The annotation is kept up to date (KEP-555).
 */
import { isRecord, limitJsonDepth } from "@sagong/base";
import { readJson } from "../codec/json.ts";
import { compactJson } from "../codec/json-text.ts";
import type { Tree } from "../codec/json-tree.ts";
import type { KubeObject } from "../resource.ts";
import { appliedFields } from "./applied-fields.ts";
import type { FieldConflict } from "./apply-conflict.ts";
import { compareFields } from "./compare-fields.ts";
import { difference, hasPath } from "./field-set.ts";
import type { ObjectApiVersion } from "./object-api-version.ts";

export const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

/** Adds the last-applied annotation to the manifest, as client-side apply does. */
export function withLastApplied(manifest: KubeObject): KubeObject {
  // An annotation without a value is an empty text. In a patch, null would remove it.
  const annotations = Object.fromEntries(
    Object.entries(manifest.metadata.annotations ?? {}).map(([key, value]) => [key, value ?? ""]),
  );
  const config = { ...manifest, metadata: { ...manifest.metadata, annotations } };
  return setLastAppliedAnnotation(config, lastAppliedText(config));
}

/** Sets the annotation to `config`, as the client sent it, if the object already has the annotation. */
export function updateLastApplied(object: KubeObject, config: Tree): KubeObject {
  return object.metadata.annotations?.[LAST_APPLIED]
    ? setLastAppliedAnnotation(object, lastAppliedText(config))
    : object;
}

function setLastAppliedAnnotation(object: KubeObject, record: string): KubeObject {
  const { [LAST_APPLIED]: _former, ...others } = object.metadata.annotations ?? {};
  const annotations = { ...others, [LAST_APPLIED]: record };
  return { ...object, metadata: { ...object.metadata, annotations } };
}

/** The annotation's value, identical to kubectl's byte for byte. */
function lastAppliedText(config: Tree): string {
  const { annotations: given, ...others } = isRecord(config["metadata"]) ? config["metadata"] : {};
  const { [LAST_APPLIED]: _former, ...annotations } = isRecord(given) ? given : {};
  const metadata = given ? { ...others, annotations } : others;
  return `${compactJson({ ...config, metadata })}\n`;
}

/** Removes conflicts about fields that still have the value that kubectl applied. */
export function conflictsSinceLastApplied(
  conflicts: readonly FieldConflict[],
  live: KubeObject,
  { apiVersion, ownable }: ObjectApiVersion,
): readonly FieldConflict[] {
  const config = readLastAppliedConfig(live);
  if (config?.["apiVersion"] !== apiVersion) return conflicts;
  const { written, removed } = compareFields(ownable, config, live);
  const own = difference(difference(appliedFields(ownable, config), written), removed);
  return conflicts.filter(({ path }) => !hasPath(own, path));
}

function readLastAppliedConfig({
  metadata,
}: KubeObject): Readonly<Record<string, unknown>> | undefined {
  try {
    const value: unknown = readJson(limitJsonDepth(metadata.annotations?.[LAST_APPLIED] ?? "null"));
    return isRecord(value) ? value : undefined;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined; // Any client can write the annotation.
    throw error;
  }
}
