/** Compares the store's keys with those of a snapshot, and decides which to delete and to write. Pure. */
import type { KubeObject } from "@sagong/api";
import { equalBytes } from "@sagong/base";
import type { KeyValue } from "@sagong/kv/client";

/** The keys of the store. Each name holds one character for each byte of its key. */
export type StoreContents = ReadonlyMap<string, KeyValue>;

export interface ResetPlan {
  readonly deleted: readonly string[];
  /** Names of the keys that get the snapshot's value, after the deletions. */
  readonly written: readonly string[];
}

export const OBJECTS = "/registry/";
export const PODS = "/registry/pods/";
export const DEFINITIONS = "/registry/apiextensions.k8s.io/customresourcedefinitions/";
/** The recorded history continues through a reset, and so do the records of servers and the store. */
const NEVER_RESET = /^\/registry\/(?:history\.sagong\.dev|masterleases|store\.sagong\.dev)\//;
/** Leases that show which components are alive. An old value would make a component look dead. */
const HEARTBEATS = /^\/registry\/leases\/kube-(?:node-lease|system)\//;

export function planReset(
  snapshot: StoreContents,
  now: StoreContents,
  decode: (entry: KeyValue) => KubeObject,
): ResetPlan {
  const deleted: string[] = [];
  const written = [...snapshot.keys()].filter((name) => !now.has(name) && !NEVER_RESET.test(name));
  for (const [name, entry] of now) {
    if (NEVER_RESET.test(name)) continue;
    const wanted = snapshot.get(name);
    if (!wanted) deleted.push(name);
    else if (!HEARTBEATS.test(name) && !isSame(entry, wanted)) {
      written.push(name);
      // A changed pod may have ended, or have moved to a node. No update can undo that.
      if (name.startsWith(PODS)) deleted.push(name);
      else if (name.startsWith(OBJECTS) && !mayFollow(decode(entry), decode(wanted)))
        deleted.push(name);
    }
  }
  return { deleted, written };
}

function isSame(one: KeyValue, other: KeyValue): boolean {
  return one.lease === other.lease && equalBytes(one.value, other.value);
}

/** Whether a watch may report the step as an update. No update changes a UID or cancels a deletion. */
function mayFollow({ metadata: before }: KubeObject, { metadata: after }: KubeObject): boolean {
  const isDeleted = before.deletionTimestamp !== undefined && after.deletionTimestamp === undefined;
  return before.uid === after.uid && !isDeleted;
}
