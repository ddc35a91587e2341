/**
 * Decides how a member continues where its etcd has stopped. The member keeps its place in the same
 * Raft group: its id, its term, its vote, and each entry with its index and term. etcd's database
 * becomes the state, and the later entries become the log.
 *
 * No member has to know which of these entries were committed. To Raft, a takeover is a restart,
 * and members that still run etcd are behind a partition. So the next leader has every committed
 * entry, whatever the order and the times at which the members change over (§5.4).
 *
 * That argument needs a complete log, so every sign of a missing entry is refused.
 */
import { type HardState, majorityOf } from "@sagong/raft";
import type { MemberStart } from "../backup/restore-member.ts";
import type { StoreContents } from "../backup/snapshot-contents.ts";
import { FROM_ETCD } from "../cluster/history.ts";
import { idText } from "../cluster/identity.ts";
import { AlarmType } from "../gen/rpc.ts";
import type { RaftSnapshot } from "../gen/takeover.ts";
import type { DatabaseFacts } from "./database-facts.ts";
import type { EtcdEntry, EtcdLog } from "./etcd-log.ts";
import { CHANGE, EtcdMembers } from "./etcd-members.ts";
import { TakeoverRefusal } from "./takeover-refusal.ts";
import { translateEntries } from "./translate-entries.ts";

export interface EtcdData {
  readonly facts: DatabaseFacts;
  readonly contents: StoreContents;
  /** The snapshot at which `log` begins. Undefined if it begins with the first entry. */
  readonly snapshot: RaftSnapshot | undefined;
  readonly log: EtcdLog;
}

interface OwnSettings {
  readonly name: string;
  readonly minTtlSeconds: number;
  /** Differs for each takeover. */
  readonly copyId: bigint;
}

const KNOWN_VERSION = /^(?:$|3\.[0-7]\.)/;
/** These releases write the index and the term of every applied entry to their database. */
const EXACT_VERSION = /^3\.[5-7]\./;
const BY_SNAPSHOT = "Move the data with `etcdctl snapshot save` and `sagong kv snapshot restore`";

/** Throws `TakeoverRefusal`. */
export function planTakeover(
  data: EtcdData,
  { name, minTtlSeconds, copyId }: OwnSettings,
): MemberStart {
  const { facts, contents, log } = data;
  checkDatabase(facts);
  checkLog(log, facts);
  const index = findStartIndex(log, facts);
  const held = index - log.start.index;
  const group = replayMembers(data, log.entries.slice(0, held));
  const entries = translateEntries(log.entries.slice(held), {
    contents,
    minTtlSeconds,
    fullMembers: facts.alarms
      .filter(({ alarm }) => alarm === AlarmType.NOSPACE)
      .map(({ memberId }) => memberId),
    mayRepeat: !EXACT_VERSION.test(facts.version),
  });
  const members = group.list();
  const { memberId, clusterId } = log.owner;
  const self = members.find(({ id }) => id === memberId);
  if (!self) {
    throw new TakeoverRefusal(
      `its member ${idText(memberId)} was removed from the cluster, or has not yet received its data`,
    );
  }
  if (self.name !== name && self.name !== "") {
    const why = `it belongs to the member "${self.name}", but --name is "${name}"`;
    throw new TakeoverRefusal(why, "Use the flags with which etcd ran");
  }
  const named = members.map((member) => (member === self ? { ...member, name } : member));
  const hardState = hardStateOf(log, index);
  return {
    history: {
      originId: FROM_ETCD,
      copies: self.isLearner ? [] : [{ memberId, copyId }],
      quorum: majorityOf(members.filter(({ isLearner }) => !isLearner).length),
      etcdLastTerm: log.termAt(log.lastIndex) ?? 0,
      etcdCommitTerm: log.termAt(hardState.commit) ?? 0,
    },
    identity: { clusterId, memberId, members: named, isSettled: true },
    group: { members, removed: group.removed },
    position: { index, term: log.termAt(index) ?? 0 },
    hardState,
    entries,
  };
}

function checkDatabase({ version, alarms }: DatabaseFacts): void {
  if (!KNOWN_VERSION.test(version)) {
    throw new TakeoverRefusal(`it is of etcd ${version}, expected 3.4 to 3.7`, BY_SNAPSHOT);
  }
  if (alarms.some(({ alarm }) => alarm === AlarmType.CORRUPT)) {
    const advice = "Start etcd, repair its data, run `etcdctl alarm disarm`, and retry";
    throw new TakeoverRefusal("etcd has a CORRUPT alarm", advice);
  }
}

function checkLog(log: EtcdLog, { index, term, version }: DatabaseFacts): void {
  const { lastIndex, snapshotIndex = -1, start } = log;
  if (snapshotIndex > index) {
    throw new TakeoverRefusal(
      `etcd's database ends at entry ${index}, before its snapshot of entry ${snapshotIndex}`,
    );
  }
  if (!log.reachesStart) {
    throw new TakeoverRefusal(`etcd's log ends before its snapshot of entry ${start.index}`);
  }
  const committed = Math.max(index, log.state.commit);
  if (lastIndex < committed) {
    throw new TakeoverRefusal(
      `etcd's log ends at entry ${lastIndex}, expected at least ${committed}`,
    );
  }
  if (EXACT_VERSION.test(version) && index > start.index && term !== log.termAt(index)) {
    throw new TakeoverRefusal(
      `entry ${index} has term ${term} in etcd's database, but ${log.termAt(index)} in its log`,
    );
  }
}

/**
 * Skips committed entries that concern only the members, which do not come from the database.
 * etcd 3.4 records no index for them.
 */
function findStartIndex({ entries, start, state }: EtcdLog, facts: DatabaseFacts): number {
  const next = entries.slice(facts.index - start.index).find(({ index, command }) => {
    if (index > state.commit) return true;
    if (command.kind === "members") return command.change.type === CHANGE.addLearner;
    return command.kind !== "nothing" && command.kind !== "publish";
  });
  return next ? next.index - 1 : start.index + entries.length;
}

function replayMembers(
  { snapshot, facts, log }: EtcdData,
  entries: readonly EtcdEntry[],
): EtcdMembers {
  const members = new EtcdMembers(snapshot, facts.everAdded);
  if (members.hasV2Keys || log.entries.some(({ command }) => command.kind === "v2 write")) {
    const advice = `${BY_SNAPSHOT}, which leave these keys behind`;
    throw new TakeoverRefusal("it holds keys of the v2 API, which the store lacks", advice);
  }
  for (const { command } of entries) {
    if (command.kind === "members") members.change(command.change);
    if (command.kind === "publish") members.publish(command.attributes);
  }
  return members;
}

function hardStateOf(log: EtcdLog, startIndex: number): HardState {
  const { term, vote, commit } = log.state;
  // etcd writes entries before the state. A vote that was not written was not sent, either.
  const lastTerm = log.termAt(log.lastIndex) ?? 0;
  return {
    term: Math.max(term, lastTerm),
    vote: vote === 0n || lastTerm > term ? undefined : vote,
    commit: Math.max(commit, startIndex),
  };
}
