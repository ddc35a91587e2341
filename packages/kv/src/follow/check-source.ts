/**
 * Checks that an answer comes from the etcd that was copied. Another etcd may take its address at
 * any time. An etcd that was emptied or restored with the same flags also has the same cluster id.
 * Both functions throw `LostSourceError`.
 */
import { compareBytes } from "@sagong/base";
import { idText } from "../cluster/identity.ts";
import { type Event, EventType } from "../gen/kv.ts";
import type { ResponseHeader } from "../gen/rpc.ts";
import { toBinaryString } from "../mvcc/binary-string.ts";
import type { LocalState } from "./copy.ts";
import { LostSourceError } from "./lost-source-error.ts";

/** Only the last events of a revision are compared, so that a large one does not block the leader. */
const COMPARED_EVENTS_MAX = 100;

export function checkClusterId({ declarations }: LocalState, { clusterId }: ResponseHeader): void {
  const copied = declarations.follow?.clusterId ?? clusterId;
  if (clusterId === copied) return;
  throw new LostSourceError(
    `etcd's cluster id is ${idText(clusterId)}, expected ${idText(copied)}`,
  );
}

/** Compares the store with the events of a revision that it has already copied. */
export function checkRepeatedRevision(
  { store }: LocalState,
  revision: number,
  events: readonly Event[],
): void {
  if (revision < store.compactRevision || revision > store.revision) return;
  // Only the last change of a key can be read.
  const lastEvents = new Map(
    events
      .slice(-COMPARED_EVENTS_MAX)
      .flatMap(({ type, kv }) => (kv ? [[toBinaryString(kv.key), { type, kv }] as const] : [])),
  );
  for (const [key, { type, kv }] of lastEvents) {
    const own = store.get(key, revision);
    const isSame =
      type === EventType.DELETE
        ? own === undefined
        : own?.modRevision === revision && compareBytes(own.value, kv.value) === 0;
    if (isSame) continue;
    throw new LostSourceError(
      `etcd's revision ${revision} is not the one that the store has copied`,
    );
  }
}
