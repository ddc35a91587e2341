/**
 * Tracks facts about all members of a simulated Raft group, and checks the rules that compare
 * members: one leader per term, log matching, leader completeness, and votes and commits stored on
 * a majority of disks. See raft-invariants.ts.
 */
import { equalBytes } from "@sagong/base";
import type { Entry, HardState, NodeId, RaftView, Term } from "@sagong/raft";
import type { Violation } from "../history/history.ts";
import type { MembershipInvariants } from "./membership-invariants.ts";

/** The data of a member that its disk has confirmed. */
export interface DurableState {
  readonly hardState: HardState | undefined;
  readonly last: Entry | undefined;
  /** The last entry of an unconfirmed batch that would replace `last`. */
  readonly replacement?: Entry | undefined;
  /** The index of the last installed snapshot, or 0. */
  readonly snapshotIndex: number;
}

/** Whether the disks of a majority of `voters` fulfil the condition. */
type MajorityCheck = (
  voters: readonly NodeId[],
  isOn: (durable: DurableState) => boolean,
) => boolean;

/** The voters of one or several configurations. */
export type Groups = readonly (readonly NodeId[])[];

export interface RaftGroupStateOptions {
  readonly nameOf: (id: NodeId) => string;
  readonly changes?: MembershipInvariants;
  readonly isOnMajority?: MajorityCheck;
}

interface CommittedEntry {
  readonly entry: Entry;
  /**
   * The term of the first member that was seen to know of the commit. The entry was committed in
   * this term or earlier.
   */
  readonly term: Term;
}

/** Facts about all members together. */
export class RaftGroupState {
  readonly #options: RaftGroupStateOptions;
  /** Each member's view since its latest start. */
  readonly views: Map<NodeId, RaftView> = new Map();
  /** Number of entries that a follower committed before its leader. */
  earlyCommits = 0;
  /** The leader of each term. */
  readonly #leaders = new Map<Term, NodeId>();
  /** The view with which each member was last seen as leader. */
  readonly #leading = new Map<NodeId, RaftView>();
  /** Each entry and its predecessor's term, keyed by index and term. */
  readonly #entries = new Map<number, { readonly entry: Entry; readonly before: Term }[]>();
  /** Committed entries by index. */
  readonly #committed: (CommittedEntry | undefined)[] = [];

  constructor(options: RaftGroupStateOptions) {
    this.#options = options;
  }

