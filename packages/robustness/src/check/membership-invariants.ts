/**
 * Properties that keep the group consistent during membership changes (thesis §4.1, §4.2; Ongaro's
 * correction of 2015 on the list raft-dev). They are checked together with raft's other properties
 * (raft-invariants.ts).
 *
 * Verified:
 * - one step at a time: any majority of a committed configuration shares a member with any majority
 *   of the next one;
 * - the leader of the newest term uses a configuration whose majorities share a member with those
 *   of the newest committed one;
 * - a leader appends a change to its log only after an entry of its own term is committed, and
 *   while no other change is in progress.
 * Not verified: changes that members only learn from a snapshot.
 *
 * The last two are rules whose violation does not do harm on its own: in this raft a change takes
 * effect when it is applied, not when it is in the log. Harm needs several of these mistakes in a
 * certain order, which random runs hardly find.
 */
import { type Entry, majorityOf, type NodeId, type RaftView, readChange } from "@sagong/raft";

type Voters = readonly NodeId[];

export class MembershipInvariants {
  /** The voters after the newest change that is known to be committed. */
  #voters: Voters;
  #committedAt = 0;
  #newestTerm = 0;

  constructor(founders: Voters) {
    this.#voters = founders;
  }

  /**
   * Called when an entry is committed for the first time, in the order of the log. Returns a
   * description of the violation, if there is one.
   */
  onCommitted(entry: Entry): string | undefined {
    if (entry.kind !== "conf-change" || entry.index <= this.#committedAt) return undefined;
    const before = this.#voters;
    this.#voters = readChange(entry).confState.voters;
    this.#committedAt = entry.index;
    if (majoritiesOverlap(before, this.#voters)) return undefined;
    return `commits at ${entry.index} a group of which a majority can do without the one before`;
  }

  /** Called when a member becomes leader. */
  onBecameLeader({ term, configuration }: RaftView): string | undefined {
    // The member won an old term through late votes. It cannot commit anything.
    if (term < this.#newestTerm) return undefined;
    this.#newestTerm = term;
    if (majoritiesOverlap(configuration.voters, this.#voters)) return undefined;
    return `leads term ${term} by the votes of a group that is out of date`;
  }

  /** Called when a leader has appended a new entry. */
  onProposed(entry: Entry, { term, log }: RaftView): string | undefined {
    if (entry.kind !== "conf-change" || entry.term !== term) return undefined;
    const { committed, snapshot } = log;
    const settled = log.entryAt(committed)?.term ?? snapshot.term;
    if (settled !== term) {
      return `changes the group at ${entry.index} before an entry of its term ${term} is committed`;
    }
    for (let index = committed + 1; index < entry.index; index++) {
      if (log.entryAt(index)?.kind !== "conf-change") continue;
      return `changes the group at ${entry.index} while the change at ${index} is not committed`;
    }
    return undefined;
  }
}

/** Whether every majority of `some` shares a member with every majority of `others`. */
function majoritiesOverlap(some: Voters, others: Voters): boolean {
  const all = new Set([...some, ...others]).size;
  return majorityOf(some.length) + majorityOf(others.length) > all;
}
