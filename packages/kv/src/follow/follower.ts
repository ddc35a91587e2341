/**
 * A member's part in following an etcd. Whether the store follows is in the replicated state. The
 * leader copies the source (keep-current.ts). Every member asks the source itself for reads,
 * comparisons and the fence. In a store that follows no etcd, this class does nothing.
 *
 * A linearizable read includes every write that the source had acknowledged when the read arrived.
 * A client may therefore use the source and the store side by side.
 */
import { setMaxListeners } from "node:events";
import { errorText, type Logger } from "@sagong/base";
import type { RaftNode } from "@sagong/raft";
import { RpcError, StatusCode } from "@sagong/rpc";
import { AppliedWaiters } from "../consensus/applied-waiters.ts";
import type { LinearizableReads } from "../consensus/linearizable-reads.ts";
import type { RequestProposer } from "../consensus/request-proposer.ts";
import type { StartupGate } from "../consensus/startup-gate.ts";
import { StoreError } from "../errors/store-error.ts";
import type { FollowStatus } from "../gen/follow.ts";
import { checkClusterId } from "./check-source.ts";
import type { Copy, LocalState } from "./copy.ts";
import type { EtcdSource } from "./etcd-source.ts";
import { keepCurrent } from "./keep-current.ts";
import { LostSourceError } from "./lost-source-error.ts";

interface FollowerParts extends LocalState {
  /** Undefined without `--follow`. */
  readonly source?: EtcdSource | undefined;
  readonly raft: Pick<RaftNode, "status" | "onLeaderChange">;
  readonly log: Pick<RequestProposer, "proposeOwn">;
  readonly reads: Pick<LinearizableReads, "wait">;
  readonly startup: Pick<StartupGate, "isOpen" | "wait">;
  readonly logger: Logger;
  /** Maximum duration of a request. */
  readonly timeoutMs: number;
  readonly compareIntervalMs: number;
  readonly onPromoted: () => void;
  readonly onFatal: (error: unknown) => void;
}

export class Follower {
  readonly #parts: FollowerParts;
  readonly #revisions: AppliedWaiters;
  readonly #problems = new Map<string, string>();
  /** Aborted when the store is promoted or the member closes. */
  readonly #ended = new AbortController();
  #wasFollowing: boolean;
  #leading: AbortController | undefined;
  #work: Promise<void> = Promise.resolve();
  #unsubscribe: (() => void) | undefined;
  /** The running question for the source's revision, and the one that new reads wait for. */
  #asking: Promise<unknown> = Promise.resolve();
  #nextAnswer: Promise<number> | undefined;

