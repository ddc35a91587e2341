/**
 * Sends a client's calls to the leader. A write through a follower takes two more messages, wakes
 * every member once more, and prevents the leader from delaying appends to a follower (raft/core/idle-follower.ts).
 * After an election, answers contain a new term. Then the client asks all members which of them is
 * the leader.
 */
import type { Clock } from "@sagong/base";
import type { Channel } from "@sagong/rpc";
import { MaintenanceService, type ResponseHeader, StatusRequest } from "../gen/rpc.js";
import type { Endpoints } from "./endpoints.js";

/** Timeout for a member's status. A slower member is not preferred. */
const ANSWER_LIMIT_MS = 1_000;
/** Delay after a failed search. The leader may not have been elected or reached yet. */
const AGAIN_MS = 1_000;

export class LeaderSearch {
  readonly #endpoints: Endpoints;
  readonly #clock: Clock;
  /** The term whose leader has been found. */
  #term = 0;
  #isSearching = false;
  #notBeforeMs = Number.NEGATIVE_INFINITY;

  constructor(endpoints: Endpoints, clock: Clock) {
    this.#endpoints = endpoints;
    this.#clock = clock;
  }

  /** Called with the header of every answer. */
  observeHeader(header: ResponseHeader | undefined): void {
    const term = header?.raftTerm ?? 0;
    if (term <= this.#term || this.#isSearching) return;
    if (this.#clock.monotonicMs() < this.#notBeforeMs) return;
    this.#isSearching = true;
    void this.#search(term).finally(() => {
      this.#isSearching = false;
    });
  }

  /** Never rejects. If no leader answers, the client stays at its endpoint. */
  async #search(term: number): Promise<void> {
    const { all } = this.#endpoints;
    const found = (await Promise.all(all.map(fetchLeaderStatus))).find(({ isLeader }) => isLeader);
    if (!found) {
      this.#notBeforeMs = this.#clock.monotonicMs() + AGAIN_MS;
      return;
    }
    this.#term = Math.max(term, found.term);
    this.#endpoints.prefer(found.channel);
  }
}

interface EndpointRole {
  readonly channel: Channel;
  readonly term: number;
  readonly isLeader: boolean;
}

async function fetchLeaderStatus(channel: Channel): Promise<EndpointRole> {
  try {
    const options = { timeoutMs: ANSWER_LIMIT_MS };
    const { status } = MaintenanceService.methods;
    const { header, leader, raftTerm } = await channel.unary(
      status,
      StatusRequest.create(),
      options,
    );
    return { channel, term: raftTerm, isLeader: leader !== 0n && leader === header?.memberId };
  } catch {
    // The member cannot be reached, so it is not used as the leader.
    return { channel, term: 0, isLeader: false };
  }
}
