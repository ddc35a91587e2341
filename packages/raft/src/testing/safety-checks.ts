/**
 * Safety rules for a simulated group. Each term has at most one leader. All members have the same
 * entry at the same index. Later leaders have every applied entry. A majority keeps an entry when
 * it is committed. Reads see everything that was committed before they began.
 */
import { assert } from "@sagong/base";
import { Configuration } from "../core/configuration.ts";
import type { RawNode } from "../core/raw-node.ts";
import type { Ready } from "../core/ready.ts";
import type { Entry, NodeId } from "../core/types.ts";
import type { SimulatedGroup } from "./simulated-member.ts";

interface PendingRead {
  readonly member: NodeId;
  /** Number of entries committed before the read began. The read must see all of them. */
  readonly atLeast: number;
  /** The latest leader's term when the read began. No earlier leader may answer it. */
  readonly term: number;
}

/** The number of checked events. */
export interface CheckedEvents {
  elections: number;
  committed: number;
  earlyCommits: number;
  confirmedReads: number;
  changes: number;
}

export class SafetyChecks {
  /** The one shared history. Every member applies a prefix of this history. */
  readonly history: Entry[] = [];
  readonly #report: CheckedEvents;
  readonly #leaders = new Map<number, NodeId>();
  readonly #reads = new Map<number, PendingRead>();
  /** The highest commit index that any member has had. */
  #committed = 0;

  constructor(report: CheckedEvents) {
    this.#report = report;
  }

  beginRead(context: number, member: NodeId): void {
    const term = Math.max(0, ...this.#leaders.keys());
    this.#reads.set(context, { member, atLeast: this.#committed, term });
  }

  dropRead(context: number): void {
    this.#reads.delete(context);
  }

  /** Called when a member crashes. */
  dropReadsOf(member: NodeId): void {
    for (const [context, read] of this.#reads) {
      if (read.member === member) this.#reads.delete(context);
    }
  }

  checkReads({ raft }: RawNode, { reads }: Pick<Ready, "reads">): void {
    const member = raft.id;
    for (const { context, index } of reads) {
      const read = this.#reads.get(context);
      this.#reads.delete(context);
      if (!read || index === undefined || read.member !== member) continue;
      this.#report.confirmedReads++;
      assert(
        index >= read.atLeast && index <= this.#committed,
        `member ${member} was told to read at ${index}, expected ${read.atLeast} to ${this.#committed}`,
      );
      assert(raft.term >= read.term, `member ${member} reads by the word of a replaced leader`);
    }
  }

  /** Checks the member's commit index if no member has had it before. */
  checkCommit({ raft }: RawNode, { members, past }: SimulatedGroup): void {
    const { id, term, log } = raft;
    const index = log.committed;
    if (index <= this.#committed) return;
    this.#committed = index;
    if (this.#leaders.get(term) !== id) this.#report.earlyCommits++;
    assert(
      log.termAt(index) === term,
      `member ${id} commits ${index}, which is of an earlier term`,
    );
    const keepers = members.filter((member) => member.keeps(index, term)).map((one) => one.id);
    // A change takes effect when it is applied, so the leader may use the previous configuration.
    const states = [log.confStateAt(index), ...past.all(this.history).slice(-2)];
    assert(
      states.some((state) => new Configuration(state).hasMajority((one) => keepers.includes(one))),
      `member ${id} commits ${index}, which only ${keepers.join(", ")} will keep`,
    );
  }

  /** Checks the next entry of a member that has applied `count` entries. */
  checkApplied(member: NodeId, entry: Entry, count: number): void {
    assert(entry.index === count + 1, `member ${member} applies ${entry.index} after ${count}`);
    const known = this.history[entry.index - 1];
    if (!known) {
      if (entry.kind === "conf-change") this.#report.changes++;
      this.history.push(entry);
      this.#report.committed++;
      return;
    }
    assert(
      known.term === entry.term && equal(known.data, entry.data),
      `member ${member} applies another entry at ${entry.index}: term ${entry.term}, not ${known.term}`,
    );
  }

  checkLeader(member: NodeId, node: RawNode): void {
    const { role, term, lastIndex } = node.status;
    if (role !== "leader") return;
    const known = this.#leaders.get(term);
    if (known === member) return;
    assert(known === undefined, `two leaders in term ${term}: ${known} and ${member}`);
    this.#leaders.set(term, member);
    this.#report.elections++;
    // Compacted entries were applied and checked before.
    for (const entry of this.history.slice(node.raft.log.snapshot.index)) {
      assert(
        entry.index <= lastIndex && node.raft.log.termAt(entry.index) === entry.term,
        `leader ${member} of term ${term} lacks the applied entry ${entry.index}@${entry.term}`,
      );
    }
  }
}

function equal(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((byte, i) => byte === b[i]);
}
