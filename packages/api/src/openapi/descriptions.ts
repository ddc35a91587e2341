/**
 * Descriptions for `kubectl explain`. Each kind and each frequently used field has one sentence.
 * Other fields have only a name and a type.
 */
import { METADATA } from "./descriptions/metadata.ts";
import { NETWORK } from "./descriptions/network.ts";
import { PODS } from "./descriptions/pods.ts";
import { POLICIES } from "./descriptions/policies.ts";
import type { Sentences } from "./descriptions/sentences.ts";
import { SETTINGS } from "./descriptions/settings.ts";
import { STORAGE } from "./descriptions/storage.ts";
import { WORKLOADS } from "./descriptions/workloads.ts";

/** Fields with the same meaning in every type. */
const EVERYWHERE: Sentences = {
  apiVersion:
    "APIVersion defines the group and version of the kind, such as apps/v1. The core group's is v1.",
  kind: "Type of the object, such as Deployment.",
  metadata: "Standard object's metadata: name, labels and other fields of every kind.",
};

export const DESCRIPTIONS: ReadonlyMap<string, Sentences> = new Map(
  Object.entries({
    ...METADATA,
    ...WORKLOADS,
    ...PODS,
    ...NETWORK,
    ...SETTINGS,
    ...STORAGE,
    ...POLICIES,
  }),
);

/** The description of a field, or of the type itself. Undefined for most fields. */
export function descriptionOf(typeName: string, field = ""): string | undefined {
  const known = DESCRIPTIONS.get(typeName.replace(/^io\.k8s\.(api|[a-z-]+\.pkg\.apis)\./, ""));
  return [known, EVERYWHERE].find((one) => one && Object.hasOwn(one, field))?.[field];
}
