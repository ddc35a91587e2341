import type { ConfigMap, PersistentVolumeClaim, Secret } from "@sagong/api/gen/core-v1";
import { encodeUtf8 } from "@sagong/base";
import { textOf } from "../source/data-files.ts";
import type { DataSet, Storage } from "../workload.ts";

/**
 * Creates a ConfigMap or a Secret. A Secret does not use `stringData`, because `apply` never removes
 * a key that was written through that field.
 */
export function dataObject({ name, isSecret, entries = {} }: DataSet): ConfigMap | Secret {
  const texts: [string, string][] = [];
  const encoded: [string, string][] = [];
  for (const [key, entry] of Object.entries(entries)) {
    const bytes = typeof entry === "string" ? encodeUtf8(entry) : entry;
    const text = isSecret ? undefined : textOf(bytes);
    if (text === undefined) encoded.push([key, bytes.toBase64()]);
    else texts.push([key, text]);
  }
  const encodedField = isSecret ? "data" : "binaryData";
  return {
    apiVersion: "v1",
    kind: isSecret ? "Secret" : "ConfigMap",
    metadata: { name },
    ...(texts.length > 0 ? { data: Object.fromEntries(texts) } : {}),
    ...(encoded.length > 0 ? { [encodedField]: Object.fromEntries(encoded) } : {}),
  };
}

type Claim = Extract<Storage, { readonly kind: "claim" }>;

export function claimObject(claim: Claim, isWide: boolean): PersistentVolumeClaim {
  return { apiVersion: "v1", kind: "PersistentVolumeClaim", ...claimTemplate(claim, isWide) };
}

/** `isWide`: the claim is used by pods on several nodes. */
export function claimTemplate({ name, size }: Claim, isWide: boolean): PersistentVolumeClaim {
  return {
    metadata: { name },
    spec: {
      accessModes: [isWide ? "ReadWriteMany" : "ReadWriteOnce"],
      resources: { requests: { storage: size } },
    },
  };
}
