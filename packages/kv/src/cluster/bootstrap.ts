/**
 * Starts a member that has no data. The member stays out of the Raft group until its peers have
 * answered the questions in decide-bootstrap.ts. It polls all peers in parallel, so members that
 * start together wait only for the last one to come up.
 */
import {
  Backoff,
  type BackoffPolicy,
  type Clock,
  type Logger,
  sleep,
  TaskGroup,
  type Timer,
} from "@sagong/base";
import type { LogPosition } from "@sagong/raft";
import type { Channel } from "@sagong/rpc";
import { DataDirError } from "../disk/data-dir-error.ts";
import { StoreError } from "../errors/store-error.ts";
import type { Gate } from "../rpc/gate-calls.ts";
import { queryBootstrap } from "./bootstrap-service.ts";
import {
  type BootstrapAnswer,
  type BootstrapInput,
  commonHistory,
  decideBootstrap,
} from "./decide-bootstrap.ts";
import type { ClusterIdentity, MemberIdentity } from "./identity.ts";
import type { MemberHistory } from "./member-history.ts";

interface BootstrapOptions {
  readonly identity: ClusterIdentity;
  /** True with `--initial-cluster-state=existing`. */
  readonly mayHaveBegun: boolean;
  /** The data directory, for messages. */
  readonly root: string;
  readonly connectPeer: (peer: MemberIdentity) => Channel | undefined;
  readonly history?: Pick<MemberHistory, "adopt"> | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  /**
   * Called when the member may join the group, starting at `point`. Resolves once it has joined.
   */
  readonly onAdmitted: (point: LogPosition) => Promise<void>;
  /** Called if the member has taken part before. `onFatal` is called afterwards. */
  readonly onRefused: () => Promise<void>;
  /** Called if the member was removed from the group while it was waiting. */
  readonly onRemoved: () => void;
  readonly onFatal: (error: unknown) => void;
}

const TIMEOUT_MS = 1_000;
const RETRY: BackoffPolicy = { firstMs: 10, maxMs: 250 };
/**
 * Time that an apparently new group waits for silent members, because members start one after
 * another.
 */
const PATIENCE_MS = 3_000;
/** Delay before the silent members are first logged, and the interval between repeats. */
const TELL_MS = 4_000;
const TELL_AGAIN_MS = 60_000;

export class Bootstrap implements Gate {
  readonly #options: BootstrapOptions;
  readonly #answers = new Map<string, BootstrapAnswer>();
  readonly #abortController = new AbortController();
  readonly #tasks: TaskGroup;
  readonly #opened: Promise<void>;
  readonly #admitted: Promise<void>;
  #open: () => void = () => {};
  #refuse: (error: unknown) => void = () => {};
  #hasWaited = false;
  /** Ends the questions and pauses of the current round. */
  #round = new AbortController();
  /** Defined during the second round of questions (B6 in decide-bootstrap.ts). */
  #firstPoint: LogPosition | undefined;
  #timers: Timer[] = [];
  #isAdmitted = false;

