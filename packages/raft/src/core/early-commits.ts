/**
 * Lets a follower commit its clients' writes one round trip before the leader could tell it. If the
 * leader and that follower are a majority, the leader announces how far its own disk has the log.
 * The follower then counts the two copies itself.
 *
 * E1 the leader announces only entries on its disk. It announces nothing during a membership change.
 * E2 the follower commits only entries on its own disk that are of the leader's term, and only
 *    while it is in that term. So it has not voted for a log without them (§5.4.2).
 * E3 an announcement repeats a token from the follower's request, and counts only while that token
 *    is current. A start, and each answer to a member without a disk, change the token. Otherwise a
 *    leader could lose its disk and rejoin while its last entry and announcement are in flight. No
 *    answer would include that entry, and the former leader could vote for a log without it.
 * E4 a client may know of an announced entry before the leader knows of its commit. So reads wait
 *    for all announced entries (leader-reads.ts), and the owner's local answers must allow for them.
 *
 * Version 0.3.0 sends no token and ignores one. Announcements bind only their own term: a later
 * leader has the entries, and commits them before it answers a read.
 * packages/raft/model checks these rules.
 */
import type { Announcement, Propose } from "./message.ts";
import type { Leader } from "./replication.ts";
import type { LogIndex, NodeId } from "./types.ts";

interface Member extends Leader {
  readonly runId: number | undefined;
}

export class EarlyCommits {
  /** Whether this member asks for announcements when it forwards proposals. The owner sets it. */
  isWanted = false;
  /** The last index that this member announced when it last led. */
  announced: LogIndex = 0;
  readonly #member: Member;
  /** The followers that wait for an announcement, each up to the entry with its last proposal. */
  readonly #waiting = new Map<NodeId, { readonly token: number; upTo: LogIndex | undefined }>();
  /** The last index that this term's leader has announced to this member. */
  #received: LogIndex = 0;
  #rejoinAnswers = 0;

  constructor(member: Member) {
    this.#member = member;
  }

  /** Called whenever the term or the leader changes. */
  end(): void {
    this.#waiting.clear();
    this.#received = 0;
  }

  // ── The leader ───────────────────────────────────────────────────────────────────────────────

  onForwarded({ from, token }: Propose): void {
    if (token !== undefined) this.#waiting.set(from, { token, upTo: undefined });
  }

  /** Called when the waiting proposals have become entries. */
  onProposed(): void {
    for (const request of this.#waiting.values()) request.upTo ??= this.#member.log.lastIndex;
  }

  /** Called when the leader's disk has more entries. */
  announce(): void {
    const { id: from, term, log, configuration } = this.#member;
    const { stable: index, committed: commit } = log;
    for (const [to, { token, upTo }] of this.#waiting) {
      if (upTo !== undefined && upTo <= index) this.#waiting.delete(to);
      if (index <= commit || !configuration.isMajorityOfTwo(from, to)) continue;
      if (log.hasChangeIn(log.applied, index)) continue;
      this.announced = index;
      const notice = { kind: "commit", from, to, term, index, logTerm: term, commit } as const;
      this.#member.send({ ...notice, announcement: { index, token } });
    }
  }

  // ── The follower ─────────────────────────────────────────────────────────────────────────────

  get token(): number | undefined {
    const { runId } = this.#member;
    return runId === undefined ? undefined : runId + this.#rejoinAnswers;
  }

  onRejoinAnswer(): void {
    this.#rejoinAnswers++;
    this.#received = 0;
  }

  onAnnouncement({ index, token }: Announcement): void {
    if (token !== this.token) return;
    this.#received = Math.max(this.#received, index);
    this.maybeCommit();
  }

  /** Called when the follower's disk has more entries. An announcement may overtake its entries. */
  maybeCommit(): void {
    const { log, term } = this.#member;
    const onBothDisks = Math.min(this.#received, log.stable);
    if (log.termAt(onBothDisks) === term) log.commitTo(onBothDisks);
  }
}
