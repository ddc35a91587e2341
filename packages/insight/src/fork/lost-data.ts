/** Finds the custom objects that lose data when their definition changes or is deleted. */
import {
  isReplacingDefinition,
  keyOf,
  keyText,
  type KubeObject,
  qualifiedResource,
} from "@sagong/api";
import type { CustomResourceDefinition } from "@sagong/api/gen/apiextensions-v1";
import { CUSTOM_RESOURCE_DEFINITIONS } from "@sagong/api/kinds";
import { type JSONSchemaProps, prune, structuralNode } from "@sagong/api/structural";
import { formatList, problemAnswer } from "../why/answer.ts";
import { subjectOf } from "../why/subjects.ts";
import { type ClusterCopy, isSameResource, readObject } from "./copy-cluster.ts";
import type { Break } from "./outcome/problem-changes.ts";
import type { ChangeTarget } from "./predict-change.ts";

export async function explainLostData(
  copy: ClusterCopy,
  targets: readonly ChangeTarget[],
  unpredicted: Set<string>,
): Promise<readonly Break[]> {
  const answers: Break[] = [];
  for (const target of targets) {
    if (!isSameResource(target.resource, CUSTOM_RESOURCE_DEFINITIONS)) continue;
    const after = target.object as CustomResourceDefinition | undefined; // The resource was checked.
    // Objects of a built-in kind exist before its definition, and stay after it.
    const isBuiltIn = !copy.isForeign && isReplacingDefinition(target.key.name);
    if (isBuiltIn && !after) continue;
    const installed = await readObject(copy, CUSTOM_RESOURCE_DEFINITIONS, target.key);
    const before = installed ?? (isBuiltIn ? after : undefined);
    if (!before) continue;
    const { group, names, scope, versions } = before.spec;
    const served = versions.filter((one) => one.served);
    const version = (served.find(({ storage }) => storage) ?? served[0])?.name ?? "";
    const namespaced = scope === "Namespaced";
    const resource = { group, version, resource: names.plural, kind: names.kind, namespaced };
    const findLost = after && createFieldCheck(after, version);
    const reply = await copy.read({ kind: "list", resource });
    if (reply.kind !== "objects" || (after && !findLost)) {
      unpredicted.add(`whether ${qualifiedResource(resource)} lose data`);
      continue;
    }
    const rewritten = targets.filter((one) => isSameResource(one.resource, resource));
    for (const object of reply.items) {
      const key = keyOf(object);
      const next = rewritten.findLast((one) => keyText(one.key) === keyText(key));
      const lost = findLost?.(next?.object ?? object);
      if (lost?.length === 0) continue;
      const text = lost
        ? `would lose ${formatList(lost)}, which the new definition does not have`
        : "would be deleted with its definition";
      const more = { subject: subjectOf(resource, key), ...(lost?.[0] && { field: lost[0] }) };
      const about = `${names.kind.toLowerCase()}/${key.name}`;
      answers.push({ ...problemAnswer(about, text, more), isLoss: true });
    }
  }
  return answers;
}

/** Finds the dropped fields of an object in `version`. Undefined if only a webhook can know them. */
function createFieldCheck(
  { spec }: CustomResourceDefinition,
  version: string,
): ((object: KubeObject) => readonly string[]) | undefined {
  // Without a webhook, the next write prunes the object by the version in which it is stored.
  const isConverted = spec.conversion?.strategy === "Webhook";
  const schemas = spec.versions
    .filter(({ name, storage }) => name === version || (storage && !isConverted))
    .map(({ schema }) => structuralNode((schema?.openAPIV3Schema ?? {}) as JSONSchemaProps)); // The server has checked it.
  if (schemas.length === 0) return undefined;
  if (spec.preserveUnknownFields) return () => [];
  return ({ metadata: _metadata, ...fields }) => [
    ...new Set(schemas.flatMap((schema) => prune(fields, schema).unknown)),
  ];
}
