/** Converts resources, keys, options and objects to the messages of the object service, and back. */
import {
  ApiError,
  type KubeObject,
  type ObjectKey,
  type Resource,
  type WatchEvent,
} from "@sagong/api";
import {
  type ObjectEvent,
  ObjectEventType,
  ObjectName,
  ResourceName,
} from "@sagong/api/gen/grpc/object";
import type { WriteOptions } from "../object-client.ts";
import { fromJsonBytes } from "./json-bytes.ts";

export function toResourceName({
  group,
  version,
  resource,
  kind,
  namespaced,
}: Resource): ResourceName {
  return ResourceName.create({ group, version, resource, kind, namespaced });
}

export function toObjectName({ namespace, name }: ObjectKey): ObjectName {
  return ObjectName.create({ namespace: namespace ?? "", name });
}

export function writeOptionFields({ fieldManager, dryRun }: WriteOptions): {
  readonly fieldManager: string;
  readonly dryRun: boolean;
} {
  return { fieldManager: fieldManager ?? "", dryRun: dryRun ?? false };
}

export function objectOf<T extends KubeObject>(object: Uint8Array): T {
  return fromJsonBytes(object, "object") as T; // The server returns an object of the resource.
}

export function watchEventOf<T extends KubeObject>({ type, object }: ObjectEvent): WatchEvent<T> {
  for (const name of ["ADDED", "MODIFIED", "DELETED", "BOOKMARK"] as const) {
    if (ObjectEventType[name] === type)
      // Events contain objects of the resource.
      return { type: name, object: fromJsonBytes(object, "event") as T };
  }
  throw new ApiError("InternalError", `Cannot read an event: its type is ${type}, expected 1 to 4`);
}
