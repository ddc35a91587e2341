/**
 * Compares the members' data in two rounds. The first round compares histories: all stored versions
 * up to one revision. If the histories are equal, the second round compares the keys, leases and
 * users that the members serve at one log entry. These can differ despite equal histories, because
 * each member builds its own index.
 */
import { errorText, type Logger, type Random } from "@sagong/base";
import type { Channel } from "@sagong/rpc";
import { idText } from "../cluster/identity.ts";
import type { Membership } from "../cluster/membership.ts";
import type { PeerChannels } from "../cluster/peer-channels.ts";
import type { HashKVRequest, HashKVResponse } from "../gen/rpc.ts";
import type { DamageReport, ServedChecksums } from "../gen/store.ts";
import { compareHashes, type MemberHash, type Verdict } from "./compare-hashes.ts";
import { fetchHash, fetchServedChecksums, NO_SUCH_REVISION } from "./peer-state-service.ts";

export interface Comparison {
  /** The subject of the round that produced the verdict. */
  readonly subject: "history" | "keys, leases and users";
  readonly verdict: Verdict;
  readonly revision: number;
  readonly answers: readonly MemberHash[];
  readonly voterCount: number;
}

interface ComparedMembers {
  readonly memberId: bigint;
  readonly membership: Pick<Membership, "list">;
  readonly channels: Pick<PeerChannels, "to">;
  readonly store: { readonly revision: number; readonly log: { readonly bytes: number } };
  readonly hashState: (request: HashKVRequest) => Promise<HashKVResponse>;
  readonly servedAt: (comparisonId: number) => Promise<ServedChecksums>;
  /** Resolves when this member has applied all committed entries. Rejects if there is no leader. */
  readonly upToDate: () => Promise<void>;
  /** Proposes the damage report to the log. */
  readonly report: (report: Partial<DamageReport>) => Promise<unknown>;
  readonly random: Random;
  readonly logger: Logger;
}

const CALL_MS = 60_000;
/** A member that reads less than 10 MB per second counts as silent. */
const READ_BYTES_A_MS = 10_000;

/** Each member reads its whole store to compute its hash. */
function callOptions({ store }: ComparedMembers): { readonly timeoutMs: number } {
  return { timeoutMs: CALL_MS + Math.floor(store.log.bytes / READ_BYTES_A_MS) };
}

export async function compareMembers(members: ComparedMembers): Promise<Comparison> {
  const history = await compareHistories(members);
  if (history.verdict.kind !== "alike" || history.answers.length < 2) return history;
  const served = await compareServedState(members);
  // A member may fall silent between the rounds.
  const isComplete = served.answers.length >= history.answers.length;
  return isComplete || served.verdict.kind !== "alike" ? served : history;
}

/** A member with more or fewer revisions than the others counts as different. */
async function compareHistories(members: ComparedMembers): Promise<Comparison> {
  const { hashState, upToDate, store } = members;
  const { hashRevision: revision, compactRevision, hash } = await hashState({ revision: 0 });
  const round = await queryAllMembers(members, hash, async (channel) => {
    const answer = await fetchHash(channel, revision, callOptions(members));
    if (answer.hashRevision === NO_SUCH_REVISION) return "behind";
    // After another compaction, the hash covers other versions.
    if (answer.compactRevision !== compactRevision) return undefined;
    await upToDate();
    return (answer.header?.revision ?? 0) > store.revision ? "ahead" : answer.hash;
  });
  return { subject: "history", revision, ...round };
}

async function compareServedState(members: ComparedMembers): Promise<Comparison> {
  const comparisonId = members.random.nextUint32() || 1;
  await members.report({ comparisonId });
  const own = await members.servedAt(comparisonId);
  const round = await queryAllMembers(members, checksumsText(own), async (channel) =>
    checksumsText(await fetchServedChecksums(channel, comparisonId, callOptions(members))),
  );
  return { subject: "keys, leases and users", revision: own.revision, ...round };
}

function checksumsText({ revision, keys, leases, users }: ServedChecksums): string {
  return `revision:${revision}/keys:${keys}/leases:${leases}/users:${users}`;
}

/** Leaves out members that do not answer, because they are down or still receiving their data. */
async function queryAllMembers(
  { memberId: ownId, membership, channels, logger }: ComparedMembers,
  own: MemberHash["hash"],
  ask: (channel: Channel) => Promise<MemberHash["hash"] | undefined>,
): Promise<Omit<Comparison, "subject" | "revision">> {
  const hashOf = async (id: bigint): Promise<MemberHash["hash"] | undefined> => {
    if (id === ownId) return own;
    const channel = channels.to(id);
    try {
      return channel && (await ask(channel));
    } catch (error) {
      const fields = { member: idText(id), error: errorText(error) };
      logger.debug("a member's data was not compared", fields);
      return undefined;
    }
  };
  const members = membership.list();
  const asked = members.map(async ({ id, isLearner }) => {
    const hash = await hashOf(id);
    return hash === undefined ? [] : [{ memberId: id, isVoter: !isLearner, hash }];
  });
  const answers = (await Promise.all(asked)).flat();
  const voterCount = members.filter(({ isLearner }) => !isLearner).length;
  return { verdict: compareHashes(answers, voterCount), answers, voterCount };
}