  constructor(parts: FollowerParts) {
    this.#parts = parts;
    this.#revisions = new AppliedWaiters(parts.store.revision);
    this.#wasFollowing = this.isFollowing;
    setMaxListeners(0, this.#ended.signal);
  }

  get isFollowing(): boolean {
    return this.#parts.declarations.isFollowing;
  }

  /** Also true for a member that has just joined, and has not received the store's state yet. */
  get mayFollow(): boolean {
    const { source, startup } = this.#parts;
    return this.isFollowing || (source !== undefined && !startup.isOpen);
  }

  start(): void {
    this.#unsubscribe = this.#parts.raft.onLeaderChange(() => this.#startOrStopCopying());
    this.#startOrStopCopying();
  }

  /** Called after each batch of entries. */
  onApplied(): void {
    if (!this.#wasFollowing && !this.isFollowing) return;
    const { store, logger, onPromoted } = this.#parts;
    this.#revisions.advanceTo(store.revision);
    if (this.#wasFollowing === this.isFollowing) return;
    this.#wasFollowing = this.isFollowing;
    if (this.isFollowing) return this.#startOrStopCopying();
    logger.info("the store was promoted: it accepts writes", { revision: store.revision });
    this.#end(new Error("the store was promoted"));
    onPromoted();
  }

  /** Resolves when this member has every write that the source has acknowledged so far. */
  async waitForSource(): Promise<void> {
    const { startup } = this.#parts;
    if (!startup.isOpen) await startup.wait();
    if (!this.isFollowing) return;
    const copy = this.copy();
    try {
      await copy.waitForRevision(await this.#askForRevision(copy));
    } catch (error) {
      if (!this.isFollowing) return;
      throw new RpcError(
        StatusCode.unavailable,
        `Cannot confirm that the store is as current as the etcd that it follows: ${errorText(error)}`,
        { cause: error },
      );
    }
  }

  /** Throws `RpcError` if the store does not follow, or this member does not know the source. */
  copy(): Copy {
    const { source, log } = this.#parts;
    if (!this.isFollowing) throw refusal("the store does not follow an etcd");
    if (!source) throw refusal("the store follows an etcd, but this member has no --follow");
    return {
      ...this.#parts,
      source,
      propose: async (step) => (await log.proposeOwn("follow", { step })).outcome,
      sourceRevision: (signal) => this.#readRevision(source, signal),
      waitForRevision: (revision) => this.#waitForRevision(revision),
    };
  }

  /** Like `copy`, but first waits for a promotion that another member has already applied. */
  async currentCopy(): Promise<Copy> {
    await this.#parts.reads.wait();
    return this.copy();
  }

  /** Makes the store writable if it is at `revision`, or in any case if that is 0. */
  async promote(revision: number): Promise<void> {
    const { log, store, declarations, reads } = this.#parts;
    await reads.wait();
    if (!declarations.follow) throw refusal("the store does not follow an etcd");
    await log.proposeOwn("follow", { step: { kind: "promote", value: { revision } } });
    if (!this.isFollowing) return;
    throw refusal(`the store is at revision ${store.revision}, expected ${revision}`);
  }

  /** Asks the source for its revision, if the store follows. */
  async status(signal: AbortSignal): Promise<Omit<FollowStatus, "header">> {
    const { declarations, source, reads } = this.#parts;
    await reads.wait();
    const status = { state: declarations.follow, sourceUrls: source?.urls ?? [] };
    if (!this.isFollowing) return { ...status, sourceRevision: 0, problem: "" };
    try {
      const sourceRevision = await this.copy().sourceRevision(signal);
      return { ...status, sourceRevision, problem: [...this.#problems.values()].join("; ") };
    } catch (error) {
      return { ...status, sourceRevision: 0, problem: errorText(error) };
    }
  }

  /** Resolves when the copying has ended. That needs the member's proposals to be closed. */
  close(): Promise<void> {
    this.#end(new StoreError("stopped"));
    return this.#work;
  }

  #end(reason: Error): void {
    this.#unsubscribe?.();
    this.#ended.abort(reason);
    this.#revisions.close(reason);
    this.#startOrStopCopying();
  }

  #startOrStopCopying(): void {
    const { raft, source, logger, compareIntervalMs, onFatal } = this.#parts;
    const isDue =
      this.isFollowing && !this.#ended.signal.aborted && raft.status().role === "leader";
    if (!isDue) {
      this.#leading?.abort();
      this.#leading = undefined;
      return;
    }
    if (this.#leading) return;
    if (!source) return logger.warn("the store copies nothing: its leader has no --follow");
    const leading = new AbortController();
    this.#leading = leading;
    const { signal } = leading;
    setMaxListeners(0, signal);
    const onLost = (error: LostSourceError): void => {
      leading.abort();
      onFatal(error);
    };
    const options = { logger, compareIntervalMs, problems: this.#problems, onLost, signal };
    const copy = this.copy();
    this.#work = this.#work.then(() => keepCurrent(copy, options));
  }

  /** Reads share a question, but only one that is sent after they have arrived. */
  #askForRevision(copy: Copy): Promise<number> {
    if (this.#nextAnswer) return this.#nextAnswer;
    const ask = (): Promise<number> => {
      this.#nextAnswer = undefined;
      return copy.sourceRevision(this.#ended.signal);
    };
    const answer = this.#asking.then(ask, ask);
    [this.#asking, this.#nextAnswer] = [answer, answer];
    return answer;
  }

  async #readRevision(source: EtcdSource, signal: AbortSignal): Promise<number> {
    const own = this.#parts.store.revision;
    const header = await source.header(signal);
    checkClusterId(this.#parts, header);
    const { revision } = header;
    if (revision < own) {
      throw new LostSourceError(`etcd went back to revision ${revision}, expected at least ${own}`);
    }
    return revision;
  }

  async #waitForRevision(revision: number): Promise<void> {
    try {
      await this.#revisions.waitWithTimeout(revision, this.#parts);
    } catch (error) {
      if (this.#ended.signal.aborted) throw error;
      const own = this.#parts.store.revision;
      throw new Error(`the store is at revision ${own}, and etcd at ${revision}`, { cause: error });
    }
  }
}

function refusal(message: string): RpcError {
  return new RpcError(StatusCode.failedPrecondition, message);
}