  /**
   * Checks for a majority in any of several configurations, because the leader may have just
   * switched configurations.
   */
  #isOnMajority(groups: Groups, isOn: (durable: DurableState) => boolean): boolean {
    const { isOnMajority } = this.#options;
    return !isOnMajority || groups.some((voters) => isOnMajority(voters, isOn));
  }

  checkProposed(leader: RaftView, entry: Entry): Violation | undefined {
    return this.#membershipViolation(leader.id, this.#options.changes?.onProposed(entry, leader));
  }

  #membershipViolation(id: NodeId, text: string | undefined): Violation | undefined {
    return text === undefined ? undefined : this.violation("raft-configuration", id, text);
  }

  /**
   * Checks a commit that a leader made by counting replicas. The leader must be allowed to commit
   * the entry, and a majority must have the entry on disk.
   */
  checkLeaderCommit({ id, term, log }: RaftView, groups: Groups): Violation | undefined {
    const index = log.committed;
    const fault = (text: string): Violation => this.violation("raft-commit", id, text);
    const entry = log.entryAt(index);
    if (entry && entry.term !== term) {
      return fault(`commits entry ${index} of term ${entry.term} by counting, in term ${term}`);
    }
    // By log matching, a member also has this entry if it has a later entry from the same or a
    // later term.
    const has = ({ last, snapshotIndex }: DurableState): boolean =>
      snapshotIndex >= index || (last !== undefined && last.index >= index && last.term >= term);
    if (this.#isOnMajority(groups, has)) return undefined;
    return fault(`commits ${index}, which is not on the disks of a majority`);
  }

  /** Checks a vote that one member has granted to another member. */
  checkGrantedVote(voter: RaftView): Violation | undefined {
    const candidate = voter.vote === undefined ? undefined : this.views.get(voter.vote);
    if (!candidate || candidate.term !== voter.term) return undefined;
    // Otherwise the election is over, and the candidate's log may have changed.
    if (candidate.role !== "candidate" && candidate.role !== "leader") return undefined;
    const [ours, its] = [lastPositionOf(voter), lastPositionOf(candidate)];
    if (its.term > ours.term || (its.term === ours.term && its.index >= ours.index)) {
      return undefined;
    }
    const text = `with a log up to ${ours.index} of term ${ours.term} voted for ${this.name(candidate.id)}, which has ${its.index} of term ${its.term}`;
    return this.violation("raft-leader-completeness", voter.id, text);
  }

  /** Checks that the votes for a leader are on disk. */
  #checkVotes({ id, term }: RaftView, groups: Groups): Violation | undefined {
    // A single voter needs no other votes, and commits nothing until its term's first entry is on
    // disk.
    if (groups.some((voters) => isOnlyVoter(voters, id))) return undefined;
    const has = ({ hardState }: DurableState): boolean =>
      hardState !== undefined &&
      (hardState.term > term || (hardState.term === term && hardState.vote === id));
    if (this.#isOnMajority(groups, has)) return undefined;
    const text = `leads term ${term} by votes that are not on the disks of a majority`;
    return this.violation("raft-hard-state", id, text);
  }

  name(id: NodeId | undefined): string {
    return id === undefined ? "nobody" : this.#options.nameOf(id);
  }

  violation(guarantee: string, id: NodeId, text: string): Violation {
    return { guarantee, text: `${this.#options.nameOf(id)} ${text}` };
  }

  checkRestart(view: RaftView, durable: DurableState): Violation | undefined {
    const { hardState, last, replacement } = durable;
    const { id, term, vote, log } = view;
    const fault = (text: string): Violation =>
      this.violation("raft-hard-state", id, `came back ${text}`);
    if (hardState && term < hardState.term) {
      return fault(`in term ${term}, its disk had held term ${hardState.term}`);
    }
    const isSameTerm = term === hardState?.term && hardState.vote !== undefined;
    if (isSameTerm && vote !== hardState.vote) {
      const votes = `${this.name(vote)}, its disk had held one for ${this.name(hardState.vote)}`;
      return fault(`in term ${term} with a vote for ${votes}`);
    }
    const has = ({ index, term: ofTerm }: Entry): boolean =>
      index <= log.snapshot.index || log.entryAt(index)?.term === ofTerm;
    if (!last || has(last) || (replacement && has(replacement))) return undefined;
    return fault(`without entry ${last.index} of term ${last.term}`);
  }

  checkLeader(view: RaftView, groups: Groups): Violation | undefined {
    const { id, term } = view;
    const known = this.#leaders.get(term);
    this.#leaders.set(term, id);
    this.#leading.set(id, view);
    const unstable = known === id ? undefined : this.#checkVotes(view, groups);
    if (unstable) return unstable;
    if (known !== undefined && known !== id) {
      const text = `leads term ${term}, which ${this.name(known)} leads or has led`;
      return this.violation("raft-election-safety", id, text);
    }
    for (let index = view.log.snapshot.index + 1; index < this.#committed.length; index++) {
      const committed = this.#committed[index];
      const violation = committed && this.#checkLeaderCompleteness(view, committed);
      if (violation) return violation;
    }
    return this.#membershipViolation(id, this.#options.changes?.onBecameLeader(view));
  }

  /** Forgets entries that the only voter has lost, unless a learner still has them. */
  forgetLostEntries(last: number, sole: NodeId): void {
    const others = [...this.views.values()].filter(({ id }) => id !== sole);
    for (const [index, known] of this.#entries) {
      if (index <= last) continue;
      const isKept = ({ entry }: { readonly entry: Entry }): boolean =>
        others.some(({ log }) => log.entryAt(index)?.term === entry.term);
      this.#entries.set(index, known.filter(isKept));
    }
  }

  /** Checks log matching. */
  checkEntry(id: NodeId, entry: Entry, before: Term): Violation | undefined {
    const atIndex = this.#entries.get(entry.index);
    const known = atIndex?.find((other) => other.entry.term === entry.term);
    if (!known) {
      if (atIndex) atIndex.push({ entry, before });
      else this.#entries.set(entry.index, [{ entry, before }]);
      return undefined;
    }
    const name = `entry ${entry.index} of term ${entry.term}`;
    if (!isSameEntry(known.entry, entry)) {
      return this.violation("raft-log-matching", id, `has another content in ${name} than others`);
    }
    if (known.before === before) return undefined;
    const text = `has an entry of term ${before} before ${name}, others one of term ${known.before}`;
    return this.violation("raft-log-matching", id, text);
  }

  checkCommitted(id: NodeId, entry: Entry, term: Term): Violation | undefined {
    const known = this.#committed[entry.index];
    if (known) {
      if (known.entry.term === entry.term && isSameEntry(known.entry, entry)) return undefined;
      const text =
        `holds an entry of term ${entry.term} as committed at ${entry.index}, ` +
        `where one of term ${known.entry.term} was committed`;
      return this.violation("raft-state-machine-safety", id, text);
    }
    const committed = { entry, term };
    this.#committed[entry.index] = committed;
    if (this.views.get(id)?.role === "follower") this.earlyCommits++;
    for (const view of this.#leading.values()) {
      if (view.role !== "leader") continue;
      const violation = this.#checkLeaderCompleteness(view, committed);
      if (violation) return violation;
    }
    return this.#membershipViolation(id, this.#options.changes?.onCommitted(entry));
  }

  /** Checks that the snapshot ends with the entry that was committed at its index. */
  checkSnapshot({ id, log: { snapshot } }: RaftView): Violation | undefined {
    const known = this.#committed[snapshot.index];
    if (!known || known.entry.term === snapshot.term) return undefined;
    const text =
      `holds an image up to ${snapshot.index} of term ${snapshot.term}, ` +
      `where an entry of term ${known.entry.term} was committed`;
    return this.violation("raft-state-machine-safety", id, text);
  }

  #checkLeaderCompleteness(
    leader: RaftView,
    { entry, term }: CommittedEntry,
  ): Violation | undefined {
    const { log } = leader;
    if (leader.term <= term || entry.index <= log.snapshot.index) return undefined;
    if (log.entryAt(entry.index)?.term === entry.term) return undefined;
    const text =
      `leads term ${leader.term} without entry ${entry.index} of term ${entry.term}, ` +
      `which was committed in term ${term} or before`;
    return this.violation("raft-leader-completeness", leader.id, text);
  }
}

export function isOnlyVoter(voters: readonly NodeId[], id: NodeId): boolean {
  return voters.length === 1 && voters[0] === id;
}

function isSameEntry(a: Entry, b: Entry): boolean {
  return a.kind === b.kind && (a.data === b.data || equalBytes(a.data, b.data));
}

/** The position of the last entry, or of the snapshot's end. */
function lastPositionOf({ log }: RaftView): { readonly index: number; readonly term: Term } {
  return { index: log.lastIndex, term: log.entryAt(log.lastIndex)?.term ?? log.snapshot.term };
}
