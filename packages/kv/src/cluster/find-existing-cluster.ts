/**
 * Finds the identity of a member that starts without data in an existing cluster
 * (`--initial-cluster-state=existing`). The other members know it by its peer URLs. Either the
 * member was added (`etcdctl member add`) and has an id that does not follow from any flag, or it
 * has lost its folder and gets its former id back. If no other member has data either, the cluster
 * does not exist yet, and the identity follows from the flags. To make this visible, a member also
 * answers such questions while it asks.
 *
 * The member waits until it gets an answer. From the flags alone, it would compute and record an id
 * that differs from the one assigned when it was added.
 *
 * A peer that lags behind may still know a former member with the same URLs. Therefore only answers
 * that the cluster agrees on (linearizable reads) count, as long as it is able to agree.
 */
import { type Clock, delay, type Logger } from "@sagong/base";
import type { Channel, ServiceImplementation } from "@sagong/rpc";
import type { StoreConfig } from "../config/store-config.ts";
import { DataDirError } from "../disk/data-dir-error.ts";
import {
  ClusterService,
  type Member,
  type MemberListRequest,
  type MemberListResponse,
} from "../gen/rpc.ts";
import { queryBootstrap, createBootstrapService } from "./bootstrap-service.ts";
import { type ClusterIdentity, deriveIdentity, type MemberIdentity } from "./identity.ts";

interface FindClusterOptions {
  readonly connectPeer: (peer: MemberIdentity) => Channel | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Ends the wait. */
  readonly signal?: AbortSignal | undefined;
}

const TIMEOUT_MS = 1_000;
const PAUSE_MS = 200;
/** After this time, the other members have elected a leader, unless too few are running. */
const ELECTION_MS = 4_000;
/** Delay before the silent members are first logged, and the interval between repeats. */
const TELL_MS = 1_000;
const TELL_AGAIN_MS = 60_000;
/**
 * Time to wait for the remaining members when a majority has no data, which means a new cluster.
 */
const PATIENCE_MS = 10_000;

type Answer =
  | { readonly kind: "members"; readonly list: MemberListResponse }
  | { readonly kind: "new" }
  | { readonly kind: "silent"; readonly why: string };

/** The service on the peer port of a member that is looking for its cluster. */
export function createJoiningMemberService(config: StoreConfig): ServiceImplementation {
  return createBootstrapService(deriveIdentity(config), {
    isNew: () => true,
    handleRejoin: () => ({ term: 0, lastTerm: 0, lastIndex: 0 }),
    knowsMember: () => false,
    mayLeave: () => false,
  });
}

/**
 * Rejects with `DataDirError` if no peer knows this member. Rejects with the signal's reason if
 * aborted.
 */
export async function findExistingCluster(
  config: StoreConfig,
  options: FindClusterOptions,
): Promise<ClusterIdentity> {
  const configured = deriveIdentity(config);
  const peers = configured.members.filter(({ id }) => id !== configured.memberId);
  const { clock, logger, signal } = options;
  const startMs = clock.monotonicMs();
  // In a two-member cluster, the peer has no majority without this member, so its local view must
  // be enough.
  const agreedUntilMs = peers.length === 1 ? startMs : startMs + ELECTION_MS;
  let tellMs = startMs + TELL_MS;
  logger.info("this member has no data: asking the other members for its identity");
  while (peers.length > 0) {
    const request = { linearizable: clock.monotonicMs() < agreedUntilMs };
    const answers = await Promise.all(
      peers.map((peer) => ask(peer, { ...options, self: configured, request })),
    );
    for (const answer of answers) {
      const found = answer.kind === "members" && identityIn(answer.list, configured);
      if (found) return found;
    }
    if (answers.every(({ kind }) => kind === "members")) throw notAMemberError(configured);
    const nowMs = clock.monotonicMs();
    const newCount = 1 + answers.filter(({ kind }) => kind === "new").length;
    const isMajority = newCount > configured.members.length / 2;
    if (newCount > peers.length || (isMajority && nowMs >= startMs + PATIENCE_MS)) {
      logger.info("the other members have no data either: the cluster is new");
      return configured;
    }
    if (nowMs >= tellMs) {
      tellMs = nowMs + TELL_AGAIN_MS;
      logger.warn("could not retrieve cluster information from the given URLs yet", {
        silent: describeUnansweredPeers(peers, answers),
        advice: "start these members, or a new cluster with --initial-cluster-state=new",
      });
    }
    await delay(clock, PAUSE_MS, signal);
  }
  return configured;
}

async function ask(
  peer: MemberIdentity,
  {
    connectPeer,
    self,
    request,
  }: FindClusterOptions & { readonly self: ClusterIdentity; readonly request: MemberListRequest },
): Promise<Answer> {
  const channel = connectPeer(peer);
  if (!channel) return { kind: "silent", why: "it has no URL" };
  const options = { timeoutMs: TIMEOUT_MS };
  try {
    const { memberList } = ClusterService.methods;
    const list = await channel.unary(memberList, request, options);
    return { kind: "members", list };
  } catch {
    // A member that is also looking for its cluster has no member list, but answers the bootstrap
    // question.
    const { signal } = new AbortController();
    const answer = await queryBootstrap(channel, self, { ...options, signal });
    if (answer.kind === "new" || answer.kind === "silent") return answer;
    // The answer refers to the id computed from the flags. It proves nothing, because this member's
    // real id may differ.
    return { kind: "silent", why: "it is starting" };
  } finally {
    await channel.close();
  }
}

function describeUnansweredPeers(
  peers: readonly MemberIdentity[],
  answers: readonly Answer[],
): string {
  const silent = peers.flatMap(({ name, peerUrls }, i) => {
    const answer = answers[i];
    return answer?.kind === "silent" ? [`${name}=${peerUrls.join("|")} (${answer.why})`] : [];
  });
  return silent.join(", ");
}

function identityIn(
  { header, members }: MemberListResponse,
  configured: ClusterIdentity,
): ClusterIdentity | undefined {
  const self = configured.members.find(({ id }) => id === configured.memberId);
  const found = self && members.find((member) => hasPeerUrls(member, self.peerUrls));
  if (!header || !found) return undefined;
  const isSame = header.clusterId === configured.clusterId && found.id === configured.memberId;
  if (isSame) return configured;
  return {
    clusterId: header.clusterId,
    memberId: found.id,
    members: members.map(({ id, name, peerUrls }) => ({
      id,
      name: configured.members.find((one) => hasPeerUrls(one, peerUrls))?.name ?? name,
      peerUrls,
    })),
    isSettled: true,
  };
}

function hasPeerUrls({ peerUrls }: Pick<Member, "peerUrls">, urls: readonly string[]): boolean {
  // An IPv6 address has several spellings.
  const textOf = (list: readonly string[]): string =>
    list
      .map((url) => URL.parse(url)?.href ?? url)
      .toSorted()
      .join();
  return textOf(peerUrls) === textOf(urls);
}

function notAMemberError({ members, memberId }: ClusterIdentity): DataDirError {
  const self = members.find(({ id }) => id === memberId);
  const urls = self?.peerUrls.join(",") ?? "";
  return new DataDirError(
    `${self?.name ?? ""} is not a member of this cluster: no member has the peer URLs ${urls}; add it first ` +
      `(etcdctl member add ${self?.name ?? ""} --peer-urls=${urls}), or correct --initial-advertise-peer-urls`,
  );
}
