import { AlarmType, type EtcdClient, FULL_ALONE_TEXT } from "@sagong/kv/client";
import { RpcError, StatusCode } from "@sagong/rpc";

const TIMEOUT_MS = 2_000;
/** Used instead of the real alarms if the store user may not read them. */
const NO_ALARMS = { alarms: [] };

/** Returns the reason if the store answers but refuses writes. */
export async function findWriteRefusal(
  store: Pick<EtcdClient, "alarms">,
): Promise<string | undefined> {
  const { alarms } = await store.alarms({ timeoutMs: TIMEOUT_MS }).catch((error: unknown) => {
    if (error instanceof RpcError && error.code === StatusCode.permissionDenied) return NO_ALARMS;
    throw error;
  });
  const active = new Set(alarms.map(({ alarm }) => alarm));
  if (active.has(AlarmType.CORRUPT)) return "alarm CORRUPT: members have different data";
  if (active.has(AlarmType.NOSPACE))
    return "alarm NOSPACE: only deletions are accepted until there is room";
  return undefined;
}

/**
 * Whether this server's member refuses writes that the other members accept. Clients must then move
 * to another server. Otherwise a node could not renew its lease, and would lose its pods.
 */
export function isMemberFullAlone(store: Pick<EtcdClient, "status">): Promise<boolean> {
  return store.status({ timeoutMs: TIMEOUT_MS }).then(
    ({ errors }) => errors.includes(FULL_ALONE_TEXT),
    () => false, // The check `etcd` reports a store that does not answer.
  );
}