  constructor(options: BootstrapOptions) {
    this.#options = options;
    this.#tasks = new TaskGroup(options.onFatal);
    this.#clearAnswers();
    this.#admitted = new Promise((resolve) => {
      this.#open = resolve;
    });
    const late = new Promise<never>((_, reject) => {
      this.#refuse = reject;
    });
    this.#opened = Promise.race([this.#admitted, late]);
    this.#opened.catch(() => {}); // There may be no client that waits for this promise.
  }

  get isOpen(): boolean {
    return this.#isAdmitted;
  }

  /** Resolves when the member takes part, however long that takes. */
  get admitted(): Promise<void> {
    return this.#admitted;
  }

  /** Resolves when the member may take part. Rejects if that takes longer than a client should wait. */
  get opened(): Promise<void> {
    return this.#opened;
  }

  /**
   * Called when a peer sends its own bootstrap query. Only members without data send such queries.
   */
  onQueryFrom(memberId: bigint): void {
    const peer = this.#options.identity.members.find(({ id }) => id === memberId);
    // A direct answer from the peer takes precedence, because the peer's query may have been
    // delayed.
    if (!peer || this.#answers.get(peer.name)?.kind !== "silent") return;
    this.#answers.set(peer.name, { kind: "new" });
    this.#decide();
  }

  /** Call this once peers can reach this member, because they will query it in turn. */
  start(): void {
    if (this.#abortController.signal.aborted) return; // All other members have already asked this one.
    const { identity, clock, logger } = this.#options;
    const peers = identity.members.filter(({ id }) => id !== identity.memberId);
    for (const peer of peers) this.#tasks.run(`ask ${peer.name}`, () => this.#queryPeer(peer));
    this.#timers = [
      clock.schedule(PATIENCE_MS, () => {
        this.#hasWaited = true;
        this.#decide();
      }),
    ];
    logger.info("this member has no data: asking the other members before joining the cluster");
    this.#scheduleProgressLog(TELL_MS);
  }

  async close(): Promise<void> {
    this.#end();
    this.#refuse(new StoreError("stopped"));
    await this.#tasks.settled();
  }

  #clearAnswers(): void {
    const { members, memberId } = this.#options.identity;
    for (const { id, name } of members) {
      if (id !== memberId) this.#answers.set(name, { kind: "silent", why: "not asked yet" });
    }
  }

  async #queryPeer(peer: MemberIdentity): Promise<void> {
    const { identity, connectPeer, clock } = this.#options;
    const channel = connectPeer(peer);
    if (!channel) return;
    const backoff = new Backoff(RETRY);
    try {
      while (!this.#abortController.signal.aborted) {
        const { signal } = this.#round;
        const answer = await queryBootstrap(channel, identity, { timeoutMs: TIMEOUT_MS, signal });
        if (signal.aborted) continue;
        this.#answers.set(peer.name, answer);
        this.#decide();
        // The delay ends early only when the round ends.
        await sleep(clock, backoff.nextMs(), signal);
      }
    } finally {
      await channel.close();
    }
  }

  #decide(): void {
    if (this.#abortController.signal.aborted) return;
    const decision = decideBootstrap(this.#question);
    if (decision.kind === "wait") return;
    if (decision.kind === "ask-again") return this.#beginSecondRound(decision.point);
    this.#end();
    if (decision.kind === "refuse") return this.#refuseDataDir();
    if (decision.kind === "leave") return this.#options.onRemoved();
    const history = commonHistory(this.#answers);
    this.#tasks.run("admit", async () => {
      if (history) await this.#options.history?.adopt(history);
      await this.#options.onAdmitted(decision.point);
      this.#isAdmitted = true;
      this.#open();
    });
  }

  #beginSecondRound(firstPoint: LogPosition): void {
    const first = this.#round;
    this.#round = new AbortController();
    this.#firstPoint = firstPoint;
    this.#clearAnswers();
    first.abort(new Error("the first round is complete"));
  }

  #refuseDataDir(): void {
    const { onRefused, onFatal } = this.#options;
    this.#tasks.run("refuse", async () => {
      await onRefused();
      onFatal(this.#refusalError());
    });
  }

  get #question(): BootstrapInput {
    return {
      answers: this.#answers,
      mayHaveBegun: this.#options.mayHaveBegun,
      hasWaited: this.#hasWaited,
      firstPoint: this.#firstPoint,
    };
  }

  #scheduleProgressLog(ms: number): void {
    const { clock, logger } = this.#options;
    const timer = clock.schedule(ms, () => {
      const decision = decideBootstrap(this.#question);
      if (decision.kind !== "wait") return;
      this.#refuse(new StoreError("noLeader"));
      logger.warn("this member has no data and is waiting for other members", {
        waitsFor: decision.for,
      });
      this.#scheduleProgressLog(TELL_AGAIN_MS);
    });
    this.#timers.push(timer);
  }

  #end(): void {
    this.#abortController.abort(new Error("the question is answered"));
    this.#round.abort(this.#abortController.signal.reason);
    for (const timer of this.#timers) timer.cancel();
  }

  #refusalError(): DataDirError {
    const { identity, root } = this.#options;
    const name = identity.members.find(({ id }) => id === identity.memberId)?.name ?? "";
    return new DataDirError(
      `the data directory ${root} is empty, and ${name} has taken part in this cluster before: ` +
        `what it had acknowledged would be forgotten. Put the directory back; or, if it is lost for ` +
        `good, start ${name} once with --initial-cluster-state=existing, while all other members run: ` +
        `they fill it again`,
    );
  }
}
