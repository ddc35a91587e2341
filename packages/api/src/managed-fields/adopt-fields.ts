/**
 * The client's part of the move from client-side to server-side apply (client-go's `csaupgrade`).
 * Without it, the old manager keeps each field that is removed from the manifest.
 */
import type { KubeObject } from "../resource.ts";
import { hasPath, union } from "./field-set.ts";
import { LAST_APPLIED } from "./last-applied.ts";
import {
  entriesOf,
  type ManagedEntry,
  managedFieldsOf,
  type ManagerOperation,
} from "./managers.ts";
import { fieldStep } from "./path-element.ts";

const LAST_APPLIED_PATH = ["metadata", "annotations", LAST_APPLIED].map((name) => fieldStep(name));

/** The managers that own the last-applied annotation through this operation. */
export function lastAppliedOwners({ metadata }: KubeObject, operation: ManagerOperation): string[] {
  return entriesOf(metadata.managedFields)
    .filter((entry) => entry.operation === operation && hasPath(entry.fields, LAST_APPLIED_PATH))
    .map(({ manager }) => manager);
}

/**
 * Returns the object's `managedFields` after `manager` has taken over the fields of client-side
 * apply. Undefined if there are no such fields.
 */
export function adoptClientSideFields(
  object: KubeObject,
  manager: string,
): KubeObject["metadata"]["managedFields"] {
  const owners = lastAppliedOwners(object, "Update");
  const entries = entriesOf(object.metadata.managedFields);
  const isOld = (entry: ManagedEntry): boolean =>
    entry.operation === "Update" && !entry.subresource && owners.includes(entry.manager);
  const old = entries.filter(isOld);
  if (!old[0]) return undefined;
  const heir =
    entries.find(
      (one) => one.manager === manager && one.operation === "Apply" && !one.subresource,
    ) ?? old[0];
  // Paths of another API version may mean other fields, so they are dropped.
  const fields = old
    .filter(({ apiVersion }) => apiVersion === heir.apiVersion)
    .reduce((all, entry) => union(all, entry.fields), heir.fields);
  const others = entries.filter((entry) => entry !== heir && !isOld(entry));
  return managedFieldsOf([{ ...heir, manager, operation: "Apply", fields }, ...others]);
}
