/**
 * The leader's knowledge of one follower's log, and how fast it may send to it:
 *
 *   probe      one append at a time, to find where the logs agree
 *   replicate  appends follow each other, up to the inflight limits
 *   snapshot   the follower needs a snapshot; no appends are sent in the meantime
 */
import type { LogIndex } from "./types.ts";

interface InflightLimits {
  readonly messages: number;
  readonly bytes: number;
}

interface Inflight {
  /** The last index in the message. */
  readonly index: LogIndex;
  readonly bytes: number;
}

export class Progress {
  state: "probe" | "replicate" | "snapshot" = "probe";
  /** The highest index up to which the follower's log is known to agree. Invariant: match < next. */
  match: LogIndex = 0;
  /** The first entry in the next append. */
  next: LogIndex;
  /** The last commit index that was sent to the follower. */
  sentCommit: LogIndex = 0;
  /** Ticks since the follower's last answer. Negative while a new follower has extra time. */
  silentTicks = 0;
  /** Whether the follower reported that a write to its disk has taken an election timeout. */
  isStalled = false;
  /** In the probe state: whether an append is in flight. */
  probing = false;
  /** Whether an empty append has asked for the follower's position since the last tick. */
  isAsked = false;
  /** Whether the follower reported that no client uses it. */
  isIdle = false;
  /**
   * In the replicate state: whether the follower's entries are held back to be sent in larger
   * batches (idle-follower.ts).
   */
  isDelayed = false;
  /** In the snapshot state: the snapshot's index. */
  pendingSnapshot: LogIndex = 0;
  /** True from the start of a snapshot until it fails, or the follower has all committed entries. */
  isCatchingUp = false;
  readonly #limits: InflightLimits;
  #inflights: Inflight[] = [];
  #inflightBytes = 0;

  constructor(next: LogIndex, limits: InflightLimits) {
    this.next = next;
    this.#limits = limits;
  }

  get isPaused(): boolean {
    switch (this.state) {
      case "probe":
        return this.probing;
      case "replicate":
        return (
          this.#inflights.length >= this.#limits.messages ||
          this.#inflightBytes >= this.#limits.bytes
        );
      case "snapshot":
        return true;
    }
  }

  /** The follower is expected to need the entries after this index. */
  get resumeIndex(): LogIndex {
    if (this.state === "snapshot") return this.pendingSnapshot;
    return this.state === "probe" ? this.next - 1 : this.match;
  }

  becomeProbe(): void {
    // After a snapshot the follower has at least the snapshot's entries.
    const next =
      this.state === "snapshot" ? Math.max(this.match, this.pendingSnapshot) : this.match;
    this.#resetState("probe");
    this.next = next + 1;
  }

  becomeReplicate(): void {
    this.#resetState("replicate");
    this.next = this.match + 1;
  }

  becomeSnapshot(index: LogIndex): void {
    this.#resetState("snapshot");
    this.pendingSnapshot = index;
    this.isCatchingUp = true;
  }

  onSent(lastIndex: LogIndex, bytes: number): void {
    if (this.state === "probe") {
      this.probing = true;
      return;
    }
    this.next = lastIndex + 1;
    this.#inflights.push({ index: lastIndex, bytes });
    this.#inflightBytes += bytes;
  }

  /** Handles an accepted append. Returns false if the response contains no new information. */
  maybeUpdate(index: LogIndex): boolean {
    let freed = 0;
    while (freed < this.#inflights.length) {
      const inflight = this.#inflights[freed] as Inflight; // The loop keeps the index in range.
      if (inflight.index > index) break;
      this.#inflightBytes -= inflight.bytes;
      freed++;
    }
    if (freed > 0) this.#inflights.splice(0, freed);
    const isNew = index > this.match;
    this.match = Math.max(this.match, index);
    this.next = Math.max(this.next, index + 1);
    if (isNew) this.probing = false;
    return isNew;
  }

  /**
   * Handles a rejected append. Returns false if the message is outdated. If a follower rejects
   * entries that it once acknowledged, it has lost them. These entries no longer count and are sent
   * again. Raft does not promise to survive such a loss, but the follower can at least be repaired.
   * If an old rejection is mistaken for such a loss, the only cost is that entries are sent twice.
   */
  maybeDecrease(rejected: LogIndex, hint: LogIndex): boolean {
    if (this.state === "replicate") {
      if (rejected <= this.match) return false;
      this.next = this.match + 1;
      return true;
    }
    if (this.next - 1 !== rejected) return false; // An answer to an older probe.
    if (rejected <= this.match) this.match = Math.min(hint, rejected - 1);
    this.next = Math.max(Math.min(rejected, hint + 1), this.match + 1);
    this.probing = false;
    return true;
  }

  #resetState(state: Progress["state"]): void {
    this.state = state;
    this.isDelayed = false;
    this.probing = false;
    this.pendingSnapshot = 0;
    this.sentCommit = 0; // Messages in flight may be lost.
    this.#inflights = [];
    this.#inflightBytes = 0;
  }
}
