/**
 * Raft's own properties (Raft figure 3, §5.2 to §5.4), checked after every event of a simulation.
 * Only changes since the last check are examined, so an event without changes costs a few
 * comparisons per member.
 *
 * Verified:
 * - election safety: a term has at most one leader;
 * - leader append-only: a leader neither drops nor replaces an entry while it leads;
 * - log matching: an entry with a given index and term always has the same content and the same
 *   predecessor, in all logs. By induction all earlier entries are equal, too;
 * - leader completeness: entries that were committed before a term are in the log of the term's
 *   leader;
 * - state machine safety: two members never have different committed entries at the same index;
 * - hard state: within an incarnation the term never decreases, and the vote of a term never
 *   changes. After a restart, term, vote and last entry are at least those that the disk had
 *   confirmed;
 * - commit: the commit index never decreases within an incarnation, and applied <= committed <=
 *   last index;
 * - a leader commits entries of its own term, and earlier ones only together with them (§5.4.2);
 * - a candidate gets a vote only if its log is at least as up to date as the voter's (§5.4.1);
 * - stable storage: entries that a leader commits are on the disks of a majority at that moment. So
 *   are the votes by which it leads (figure 2: "updated on stable storage before responding to
 *   RPCs").
 * Not verified:
 * - data behind a snapshot: a member that restores one is trusted up to the term of its last entry
 *   (digests of the applied state check more, see compare-members.ts);
 * - liveness;
 * - data that a disk lost on purpose: see `forgive`.
 */
import {
  type LogBatch,
  type LogStorage,
  majorityOf,
  type NodeId,
  type RaftView,
} from "@sagong/raft";
import type { Violation } from "../history/history.ts";
import { type DurableState, RaftGroupState, isOnlyVoter } from "./group-facts.ts";
import { MembershipInvariants } from "./membership-invariants.ts";
import { LastMemberState } from "./member-facts.ts";

export interface RaftInvariantsOptions {
  /** Names a member in messages. Default: its id in hexadecimal. */
  readonly nameOf?: (id: NodeId) => string;
  /** The first voters of the group. If not set, neither stable storage nor membership changes are checked. */
  readonly founders?: readonly NodeId[];
}

export class RaftInvariants {
  readonly #members = new Map<NodeId, LastMemberState>();
  readonly #durable = new Map<NodeId, DurableState>();
  /**
   * The content of each member's log when the log was opened. May include data that was not
   * confirmed before a crash.
   */
  readonly #found = new Map<NodeId, DurableState>();
  /** Members with unreliable disks, which may contain anything. */
  readonly #forgiven = new Set<NodeId>();
  readonly #group: RaftGroupState;

  constructor({ nameOf = (id) => id.toString(16), founders }: RaftInvariantsOptions = {}) {
    this.#group = new RaftGroupState({
      nameOf,
      ...(founders && {
        changes: new MembershipInvariants(founders),
        isOnMajority: (voters, isOn) =>
          this.#countDurable(voters, isOn) >= majorityOf(voters.length),
      }),
    });
  }

  get earlyCommits(): number {
    return this.#group.earlyCommits;
  }

  /** Checks all running members. Must be called after each event. Each violation is returned once. */
  observe(views: Iterable<RaftView>): Violation | undefined {
    for (const view of views) {
      const member = this.#members.get(view.id);
      // A new view means that the member was restarted.
      const violation =
        member?.view === view ? member.checkInvariants(this.#group) : this.#start(view);
      if (violation) return violation;
    }
    return undefined;
  }

  /**
   * Wraps `storage` to record the data that it confirms as durable. When the member restarts, its
   * log is compared with the recorded data.
   */
  watch(id: NodeId, storage: LogStorage): LogStorage {
    const { hardState, snapshot, entries } = storage.stored;
    this.#found.set(id, { hardState, last: entries.at(-1), snapshotIndex: snapshot.index });
    return {
      stored: storage.stored,
      append: async (batch) => {
        this.#onWriteStarted(id, batch);
        await storage.append(batch);
        this.onPersisted(id, batch);
      },
      compact: (snapshot, options) => storage.compact(snapshot, options),
      reset: async (snapshot) => {
        await storage.reset(snapshot);
        const hardState = this.#durable.get(id)?.hardState;
        this.#durable.set(id, { hardState, last: undefined, snapshotIndex: snapshot.index });
      },
      close: () => storage.close(),
    };
  }

  /**
   * Called when a batch starts to overwrite conflicting durable entries. If the member crashes now,
   * it may restart with either the old or the new entries, because the disk may have written the
   * batch without confirming it.
   */
  #onWriteStarted(id: NodeId, { entries }: LogBatch): void {
    const durable = this.#durable.get(id);
    const [first] = entries ?? [];
    if (!durable?.last || !first || first.index > durable.last.index) return;
    this.#durable.set(id, { ...durable, replacement: entries?.at(-1) });
  }

  /** Called when a member's disk has confirmed `batch`. */
  onPersisted(id: NodeId, { hardState, entries }: LogBatch): void {
    const before = this.#durable.get(id);
    const newest = entries?.at(-1);
    this.#durable.set(id, {
      hardState: hardState ?? before?.hardState,
      last: newest ?? before?.last,
      replacement: newest ? undefined : before?.replacement,
      snapshotIndex: before?.snapshotIndex ?? 0,
    });
  }

  /**
   * Must be called before a fault makes the disk lose confirmed data. Must also be called when the
   * disk has confirmed data that it did not write.
   */
  allowDataLoss(id: NodeId): void {
    this.#durable.delete(id);
    this.#forgiven.add(id);
  }

  #countDurable(voters: readonly NodeId[], isOn: (durable: DurableState) => boolean): number {
    return voters.filter((id) => {
      const known = [this.#durable.get(id), this.#found.get(id)];
      return this.#forgiven.has(id) || known.some((one) => one && isOn(one));
    }).length;
  }

  #start(view: RaftView): Violation | undefined {
    const member = new LastMemberState(view);
    this.#group.views.set(view.id, view);
    this.#members.set(view.id, member);
    const found = this.#found.get(view.id);
    // A single voter may lead the same term again with other entries, if no other member has the
    // earlier ones.
    const isAlone = isOnlyVoter(view.configuration.voters, view.id);
    if (isAlone && found)
      this.#group.forgetLostEntries(found.last?.index ?? found.snapshotIndex, view.id);
    const durable = this.#durable.get(view.id);
    const violation = durable && this.#group.checkRestart(view, durable);
    // The batch has replaced the last entry, although the disk had not confirmed it.
    if (durable?.replacement && found) {
      this.#durable.set(view.id, { ...durable, last: found.last, replacement: undefined });
    }
    return violation ?? member.checkInvariants(this.#group);
  }
}
