/**
 * Changes the cluster's members on a client's request. The leader decides, because only it knows
 * which members are connected and how complete their logs are. Other members forward the request to
 * the leader over the peer port, in etcd's own messages.
 *
 *     request ─▶ leader? ─▶ checks ─▶ one entry of raft's log ─▶ applied here ─▶ the new list of
 *     members
 */
import { setMaxListeners } from "node:events";
import { type Clock, type Random, randomBelow, randomId, sleep } from "@sagong/base";
import {
  type MemberChange as GroupChange,
  ProposalRefusedError,
  type RaftNode,
} from "@sagong/raft";
import type { Channel } from "@sagong/rpc";
import { StoreError } from "../errors/store-error.ts";
import {
  ClusterService,
  type Member,
  type MemberAddRequest,
  type MemberAddResponse,
  type MemberPromoteRequest,
  type MemberPromoteResponse,
  type MemberRemoveRequest,
  type MemberRemoveResponse,
  type MemberUpdateRequest,
  type MemberUpdateResponse,
  type ResponseHeader,
} from "../gen/rpc.ts";
import { MemberChange } from "../gen/store.ts";
import {
  checkAdd,
  checkPromote,
  checkRemove,
  checkUpdate,
  type ClusterView,
  type ReconfigurationRules,
} from "./check-reconfiguration.ts";
import type { Membership } from "./membership.ts";

interface MemberChangesOptions {
  readonly memberId: bigint;
  readonly raft: RaftNode;
  readonly membership: Membership;
  readonly rules: ReconfigurationRules;
  readonly header: () => ResponseHeader;
  /** Returns the channel to a member's peer port. Its owner keeps and closes it. */
  readonly channelTo: (id: bigint) => Channel | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly timeoutMs: number;
}

interface ChangePlan extends GroupChange {
  readonly peerUrls?: readonly string[];
  readonly check: (view: ClusterView) => void;
}

interface MembersResponse {
  readonly header: ResponseHeader | undefined;
  readonly members: readonly Member[];
}

/** Sends the request to the leader's peer port. */
type Forward<Response> = (
  channel: Channel,
  options: { readonly timeoutMs: number },
) => Promise<Response>;

/** Retry delay during an election, a leadership transfer or another membership change. */
const RETRY_MS = 50;
const REQUEST_IDS = 2 ** 32;

export class MemberChanges {
  readonly #options: MemberChangesOptions;
  /** Waiting requests by their id. */
  readonly #waiting = new Map<number, () => void>();
  readonly #closing = new AbortController();

  constructor(options: MemberChangesOptions) {
    this.#options = options;
    // Every waiting change adds a listener. Node reports more than ten listeners as a leak.
    setMaxListeners(0, this.#closing.signal);
  }

  async add(request: MemberAddRequest): Promise<MemberAddResponse> {
    const { peerUrls, isLearner } = request;
    const id = randomId(this.#options.random);
    const plan: ChangePlan = {
      kind: isLearner ? "add-learner" : "add-voter",
      id,
      peerUrls: peerUrls.toSorted(), // etcd sorts the URLs of a new member, too.
      check: (view) => checkAdd(view, request),
    };
    const answer = await this.#applyPlan<MemberAddResponse>(plan, (channel, options) =>
      channel.unary(ClusterService.methods.memberAdd, request, options),
    );
    if ("member" in answer) return answer;
    return { ...answer, member: answer.members.find((member) => member.id === id) };
  }

  remove(request: MemberRemoveRequest): Promise<MemberRemoveResponse> {
    const { id } = request;
    const plan: ChangePlan = { kind: "remove", id, check: (view) => checkRemove(view, id) };
    return this.#applyPlan(plan, (channel, options) =>
      channel.unary(ClusterService.methods.memberRemove, request, options),
    );
  }

  update(request: MemberUpdateRequest): Promise<MemberUpdateResponse> {
    const { id, peerUrls } = request;
    const plan: ChangePlan = {
      kind: "update",
      id,
      peerUrls,
      check: (view) => checkUpdate(view, request),
    };
    return this.#applyPlan(plan, (channel, options) =>
      channel.unary(ClusterService.methods.memberUpdate, request, options),
    );
  }

  promote(request: MemberPromoteRequest): Promise<MemberPromoteResponse> {
    const { id } = request;
    const plan: ChangePlan = { kind: "promote", id, check: (view) => checkPromote(view, id) };
    return this.#applyPlan(plan, (channel, options) =>
      channel.unary(ClusterService.methods.memberPromote, request, options),
    );
  }

  /** Called with the changes that were applied. */
  onApplied(changes: readonly MemberChange[]): void {
    for (const { requestId } of changes) this.#waiting.get(requestId)?.();
  }

  close(): void {
    this.#closing.abort(new StoreError("stopped"));
  }

  async #applyPlan<Response extends MembersResponse>(
    plan: ChangePlan,
    forward: Forward<Response>,
  ): Promise<Response | MembersResponse> {
    const { raft, memberId, clock, timeoutMs, header, membership, channelTo } = this.#options;
    const { signal } = this.#closing;
    const endMs = clock.monotonicMs() + timeoutMs;
    for (;;) {
      const { leaderId } = raft.status();
      const leftMs = endMs - clock.monotonicMs();
      if (leftMs <= 0) throw new StoreError(leaderId === undefined ? "noLeader" : "timeout");
      if (leaderId === memberId) {
        const applied = this.#propose(plan, leftMs);
        if (applied) {
          await applied;
          return { header: header(), members: membership.list() };
        }
      } else {
        const channel = leaderId === undefined ? undefined : channelTo(leaderId);
        if (channel)
          return { ...(await forward(channel, { timeoutMs: leftMs })), header: header() };
      }
      // The delay ends early only when the member closes.
      await sleep(clock, RETRY_MS, signal);
      signal.throwIfAborted();
    }
  }

  /**
   * Resolves when the change is applied. Returns undefined if raft does not accept it at the
   * moment. Throws the errors of etcd's checks.
   */
  #propose(
    { kind, id, peerUrls = [], check }: ChangePlan,
    timeoutMs: number,
  ): Promise<void> | undefined {
    const { raft, random } = this.#options;
    check(this.#view);
    const requestId = 1 + randomBelow(random, REQUEST_IDS);
    const context = MemberChange.encode({ memberId: id, peerUrls, requestId });
    try {
      raft.proposeChange({ kind, id }, context);
    } catch (error) {
      if (error instanceof ProposalRefusedError) return undefined;
      throw error;
    }
    return this.#whenApplied(requestId, timeoutMs);
  }

  #whenApplied(requestId: number, timeoutMs: number): Promise<void> {
    const { clock } = this.#options;
    const { signal } = this.#closing;
    return new Promise((resolve, reject) => {
      const end = (settle: () => void): void => {
        timer.cancel();
        signal.removeEventListener("abort", stop);
        this.#waiting.delete(requestId);
        settle();
      };
      const timer = clock.schedule(timeoutMs, () => end(() => reject(new StoreError("timeout"))));
      const stop = (): void => end(() => reject(new StoreError("stopped")));
      signal.addEventListener("abort", stop);
      this.#waiting.set(requestId, () => end(resolve));
    });
  }

  get #view(): ClusterView {
    const { memberId, membership, raft, rules } = this.#options;
    return {
      rules,
      memberId,
      members: membership.list(),
      connectedMs: (id) => raft.connectedMs(id),
      matchOf: (id) => (id === memberId ? raft.status().lastIndex : (raft.matchOf(id) ?? 0)),
    };
  }
}
