/**
 * Remembers a simulated Raft member's state at the last check, and checks how its term, vote, log
 * and commit index change. See raft-invariants.ts.
 */
import type { Entry, NodeId, RaftView, Term } from "@sagong/raft";
import type { Violation } from "../history/history.ts";
import type { RaftGroupState } from "./group-facts.ts";

/** A member's state at the last check. Each restart gets a new instance. */
export class LastMemberState {
  readonly view: RaftView;
  /**
   * The configuration at the last check. The member may have kept using this configuration until
   * now.
   */
  #configuration: RaftView["configuration"];
  #term: Term;
  #vote: NodeId | undefined;
  /** The term in which the member led at the last check. */
  #leads: Term | undefined;
  #committed = 0;
  #applied = 0;
  /** The entries after index `#base` at the last check. */
  #entries: Entry[] = [];
  #base: number;

  constructor(view: RaftView) {
    this.view = view;
    this.#configuration = view.configuration;
    this.#term = view.term;
    this.#vote = view.vote;
    this.#base = view.log.snapshot.index;
    this.#committed = view.log.snapshot.index;
    this.#applied = view.log.snapshot.index;
  }

  checkInvariants(group: RaftGroupState): Violation | undefined {
    const violation =
      this.#checkHardState(group) ??
      this.#checkLog(group) ??
      this.#checkCommit(group) ??
      this.#checkRole(group);
    this.#configuration = this.view.configuration;
    return violation;
  }

  get #groups(): readonly (readonly NodeId[])[] {
    return [this.view.configuration.voters, this.#configuration.voters];
  }

  #checkHardState(group: RaftGroupState): Violation | undefined {
    const { id, term, vote } = this.view;
    if (term === this.#term && vote === this.#vote) return undefined;
    const [termBefore, voteBefore] = [this.#term, this.#vote];
    this.#term = term;
    this.#vote = vote;
    if (term < termBefore) {
      return group.violation("raft-hard-state", id, `went back from term ${termBefore} to ${term}`);
    }
    if (term === termBefore && voteBefore !== undefined) {
      const votes = `${group.name(voteBefore)} and then for ${group.name(vote)}`;
      return group.violation("raft-hard-state", id, `voted in term ${term} for ${votes}`);
    }
    return vote === undefined || vote === id ? undefined : group.checkGrantedVote(this.view);
  }

  #checkLog(group: RaftGroupState): Violation | undefined {
    const { log, id, role, term } = this.view;
    const last = this.#entries.at(-1);
    const isSame = last ? log.entryAt(last.index) === last : this.#base === log.snapshot.index;
    if (isSame && log.lastIndex === (last?.index ?? this.#base)) return undefined;
    this.#forgetCompacted(log.snapshot.index);
    let dropped = 0;
    for (let kept = this.#entries.at(-1); kept; kept = this.#entries.at(-1)) {
      if (log.entryAt(kept.index) === kept) break;
      this.#entries.pop();
      dropped++;
    }
    if (dropped > 0 && role === "leader" && term === this.#leads) {
      const text = `dropped or replaced ${dropped} entries of its own log while it led term ${term}`;
      return group.violation("raft-leader-append-only", id, text);
    }
    for (let index = this.#base + this.#entries.length + 1; index <= log.lastIndex; index++) {
      const entry = log.entryAt(index);
      if (!entry) return group.violation("raft-log-matching", id, `has a hole at ${index}`);
      const before = log.entryAt(index - 1)?.term ?? log.snapshot.term;
      const violation =
        group.checkEntry(id, entry, before) ??
        (role === "leader" ? group.checkProposed(this.view, entry) : undefined);
      if (violation) return violation;
      this.#entries.push(entry);
    }
    return undefined;
  }

  #forgetCompacted(snapshotIndex: number): void {
    if (snapshotIndex === this.#base) return;
    this.#entries.splice(0, Math.max(0, snapshotIndex - this.#base));
    this.#base = snapshotIndex;
  }

  #checkCommit(group: RaftGroupState): Violation | undefined {
    const { log, id, term } = this.view;
    const { committed, applied, lastIndex, snapshot } = log;
    if (committed === this.#committed && applied === this.#applied) return undefined;
    const [from, appliedBefore] = [this.#committed, this.#applied];
    this.#committed = committed;
    this.#applied = applied;
    const fault = (text: string): Violation => group.violation("raft-commit", id, text);
    if (committed < from) return fault(`took its commit index back from ${from} to ${committed}`);
    if (applied < appliedBefore) {
      return fault(`took its applied index back from ${appliedBefore} to ${applied}`);
    }
    if (committed > lastIndex) return fault(`commits ${committed}, its log ends at ${lastIndex}`);
    if (applied > committed) return fault(`has applied ${applied}, only ${committed} is committed`);
    const violation = from <= snapshot.index ? group.checkSnapshot(this.view) : undefined;
    if (violation) return violation;
    for (let index = Math.max(from, snapshot.index) + 1; index <= committed; index++) {
      const entry = log.entryAt(index);
      const found = entry && group.checkCommitted(id, entry, term);
      if (found) return found;
    }
    // The member was already the leader at the last check, so any new commits were made by counting
    // replicas.
    if (this.view.role !== "leader" || this.#leads !== term) return undefined;
    return committed > from ? group.checkLeaderCommit(this.view, this.#groups) : undefined;
  }

  #checkRole(group: RaftGroupState): Violation | undefined {
    const { role, term } = this.view;
    const leads = role === "leader" ? term : undefined;
    if (leads === this.#leads) return undefined;
    this.#leads = leads;
    return leads === undefined ? undefined : group.checkLeader(this.view, this.#groups);
  }
}
