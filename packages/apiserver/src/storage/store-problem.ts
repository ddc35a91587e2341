/** Checks of a store that answers: alarms that block writes, and members that are silent or full. */
import { formatCount } from "@sagong/base";
import { AlarmType, type EtcdClient, FULL_ALONE_TEXT } from "@sagong/kv/client";
import { RpcError, StatusCode } from "@sagong/rpc";

const TIMEOUT_MS = 2_000;
/** Includes a new connection to the member. */
const MEMBER_TIMEOUT_MS = 3_000;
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

/** Opens a client for one member. Undefined if the API server can use none of these URLs. */
export type ConnectToMember = (
  clientUrls: readonly string[],
) => Pick<EtcdClient, "close" | "status"> | undefined;

/** Names the voting members that do not answer or have no leader, while the store itself answers. */
export async function findSilentMembers(
  store: Pick<EtcdClient, "memberList">,
  connect: ConnectToMember,
): Promise<string | undefined> {
  const { members } = await store.memberList({ timeoutMs: MEMBER_TIMEOUT_MS });
  const voters = members.filter(({ isLearner }) => !isLearner);
  if (voters.length < 2) return undefined;
  const found = await Promise.all(
    voters.map(async ({ name, id, clientUrls }) => {
      const fault =
        clientUrls.length === 0 ? "has never started" : await probe(connect(clientUrls));
      return fault === undefined ? [] : [`member ${name || id.toString(16)} ${fault}`];
    }),
  );
  const faults = found.flat();
  // One member has just listed the others. If none answers, a proxy hides their own addresses.
  if (faults.length === 0 || faults.length === voters.length) return undefined;
  const working = voters.length - faults.length;
  const spare = working - (Math.floor(voters.length / 2) + 1);
  const risk =
    spare < 0
      ? "which is no majority"
      : `and the store stops after ${formatCount(spare + 1, "more failure")}`;
  return `${faults.join(", ")}: ${working} of ${voters.length} members work, ${risk}`;
}

async function probe(member: ReturnType<ConnectToMember>): Promise<string | undefined> {
  if (!member) return undefined;
  try {
    const { leader } = await member.status({ timeoutMs: MEMBER_TIMEOUT_MS });
    return leader === 0n ? "has no leader" : undefined;
  } catch (error) {
    if (!(error instanceof RpcError)) throw error;
    // A refusal of the user is an answer.
    return error.code === StatusCode.permissionDenied ? undefined : "does not answer";
  } finally {
    await member.close();
  }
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
