/**
 * Reacts to changes of the cluster's members: updates the connections to peers, and stops the
 * member if it was removed.
 *
 *   removed ─▶ the leader proposes another change without effect ─▶ applied ─▶ "you may leave" ─▶
 *   stops
 *
 * The member must not stop earlier. It may be the only member that knows the removal is committed.
 * In that case, the remaining members need its vote to elect a leader. If one of two members is
 * removed, the other one would wait for its vote forever.
 */
import { type Clock, TaskGroup, type Timer } from "@sagong/base";
import { ProposalRefusedError, type RaftNode, type Transport } from "@sagong/raft";
import type { MemberDisk } from "../disk/member-disk.ts";
import { MemberChange } from "../gen/store.ts";
import { recordMembers, recordRefusal } from "./data-dir.ts";
import { type ClusterIdentity, idText } from "./identity.ts";
import type { Membership } from "./membership.ts";

/** The member was removed. The message tells the operator what to do. */
export class MemberRemovedError extends Error {
  override readonly name: string = "MemberRemovedError";

  constructor(memberId: bigint) {
    super(
      `member ${idText(memberId)} was removed from the cluster for good; to come back, add it as a new ` +
        `member (etcdctl member add) and start it with an empty data directory and ` +
        `--initial-cluster-state=existing`,
    );
  }
}

export interface MembershipFollowerOptions {
  readonly identity: ClusterIdentity;
  readonly membership: Membership;
  readonly raft: RaftNode;
  readonly transport: Transport;
  readonly disk: MemberDisk;
  readonly clock: Clock;
  /** Called once, when the member learns that it was removed. It may still be needed for a while. */
  readonly onRemoved: () => void;
  readonly onFatal: (error: unknown) => void;
}

/** Delay before the member stops, so that its last messages are delivered. */
const LAST_WORDS_MS = 1_000;
const RETRY_MS = 100;

export class MembershipFollower {
  readonly #options: MembershipFollowerOptions;
  readonly #tasks: TaskGroup;
  #recorded: Promise<void> = Promise.resolve();
  #leaveTimer: Timer | undefined;
  #confirmTimer: Timer | undefined;
  #isOutside = false;

  constructor(options: MembershipFollowerOptions) {
    this.#options = options;
    this.#tasks = new TaskGroup(options.onFatal);
  }

  /** Applies the membership from before this start. */
  start(): void {
    const { raft } = this.#options;
    raft.onRemoved(() => this.leave());
    raft.onLeaderChange(() => this.#confirmRemoval());
    this.membersChanged();
  }

  membersChanged(): void {
    const { identity, membership, transport } = this.#options;
    const { memberId } = identity;
    if (!membership.hasChanged) return;
    if (membership.isRemoved(memberId)) this.#stopServing();
    const members = membership.list();
    // Keeps the current peers, as stored in the data folder, if the list is not usable yet. Either
    // this member was removed, or it is still replaying old changes from its log. During a replay,
    // the list may lack this member or contain former members without known URLs.
    const isPresent = members.every(({ peerUrls }) => peerUrls.length > 0);
    if (!isPresent || !members.some(({ id }) => id === memberId)) return;
    this.#confirmRemoval();
    transport.setPeers(
      members
        .filter(({ id }) => id !== memberId)
        .map(({ id, peerUrls }) => ({ nodeId: id, url: peerUrls[0] ?? "" })),
    );
    this.#tasks.run("record members", () => this.#persistMembers());
  }

  async close(): Promise<void> {
    this.#leaveTimer?.cancel();
    this.#confirmTimer?.cancel();
    await this.#tasks.settled();
  }

  /** Writes the records in sequence, so that the last write has the latest members. */
  #persistMembers(): Promise<void> {
    const { disk, membership, identity } = this.#options;
    this.#recorded = this.#recorded.then(() =>
      // Until a member has published its name, the name is known only from that member's flags.
      recordMembers(
        disk,
        membership.list().map((member) => ({
          ...member,
          name: member.name || (identity.members.find(({ id }) => id === member.id)?.name ?? ""),
        })),
      ),
    );
    return this.#recorded;
  }

  /** Runs repeatedly on the leader until a follow-up change has been applied after the removal. */
  #confirmRemoval(): void {
    const { clock, membership, raft } = this.#options;
    const { leaving, confState } = membership;
    const [memberId] = confState.voters;
    const isDue = leaving !== undefined && memberId !== undefined && !this.#confirmTimer;
    if (!isDue || raft.status().role !== "leader") return;
    try {
      const context = MemberChange.encode({ memberId, peerUrls: [], requestId: 0 });
      raft.proposeChange({ kind: "update", id: memberId }, context);
    } catch (error) {
      if (!(error instanceof ProposalRefusedError)) throw error;
    }
    this.#confirmTimer = clock.schedule(RETRY_MS, () => {
      this.#confirmTimer = undefined;
      this.#confirmRemoval();
    });
  }

  #stopServing(): void {
    if (this.#isOutside) return;
    this.#isOutside = true;
    this.#options.onRemoved();
  }

  /** Called when a peer reports that this member was removed and may leave. */
  leave(): void {
    this.#stopServing();
    const { clock, raft, identity, disk, onFatal } = this.#options;
    this.#leaveTimer ??= clock.schedule(LAST_WORDS_MS, () => {
      this.#leaveTimer = undefined;
      const { role, lastIndex } = raft.status();
      if (role === "leader") return this.leave();
      this.#tasks.run("leave", async () => {
        // This member never took part. A lagging peer has mistaken it for its predecessor, so this
        // member must ask again at the next start.
        if (lastIndex === 0) await recordRefusal(disk);
        onFatal(new MemberRemovedError(identity.memberId));
      });
    });
  }
}
