/**
 * Sends a client's calls to the leader. A write through a follower takes two more messages, wakes
 * every member once more, and prevents the leader from delaying appends to a follower (raft/core/idle-follower.ts).
 * After an election, answers contain a new term. Then the client asks all members which of them is
 * the leader. A leader that is paused or cut off sends no answers, so silence starts a search, too.
 */
import type { Clock, Timer } from "@sagong/base";
import type { Channel } from "@sagong/rpc";
import { MaintenanceService, type ResponseHeader, StatusRequest } from "../gen/rpc.ts";
import type { Endpoints, RetryPolicy } from "./endpoints.ts";

/** Timeout for a member's status. A slower member is not preferred. */
const ANSWER_LIMIT_MS = 1_000;
/** Delay after a failed search. The leader may not have been elected or reached yet. */
const AGAIN_MS = 1_000;
/** The client searches if calls are open, and none is answered for this time. */
const SILENCE_MS = 500;

export class LeaderSearch {
  readonly #endpoints: Endpoints;
  readonly #clock: Clock;
  /** The term whose leader has been found. */
  #term = 0;
  #isSearching = false;
  #notBeforeMs = Number.NEGATIVE_INFINITY;
  #openCalls = 0;
  #isSilent = false;
  #silence: Timer | undefined;

  constructor(endpoints: Endpoints, clock: Clock) {
    this.#endpoints = endpoints;
    this.#clock = clock;
  }

  /** An open write stays at its member when the leader changes, because it may have been applied. */
  async call<Response extends { readonly header?: ResponseHeader | undefined }>(
    repeat: RetryPolicy,
    send: () => Promise<Response>,
  ): Promise<Response> {
    if (this.#openCalls++ === 0) this.#watchSilence();
    try {
      const response = await (repeat === "always" ? this.#read(send) : send());
      this.#isSilent = false;
      const term = response.header?.raftTerm ?? 0;
      // A restore lowers the term.
      if (term > 0 && term !== this.#term && this.#clock.monotonicMs() >= this.#notBeforeMs) {
        void this.#search(term);
      }
      return response;
    } finally {
      if (--this.#openCalls === 0) this.#silence?.cancel();
    }
  }

  /** Sends the read to each new leader, too. The first result counts. */
  #read<Response>(send: () => Promise<Response>): Promise<Response> {
    let stopListening: () => void;
    return new Promise<Response>((resolve, reject) => {
      const attempt = (): void => void send().then(resolve, reject);
      stopListening = this.#endpoints.onPreferred(attempt);
      attempt();
    }).finally(() => stopListening());
  }

  #watchSilence(): void {
    this.#isSilent = true;
    this.#silence = this.#clock.schedule(SILENCE_MS, () => {
      if (this.#isSilent) void this.#search(this.#term);
      this.#watchSilence();
    });
  }

  /** Never rejects. If no leader of `term` or a later one answers, the client stays at its endpoint. */
  async #search(term: number): Promise<void> {
    if (this.#isSearching) return;
    this.#isSearching = true;
    try {
      const leader = await Promise.any(this.#endpoints.all.map((one) => expectLeader(one, term)));
      this.#term = leader.term;
      this.#endpoints.prefer(leader.channel);
    } catch {
      // No member that can be reached is the leader.
      this.#notBeforeMs = this.#clock.monotonicMs() + AGAIN_MS;
    } finally {
      this.#isSearching = false;
    }
  }
}

/** Rejects unless the member answers that it leads in `minTerm` or later. */
async function expectLeader(
  channel: Channel,
  minTerm: number,
): Promise<{ readonly channel: Channel; readonly term: number }> {
  const { header, leader, raftTerm } = await channel.unary(
    MaintenanceService.methods.status,
    StatusRequest.create(),
    { timeoutMs: ANSWER_LIMIT_MS },
  );
  if (leader !== 0n && leader === header?.memberId && raftTerm >= minTerm) {
    return { channel, term: raftTerm };
  }
  throw new Error("the member is not the leader");
}
