import { encodeBase64 } from "@sagong/api/codec";
import type { ConfigMap, PersistentVolumeClaim, Secret } from "@sagong/api/gen/core-v1";
import { decodeUtf8, encodeUtf8, equalBytes } from "@sagong/base";
import type { DataSet, Storage } from "../workload.js";

/** Creates a ConfigMap or a Secret. Binary data is stored as base64. */
export function dataObject({ name, isSecret, entries = {} }: DataSet): ConfigMap | Secret {
  const [texts, others]: [Record<string, string>, Record<string, string>] = [{}, {}];
  for (const [key, entry] of Object.entries(entries)) {
    const text = typeof entry === "string" ? entry : decodeUtf8(entry);
    const isText =
      typeof entry === "string" || (equalBytes(encodeUtf8(text), entry) && !text.includes("\0"));
    if (isText) texts[key] = text;
    else others[key] = encodeBase64(entry);
  }
  const [textField, otherField] = isSecret ? ["stringData", "data"] : ["data", "binaryData"];
  return {
    apiVersion: "v1",
    kind: isSecret ? "Secret" : "ConfigMap",
    metadata: { name },
    ...(Object.keys(texts).length > 0 ? { [textField as string]: texts } : {}),
    ...(Object.keys(others).length > 0 ? { [otherField as string]: others } : {}),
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
