/**
 * Checks whether a change of the cluster's members is allowed, from the leader's point of view.
 * These are etcd's checks in etcd's order. Each throws the same `StoreError` as etcd. The strict
 * checks (`--strict-reconfig-check`) prevent a change that would cost the cluster its majority.
 * Without them, the operator is responsible.
 */
import { StoreError } from "../errors/store-error.ts";
import type { Member } from "../gen/rpc.ts";

export interface ReconfigurationRules {
  readonly isStrict: boolean;
  /** Maximum number of learners (`--max-learners`). */
  readonly learnersMax: number;
}

/** etcd's defaults. */
export const DEFAULT_RULES: ReconfigurationRules = { isStrict: true, learnersMax: 1 };

export interface ClusterView {
  readonly rules: ReconfigurationRules;
  readonly memberId: bigint;
  readonly members: readonly Member[];
  /**
   * Time since which messages have been reaching the peer. Undefined if the peer is not connected.
   */
  readonly connectedMs: (id: bigint) => number | undefined;
  /** The last index up to which that member's log is known to match the leader's. */
  readonly matchOf: (id: bigint) => number;
}

/** A member counts as healthy after it has been connected for this time (etcd: HealthInterval). */
const HEALTHY_MS = 5_000;
/** The share of the leader's log that a learner must have before it may vote. */
const READY_SHARE = 0.9;

export function checkAdd(
  view: ClusterView,
  { peerUrls, isLearner }: Pick<Member, "peerUrls" | "isLearner">,
): void {
  checkUrls(peerUrls);
  const voters = votersOf(view.members);
  const started = voters.filter(hasStarted).length;
  // A single-member cluster may always add a second member.
  const isEnough =
    voters.length === 1 && started === 1 ? true : isMajority(started, voters.length + 1);
  const { isStrict, learnersMax } = view.rules;
  if (isStrict && !isLearner && !isEnough) throw new StoreError("tooFewStarted");
  // The healthy voters must be a majority without the new member, which may never start.
  const healthy = voters.filter(({ id }) => isHealthy(view, id)).length;
  const keepsMajority = voters.length === 1 || isMajority(healthy, voters.length + 1);
  if (isStrict && !keepsMajority) throw new StoreError("unhealthy");
  checkUrlsAreFree(view.members, peerUrls);
  const learners = view.members.length - voters.length;
  if (isLearner && learners >= learnersMax) throw new StoreError("tooManyLearners");
}

export function checkRemove(view: ClusterView, id: bigint): void {
  const member = view.members.find((one) => one.id === id);
  if (member?.isLearner) return;
  const voters = votersOf(view.members);
  const others = voters.filter((one) => one.id !== id);
  // A group without members could never be changed again.
  if (!view.rules.isStrict && others.length > 0) {
    if (!member) throw new StoreError("memberNotFound");
    return;
  }
  if (!isMajority(others.filter(hasStarted).length, others.length)) {
    throw new StoreError("tooFewStarted");
  }
  // A member that is down does not belong to the working majority, so it can be removed.
  const isDown = id !== view.memberId && view.connectedMs(id) === undefined;
  const healthy = voters.filter((one) => isHealthy(view, one.id)).length;
  if (!isDown && !isMajority(healthy - 1, voters.length - 1)) throw new StoreError("unhealthy");
  if (!member) throw new StoreError("memberNotFound");
}

export function checkUpdate(
  { members }: ClusterView,
  { id, peerUrls }: Pick<Member, "id" | "peerUrls">,
): void {
  checkUrls(peerUrls);
  if (!members.some((member) => member.id === id)) throw new StoreError("memberNotFound");
  checkUrlsAreFree(
    members.filter((member) => member.id !== id),
    peerUrls,
  );
}

export function checkPromote(view: ClusterView, id: bigint): void {
  const member = view.members.find((one) => one.id === id);
  if (!member) throw new StoreError("memberNotFound");
  if (!member.isLearner) throw new StoreError("memberNotLearner");
  if (view.matchOf(id) < READY_SHARE * view.matchOf(view.memberId)) {
    throw new StoreError("learnerNotReady");
  }
  const voters = votersOf(view.members);
  const started = voters.filter(hasStarted).length + 1;
  if (view.rules.isStrict && !isMajority(started, voters.length + 1)) {
    throw new StoreError("tooFewStarted");
  }
}

function votersOf(members: readonly Member[]): readonly Member[] {
  return members.filter(({ isLearner }) => !isLearner);
}

/** A member has started when it has published its name, as in etcd. */
function hasStarted({ clientUrls, name }: Member): boolean {
  return name !== "" && clientUrls.length > 0;
}

function isHealthy({ memberId, connectedMs }: ClusterView, id: bigint): boolean {
  return id === memberId || (connectedMs(id) ?? 0) >= HEALTHY_MS;
}

function isMajority(some: number, all: number): boolean {
  return some >= Math.floor(all / 2) + 1;
}

/** Accepts the same URLs as etcd: a host with a port and nothing after it, or a Unix socket. */
function checkUrls(urls: readonly string[]): void {
  const isGood = (text: string): boolean =>
    /^(?:https?:\/\/[^/?#@]+:\d{1,5}|unixs?:\/\/[^?#@]+)$/.test(text) && URL.canParse(text);
  if (urls.length === 0 || !urls.every(isGood)) throw new StoreError("invalidMemberUrls");
}

function checkUrlsAreFree(members: readonly Member[], urls: readonly string[]): void {
  if (members.some(({ peerUrls }) => peerUrls.some((url) => urls.includes(url)))) {
    throw new StoreError("peerUrlExists");
  }
}
