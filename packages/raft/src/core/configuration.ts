/**
 * The members of the group and their roles (Raft §6, thesis chapter 4), as an immutable value. Code
 * that needs a majority or the peers asks the current configuration. A change creates a new one.
 *
 * C1 voters decide: they elect the leader, and an entry is committed when a majority of voters has
 * it.
 * C2 learners receive everything, but never count.
 */
import { quorumIndex, tally, type VoteResult } from "./quorum.ts";
import type { ConfState, LogIndex, NodeId } from "./types.ts";

export class Configuration {
  readonly state: ConfState;
  readonly voters: readonly NodeId[];
  readonly learners: readonly NodeId[];

  constructor(state: ConfState) {
    this.state = state;
    this.voters = state.voters;
    this.learners = state.learners ?? [];
  }

  isVoter(id: NodeId): boolean {
    return this.voters.includes(id);
  }

  has(id: NodeId): boolean {
    return this.isVoter(id) || this.learners.includes(id);
  }

  /** All members except `self`: voters, then learners. */
  peers(self: NodeId): readonly NodeId[] {
    return [...this.voters, ...this.learners].filter((id) => id !== self);
  }

  /** Whether the member is the only voter and therefore a majority by itself. */
  isAlone(id: NodeId): boolean {
    return this.voters.length === 1 && this.isVoter(id);
  }

  /** The highest index that a majority of voters has. `matchOf` returns the match index of a voter. */
  quorumIndex(matchOf: (id: NodeId) => LogIndex): LogIndex {
    return quorumIndex(this.voters.map(matchOf));
  }

  /** Whether the voters for which `isCounted` is true are a majority. */
  hasMajority(isCounted: (id: NodeId) => boolean): boolean {
    return this.tally((id) => isCounted(id) || undefined) === "won";
  }

  /** Whether these two members are a majority without any other. */
  isMajorityOfTwo(a: NodeId, b: NodeId): boolean {
    return this.hasMajority((voter) => voter === a || voter === b);
  }

  /** The result of an election. `voteOf` returns a voter's answer, or undefined if it has not answered. */
  tally(voteOf: (id: NodeId) => boolean | undefined): VoteResult {
    let [granted, refused] = [0, 0];
    for (const voter of this.voters) {
      const vote = voteOf(voter);
      if (vote === true) granted++;
      else if (vote === false) refused++;
    }
    return tally({ granted, refused }, this.voters.length);
  }
}
