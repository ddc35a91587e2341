/**
 * Repairs a member whose state is damaged. The member stops serving clients, and gives up
 * leadership as soon as a peer can take over. It then replaces its state with a peer's state and
 * reports the result. It keeps its log with everything that it has acknowledged.
 * docs/design/consensus.md explains why that is enough.
 */
import { type Clock, errorText, type Logger, sleep, TaskGroup } from "@sagong/base";
import { type RaftNode, SnapshotRefusedError } from "@sagong/raft";
import type { AlarmsAndDowngrade } from "../apply/alarms-and-downgrade.ts";
import { idText } from "../cluster/identity.ts";
import type { Membership } from "../cluster/membership.ts";
import type { PeerChannels } from "../cluster/peer-channels.ts";
import type { DamageReport } from "../gen/store.ts";
import type { ResettableStateMachine } from "../state/resettable-state-machine.ts";
import { fetchSnapshot } from "./peer-state-service.ts";

interface RepairOptions {
  readonly memberId: bigint;
  readonly refillable: ResettableStateMachine;
  readonly declarations: Pick<AlarmsAndDowngrade, "damaged">;
  readonly membership: Pick<Membership, "list">;
  readonly channels: Pick<PeerChannels, "to">;
  readonly raft: Pick<RaftNode, "status" | "transferLeadership">;
  /** Proposes the damage report to the log. */
  readonly report: (report: Partial<DamageReport>) => Promise<unknown>;
  /** Saves the current state, and returns the file's path. Returns undefined if there is nothing to save. */
  readonly saveState: (signal: AbortSignal) => Promise<string | undefined>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly onFatal: (error: unknown) => void;
}

const RETRY_MS = 500;
/** The "no member has a snapshot" message is logged again after this many attempts. */
const TELL_EVERY = 120;
/** Maximum time without new data. After that, the transfer of the snapshot is given up. */
const SILENCE_MS = 30_000;

export class Repair {
  readonly #options: RepairOptions;
  readonly #abortController = new AbortController();
  readonly #tasks: TaskGroup;
  #isRunning = false;
  #transfers = 0;

  constructor(options: RepairOptions) {
    this.#options = options;
    this.#tasks = new TaskGroup(options.onFatal);
  }

  /**
   * Called when the other members can be asked. Handles damage that was found during this start or
   * an earlier one.
   */
  start(): void {
    const isFound = this.#options.refillable.isHeld;
    this.onApplied();
    if (isFound) this.#startRepair();
  }

  /** Called after each batch of applied entries. */
  onApplied(): void {
    const { declarations, memberId, refillable } = this.#options;
    if (
      declarations.damaged.length === 0 ||
      this.#isRunning ||
      this.#abortController.signal.aborted
    )
      return;
    if (!declarations.damaged.includes(memberId)) return;
    refillable.holdEntries();
    this.#startRepair();
  }

  async close(): Promise<void> {
    this.#abortController.abort(new Error("this member is closed"));
    this.#options.refillable.close();
    await this.#tasks.settled();
  }

