/** A running member's history (history.ts). What a peer adds to it is on disk before that peer is heard. */
import { assertDefined, equalBytes } from "@sagong/base";
import type { PeerCheck } from "@sagong/raft";
import type { MemberDisk } from "../disk/member-disk.ts";
import { type FounderCopy, History } from "../gen/store.ts";
import { readHistory, recordHistory } from "./data-dir.ts";
import {
  EMPTY_HISTORY,
  findConflict,
  hasLeftEtcd,
  mergeHistories,
  withFounder,
} from "./history.ts";
import { type ClusterIdentity, randomId } from "./identity.ts";

const CURE =
  "Keep the members that have the right data. Move the data directory of each other member " +
  "aside, and start it with --initial-cluster-state=existing";

/** Keeps etcd off the data directory. Returns undefined if this history does not need that. */
type Fence = (history: History) => Promise<void> | undefined;

export class MemberHistory implements PeerCheck {
  readonly #disk: MemberDisk;
  readonly #fence: Fence;
  readonly #known = Promise.withResolvers<void>();
  #fenced: Promise<void> | undefined;
  #ownCopy: FounderCopy | undefined;
  #history: History = EMPTY_HISTORY;
  #recorded: History = EMPTY_HISTORY;

  /** `fence` is called before the member can get a write that etcd lacks. */
  constructor(disk: MemberDisk, fence: Fence) {
    this.#disk = disk;
    this.#fence = fence;
  }

  /** Call it before raft starts. A member that awaits its admission meets no peer before `adopt`. */
  async load({ memberId, members }: ClusterIdentity, awaitsAdmission: boolean): Promise<void> {
    this.#history = this.#recorded = await readHistory(this.#disk);
    const recorded = this.#history.copies.find((copy) => copy.memberId === memberId);
    this.#ownCopy = recorded ?? { memberId, copyId: randomId() };
    if (!awaitsAdmission && members.length > 1) {
      this.#history = withFounder(this.#history, this.#ownCopy);
    }
    if (hasLeftEtcd(this.#history)) await this.#record();
    if (!awaitsAdmission) this.#known.resolve();
  }

  get current(): History {
    return this.#history;
  }

  async describe(): Promise<Uint8Array> {
    await this.#known.promise;
    return History.encode(this.#history);
  }

  async accept(description: Uint8Array): Promise<void> {
    const theirs = History.decode(description);
    const conflict = findConflict(this.#history, theirs);
    if (conflict !== undefined) {
      throw new Error(`the members have different histories, because ${conflict}. ${CURE}`);
    }
    this.#history = mergeHistories(this.#history, theirs);
    await this.#record();
  }

  /** Gives a member without data the history of the members that will fill it. Their copy of its data stays valid. */
  async adopt(history: History): Promise<void> {
    this.#history = withFounder(history, assertDefined(this.#ownCopy, "the history is loaded"));
    await this.#record();
    this.#known.resolve();
  }

  async #record(): Promise<void> {
    await (this.#fenced ??= this.#fence(this.#history));
    const history = this.#history;
    if (equalBytes(History.encode(history), History.encode(this.#recorded))) return;
    await recordHistory(this.#disk, history);
    this.#recorded = history;
  }
}
