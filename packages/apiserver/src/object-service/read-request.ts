/** Reads the fields of object service requests. Each function throws `ApiError` BadRequest if a field is invalid. */
import { badRequest, type KubeObject, type ObjectKey, PODS, type Resource } from "@sagong/api";
import { checkJsonBytes } from "@sagong/api/codec";
import type { PodCondition } from "@sagong/api/gen/core-v1";
import {
  type DeleteObjectRequest,
  type ObjectName,
  PatchKind,
  type ResourceName,
} from "@sagong/api/gen/grpc/object";
import { isRecord } from "@sagong/base";
import type { PatchOptions, WriteOptions } from "@sagong/client";
import { fromJsonBytes } from "@sagong/client/grpc";

export function resourceOf(name: ResourceName | undefined): Resource {
  if (!name) throw badRequest("resource: Required value");
  return name;
}

export function keyOf(key: ObjectName | undefined): ObjectKey {
  if (!key?.name) throw badRequest("key.name: Required value");
  return { namespace: key.namespace || undefined, name: key.name };
}

/** Parses a field that contains JSON. The REST API's body limits apply. */
export function parseJsonField(bytes: Uint8Array, field: string): unknown {
  checkJsonBytes(bytes, field);
  return fromJsonBytes(bytes, field);
}

/** Parses an object and checks its metadata. The back end validates the other fields. */
export function parseObjectField(bytes: Uint8Array, field: string): KubeObject {
  const tree = parseJsonField(bytes, field);
  if (!isRecord(tree)) throw badRequest(`${field}: Invalid value: expected an object`);
  const { metadata = {} } = tree;
  if (!isRecord(metadata)) throw badRequest(`${field}.metadata: Invalid value: expected an object`);
  for (const name of ["name", "namespace"]) {
    const value = metadata[name];
    if (value !== undefined && typeof value !== "string")
      throw badRequest(`${field}.metadata.${name}: Invalid value: expected a string`);
  }
  return { ...tree, metadata } as KubeObject; // The checks above guarantee this.
}

export function writeOptions(
  request: { readonly fieldManager: string; readonly dryRun: boolean },
  { signal }: { readonly signal: AbortSignal },
): WriteOptions {
  return { fieldManager: request.fieldManager || undefined, dryRun: request.dryRun, signal };
}

export function conditionOf({
  condition,
  resource,
}: DeleteObjectRequest): PodCondition | undefined {
  if (condition.length === 0) return undefined;
  const tree = parseJsonField(condition, "condition");
  if (resource?.resource !== PODS.resource || resource.group !== PODS.group)
    throw badRequest("condition: Forbidden: only pods are deleted with one");
  if (!isRecord(tree) || typeof tree["type"] !== "string" || typeof tree["status"] !== "string")
    throw badRequest("condition: Invalid value: expected a condition with type and status");
  return tree as unknown as PodCondition; // The check above guarantees this.
}

export function patchTypeOf(kind: number): PatchOptions["type"] {
  switch (kind) {
    case PatchKind.JSON:
      return "json";
    case PatchKind.MERGE:
      return "merge";
    case PatchKind.STRATEGIC_MERGE:
      return "strategic-merge";
    case PatchKind.APPLY:
      return "apply";
    default:
      throw badRequest(
        `kind: Invalid value: ${kind}: expected 1 (JSON), 2 (merge), 3 (strategic) or 4 (apply)`,
      );
  }
}

export function propagationOf(text: string): "Background" | "Foreground" | "Orphan" | undefined {
  if (text === "") return undefined;
  if (text === "Background" || text === "Foreground" || text === "Orphan") return text;
  throw badRequest(
    `propagation_policy: Invalid value: "${text}": expected Background, Foreground or Orphan`,
  );
}
