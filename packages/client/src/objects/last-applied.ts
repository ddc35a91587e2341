/**
 * The annotation in which `apply` stores the applied manifest. The format is exactly kubectl's, so
 * that Sagong and kubectl can manage the same object.
 */
import type { KubeObject } from "@sagong/api";
import { readJson } from "@sagong/api/codec";
import { LAST_APPLIED, withLastApplied } from "@sagong/api/managed-fields";
import { isRecord, limitJsonDepth } from "@sagong/base";
import { ObjectError } from "./object-error.ts";

export { LAST_APPLIED, withLastApplied };

/** The last applied manifest; undefined if there is none. Throws `ObjectError` if the annotation is invalid. */
export function lastApplied(object: KubeObject): unknown {
  const text = object.metadata.annotations?.[LAST_APPLIED];
  if (text === undefined || text === "") return undefined;
  try {
    const value: unknown = readJson(limitJsonDepth(text));
    if (isRecord(value)) return value;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  throw new ObjectError(
    `cannot read the last applied configuration of ${object.metadata.name ?? ""}: annotation ${LAST_APPLIED} is not a JSON object`,
  );
}

/**
 * Renames `stringData` to `data` in a Secret's last applied manifest if the new manifest has
 * switched to `data`. The patch then removes the keys that the manifest has dropped.
 */
export function withSecretData(applied: unknown, manifest: KubeObject): unknown {
  const isSecret = manifest.apiVersion === "v1" && manifest.kind === "Secret";
  const hasOnlyData = "data" in manifest && !("stringData" in manifest);
  if (!isSecret || !hasOnlyData || !isRecord(applied) || "data" in applied) return applied;
  const { stringData: data, ...rest } = applied;
  return { ...rest, data };
}
