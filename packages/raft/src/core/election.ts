/**
 * Elections (Raft §5.2): how a candidate asks for votes, which candidate a member votes for, and the
 * result of one campaign.
 */
import type { Configuration } from "./configuration.ts";
import type { RaftLog } from "./log.ts";
import type { Message, Vote } from "./message.ts";
import type { VoteResult } from "./quorum.ts";
import type { NodeId, Term } from "./types.ts";

/** The state on which a member bases its vote. */
interface Voter {
  readonly term: Term;
  /** The candidate that this member voted for in this term. */
  readonly vote: NodeId | undefined;
  readonly leader: NodeId | undefined;
  readonly log: Pick<RaftLog, "isUpToDate">;
}

interface Candidate {
  readonly id: NodeId;
  readonly runId: number | undefined;
  readonly log: RaftLog;
  readonly configuration: Configuration;
  send(message: Vote): void;
}

/**
 * Whether to grant the vote. A member votes for one candidate per term, and never for a candidate
 * whose log lacks entries that the member has (§5.4.1).
 */
export function mayVoteFor(voter: Voter, message: Vote): boolean {
  const isFree =
    message.kind === "pre-vote"
      ? message.term > voter.term
      : voter.vote === message.from || (voter.vote === undefined && voter.leader === undefined);
  const isComplete = voter.log.isUpToDate(message.lastIndex, message.lastTerm);
  return isFree && isComplete;
}

/**
 * Whether a member ignores a vote request because it has recently heard from its leader (thesis
 * §4.2.3, §6.4). This stops a member that returns from a partition from deposing the leader. The
 * leader itself may allow the election in order to transfer leadership.
 */
export function isBlockedByLease(
  { leader, isInLease }: { readonly leader: NodeId | undefined; readonly isInLease: boolean },
  message: Message,
): boolean {
  if (message.kind !== "vote" && message.kind !== "pre-vote") return false;
  return leader !== undefined && isInLease && !message.transfer;
}

/**
 * Whether this candidate retries before `rival` after a split vote. Exactly one of the two goes
 * first: the longer log wins, and the lower id breaks a tie.
 */
export function retriesBefore({ id, log }: Pick<Candidate, "id" | "log">, rival: Vote): boolean {
  const isSame = log.lastIndex === rival.lastIndex && log.lastTerm === rival.lastTerm;
  return isSame ? id < rival.from : !log.isUpToDate(rival.lastIndex, rival.lastTerm);
}

/** Asks all other voters for their votes in `term`. */
export function requestVotes(
  candidate: Candidate,
  campaign: Pick<Vote, "kind" | "term"> & { readonly transfer?: boolean },
): void {
  const { id: from, runId, log, configuration } = candidate;
  const { kind, term, transfer = false } = campaign;
  const { lastIndex, lastTerm, committed: commit } = log;
  const commitTerm = log.termAt(commit) ?? 0;
  const asked = { kind, from, term, lastIndex, lastTerm, transfer, commit, commitTerm, runId };
  for (const to of configuration.voters) if (to !== from) candidate.send({ ...asked, to });
}

/**
 * Commits up to the candidate's commit index if the logs agree there (§5.3). Without a leader, no
 * other message carries the commit index. The member with the longest log may need it to learn that
 * it has become a voter.
 */
export function commitFromCandidate(log: RaftLog, { commit, commitTerm }: Vote): void {
  if (commitTerm > 0 && log.termAt(commit) === commitTerm) log.commitTo(commit);
}

/** The votes of one campaign. Only the first answer of each member counts. */
export class Election {
  readonly #votes = new Map<NodeId, boolean>();

  /** Starts a campaign. The candidate votes for itself. */
  begin(self: NodeId): void {
    this.#votes.clear();
    this.#votes.set(self, true);
  }

  end(): void {
    this.#votes.clear();
  }

  get isOpen(): boolean {
    return this.#votes.size > 0;
  }

  count(from: NodeId, granted: boolean): void {
    if (!this.#votes.has(from)) this.#votes.set(from, granted);
  }

  result(configuration: Configuration): VoteResult {
    return configuration.tally((voter) => this.#votes.get(voter));
  }
}
