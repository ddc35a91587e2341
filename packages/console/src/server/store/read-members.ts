/**
 * Asks each member of the store for its state. Also works without a quorum, which is when the state
 * matters most.
 */
import { errorText, naturalOrder } from "@sagong/base";
import { ClusterService, findShortage, type Member, type StatusResponse } from "@sagong/kv/client";
import type { StoreMember } from "../../protocol/store.ts";
import type { ClusterAccess } from "../cluster-access.ts";
import type { StoreAccess } from "./store-access.ts";

const TIMEOUT_MS = 2_000;

type Answer = StatusResponse | Error;

export async function readMembers(
  _input: object,
  { store }: ClusterAccess,
): Promise<readonly StoreMember[]> {
  const { endpoints } = store.connection;
  const asked = new Map<string, Promise<Answer>>();
  const ask = (url: string): Promise<Answer> =>
    asked.getOrInsertComputed(url, () => statusOf(url, store));
  // One client for all endpoints would wait at a frozen member. A member without a quorum answers
  // only this form of the request.
  const lists = endpoints.map((url) =>
    store.clientOf([url]).call(ClusterService.methods.memberList, {}, { timeoutMs: TIMEOUT_MS }),
  );
  const { members } = await store.request(() =>
    Promise.any(lists).catch(() => Promise.race(lists)),
  );
  const answers = await Promise.all(endpoints.map(ask));
  const known = new Map(
    answers.flatMap((answer) =>
      answer instanceof Error ? [] : [[answer.header?.memberId, answer] as const],
    ),
  );
  // If the other endpoints use TLS, certificates and passwords are never sent over a plain
  // connection.
  const isSecure = endpoints.every((endpoint) => endpoint.startsWith("https:"));
  const all = members
    .toSorted((a, b) => naturalOrder(a.name, b.name))
    .map(async (member): Promise<readonly [Member, Answer]> => {
      // Members that the user has not named are asked at the address that they announce.
      const url = member.clientUrls.find((one) => !isSecure || one.startsWith("https:"));
      return [
        member,
        known.get(member.id) ?? (url ? await ask(url) : new Error("does not answer")),
      ];
    });
  return describeMembers(await Promise.all(all));
}

async function statusOf(endpoint: string, store: StoreAccess): Promise<Answer> {
  try {
    return await store.clientOf([endpoint]).status({ timeoutMs: TIMEOUT_MS });
  } catch (error) {
    return new Error(`does not answer at ${endpoint}: ${errorText(error)}`);
  }
}

export function describeMembers(
  members: readonly (readonly [Member, Answer])[],
): readonly StoreMember[] {
  const statuses = members.flatMap(([, answer]) => (answer instanceof Error ? [] : [answer]));
  // A member that was disconnected may still name an earlier leader.
  const [latest] = statuses.toSorted((a, b) => b.raftTerm - a.raftTerm);
  const leader = statuses.find(({ header }) => latest && header?.memberId === latest.leader);
  return members.map(([{ id, name, isLearner }, answer]) => {
    const role = isLearner ? "learner" : id === latest?.leader ? "leader" : "follower";
    const member = { id: id.toString(16), name, role } as const;
    if (answer instanceof Error) return { ...member, problems: [answer.message] };
    const { sagongVersion, raftTerm: term, raftIndex, dbSize, dbSizeInUse, errors } = answer;
    const version = sagongVersion || answer.version;
    // Members answer one after another, so a follower may even be ahead.
    const lag = leader && Math.max(0, leader.raftIndex - raftIndex);
    return {
      ...member,
      status: { version, term, lag, sizeBytes: dbSize, usedBytes: dbSizeInUse },
      problems: errors.flatMap((error) => problemOf(error, id, answer)),
    };
  });
}

/** etcd lists the alarms of all members in each status, as `memberID:1 alarm:NOSPACE`. */
function problemOf(error: string, id: bigint, status: StatusResponse): readonly string[] {
  const [, member, alarm] = /memberID:(\d+) alarm:(\w+)/.exec(error) ?? [];
  if (alarm === undefined) return [error];
  if (member !== id.toString()) return [];
  return [alarm === "NOSPACE" ? spaceWarningText(status) : `alarm ${alarm}`];
}

function spaceWarningText(status: StatusResponse): string {
  const shortage = findShortage(status);
  if (shortage === "heap") {
    return "alarm NOSPACE: its leases fill its heap, so the cluster accepts only deletions. Delete what is not needed, or restart the members with a larger --max-old-space-size in NODE_OPTIONS.";
  }
  return shortage === "quota"
    ? "alarm NOSPACE: its data have reached the quota, so the cluster accepts only deletions. Delete what is not needed, or restart the members with a larger --quota-backend-bytes."
    : "alarm NOSPACE: its disk is full, so the cluster accepts only deletions. Free space on its machine, but delete nothing in the store's own folder. Changes are accepted as soon as there is room.";
}