  #startRepair(): void {
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#tasks.run("repair", async () => {
      await this.#repair();
      this.#isRunning = false;
    });
  }

  async #repair(): Promise<void> {
    const { logger, clock, refillable, memberId, declarations } = this.#options;
    const { signal } = this.#abortController;
    logger.warn(
      "this member's data is damaged: restoring it from other members before serving clients again",
    );
    const startedMs = clock.monotonicMs();
    const isKnown = declarations.damaged.includes(memberId);
    const told = isKnown ? undefined : this.#report({ damaged: [memberId], repaired: [] });
    await this.#transferLeadership();
    this.#tasks.run("hand over leadership", () => this.#keepTransferringLeadership());
    await this.#saveState();
    for (let attempt = 0; refillable.isHeld && !signal.aborted; attempt++) {
      if (await this.#installPeerSnapshot(attempt % TELL_EVERY === 0)) break;
      await this.#pause();
    }
    if (signal.aborted) return;
    logger.info("this member's data was restored from another member: serving clients again", {
      appliedIndex: refillable.appliedIndex,
      tookMs: Math.round(clock.monotonicMs() - startedMs),
    });
    // The order matters: otherwise, the member would be reported as damaged after it was reported
    // as repaired.
    await told;
    while (declarations.damaged.includes(memberId) && !signal.aborted) {
      await this.#report({ damaged: [], repaired: [memberId] });
      if (declarations.damaged.includes(memberId)) await this.#pause();
    }
  }

  /**
   * Saves the state first, because the majority can be wrong and this member may have the last copy
   * of a write. A failure does not stop the repair, because the state may be unreadable.
   */
  async #saveState(): Promise<void> {
    const { saveState, logger } = this.#options;
    try {
      const file = await saveState(this.#abortController.signal);
      if (file !== undefined) logger.warn("this member's own data is kept as a snapshot", { file });
    } catch (error) {
      if (this.#abortController.signal.aborted) return;
      logger.error("this member's own data is replaced without a copy", {
        error: errorText(error),
      });
    }
  }

  /** Installs a snapshot from the first member that has one. Returns true if it is installed. */
  async #installPeerSnapshot(isTold: boolean): Promise<boolean> {
    const { membership, memberId, logger, refillable } = this.#options;
    const refusals: string[] = [];
    for (const { id } of membership.list()) {
      if (id === memberId) continue;
      try {
        if (await this.#installSnapshotFrom(id)) return true;
      } catch (error) {
        // After any other error, neither the old nor the new state may be usable.
        if (error instanceof StateError) throw error.cause;
        refusals.push(`${idText(id)}: ${errorText(error)}`);
      }
      if (this.#abortController.signal.aborted || !refillable.isHeld) return true;
    }
    if (isTold)
      logger.warn("no other member can provide an image yet", { why: refusals.join("; ") });
    return false;
  }

  async #installSnapshotFrom(id: bigint): Promise<boolean> {
    const { channels, refillable, clock, logger } = this.#options;
    const channel = channels.to(id);
    if (!channel) throw new Error("it has no address");
    const silence = new AbortController();
    const end = (): void => silence.abort(new Error("the transfer of the image has stopped"));
    this.#abortController.signal.addEventListener("abort", end, { once: true });
    let timer = clock.schedule(SILENCE_MS, end);
    const restartTimeout = (): void => {
      timer.cancel();
      timer = clock.schedule(SILENCE_MS, end);
    };
    try {
      const { metadata, chunks } = await fetchSnapshot(channel, refillable.floor, silence.signal);
      logger.info("taking the state of another member", {
        from: idText(id),
        index: metadata.index,
      });
      return await refillable
        .restoreFromPeer(metadata, withChunkCallback(chunks, restartTimeout))
        .catch((error: unknown) => {
          throw error instanceof SnapshotRefusedError ? error : new StateError(error);
        });
    } finally {
      timer.cancel();
      this.#abortController.signal.removeEventListener("abort", end);
      end();
    }
  }

  /** The member can become the leader at any time, also during the long transfer of a snapshot. */
  async #keepTransferringLeadership(): Promise<void> {
    for (;;) {
      await this.#pause();
      if (!this.#options.refillable.isHeld || this.#abortController.signal.aborted) return;
      await this.#transferLeadership();
    }
  }

  /**
   * Transfers leadership. The member with the longest log may have to lead for a moment, so that
   * the others receive the log. The peers take turns, because a damaged one hands it back.
   */
  async #transferLeadership(): Promise<void> {
    const { raft, membership, memberId, logger } = this.#options;
    const peers = membership.list().filter(({ id, isLearner }) => id !== memberId && !isLearner);
    const first = this.#transfers % peers.length;
    for (const { id } of [...peers.slice(first), ...peers.slice(0, first)]) {
      if (raft.status().role !== "leader") return;
      this.#transfers++;
      await raft.transferLeadership(id).catch((error: unknown) => {
        logger.info("leadership not handed over", { to: idText(id), error: errorText(error) });
      });
    }
  }

  /** Never rejects. If the report is necessary, it is repeated later. */
  async #report(report: Partial<DamageReport>): Promise<void> {
    try {
      await this.#options.report(report);
    } catch (error) {
      if (this.#abortController.signal.aborted) return;
      this.#options.logger.debug("failed to report the state of this member's data", {
        error: errorText(error),
      });
    }
  }

  async #pause(): Promise<void> {
    // The delay ends early only when the member closes.
    await sleep(this.#options.clock, RETRY_MS, this.#abortController.signal);
  }
}

/** Neither the old state nor the new one is usable, so the member must stop. */
class StateError extends Error {
  override readonly name: string = "StateError";

  constructor(cause: unknown) {
    super("the state could not be replaced", { cause });
  }
}

async function* withChunkCallback(
  chunks: AsyncIterable<Uint8Array>,
  onChunk: () => void,
): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) {
    onChunk();
    yield chunk;
  }
}
