/**
 * Sends and receives state machine snapshots, which a member needs when its next entry is compacted
 * (§7). While a snapshot arrives, the member takes part as usual, because its vote may be needed
 * and a slow snapshot takes minutes. The member pauses only while the snapshot replaces its state.
 */
import { errorText } from "@sagong/base";
import type { SnapshotNeeded } from "../core/message.ts";
import type { SnapshotMetadata } from "../core/types.ts";
import type { IncomingSnapshot } from "../transport/transport.ts";
import type { MemberHost } from "./member-host.ts";
import { SnapshotRefusedError } from "./state-machine.ts";

/**
 * Maximum number of snapshots sent at once. Each one reads the whole database while clients wait,
 * and keeps removed data on disk until it is done.
 */
const OUTGOING_MAX = 2;

export class SnapshotTransfers {
  readonly #host: MemberHost;
  #outgoing = 0;
  /** Members that wait until other snapshots are sent. */
  #waiting: SnapshotNeeded[] = [];
  #isReceiving = false;
  #isInstalling = false;

  constructor(host: MemberHost) {
    this.#host = host;
  }

  /** Whether a snapshot is replacing the state. Nothing is stepped, written or applied in the meantime. */
  get isInstalling(): boolean {
    return this.#isInstalling;
  }

  /**
   * Sends a snapshot, using the term in which the leader requested it. This member may no longer be
   * the leader.
   */
  send(needed: SnapshotNeeded): void {
    if (this.#outgoing >= OUTGOING_MAX) return void this.#waiting.push(needed);
    this.#outgoing++;
    const { tasks, dependencies, raw } = this.#host;
    tasks.run("send-snapshot", async () => {
      const ended = dependencies.observer?.snapshotBegan("send", needed.to);
      let sent = false;
      try {
        await this.#send(needed);
        sent = true;
      } catch (error) {
        dependencies.logger.warn("failed to send an image to a peer", {
          peer: needed.to.toString(16),
          error: errorText(error),
        });
      }
      ended?.(sent);
      this.#outgoing--;
      // A transfer of an earlier term says nothing about the one that is under way now.
      if (needed.term === raw.status.term) raw.raft.replication.reportSnapshot(needed.to, sent);
      this.#sendNext();
      this.#host.wake();
    });
  }

  #sendNext(): void {
    const { isStopped, raw } = this.#host;
    // Drop requests of an older term: the new leader sends its own snapshots.
    this.#waiting = this.#waiting.filter(({ term }) => !isStopped && term === raw.status.term);
    const next = this.#waiting.shift();
    if (next) this.send(next);
  }

  async #send({ to, term }: SnapshotNeeded): Promise<void> {
    const { options, dependencies, raw, closing } = this.#host;
    const { stateMachine, transport, logger } = dependencies;
    const snapshot = await stateMachine.openSnapshot();
    try {
      const metadata: SnapshotMetadata = {
        index: snapshot.index,
        term: snapshot.term,
        confState: snapshot.confState,
      };
      const progress = raw.raft.replication.progress.get(to);
      if (progress?.state === "snapshot") progress.pendingSnapshot = snapshot.index;
      logger.info("sending an image to a peer", { peer: to.toString(16), index: snapshot.index });
      const envelope = { from: options.nodeId, to, term, metadata };
      await transport.sendSnapshot({ ...envelope, chunks: snapshot.chunks }, closing);
    } finally {
      await snapshot.close();
    }
  }

  /**
   * Installs a snapshot, and then restarts the core from it. Refuses other snapshots in the
   * meantime.
   */
  async receive(snapshot: IncomingSnapshot): Promise<void> {
    const host = this.#host;
    const { raw, options } = host;
    const { metadata, from, term } = snapshot;
    if (this.#isReceiving || host.isStopped) throw new Error("another image is being installed");
    if (term < raw.status.term) throw new Error(`the image is of the old term ${term}`);
    host.guard(() => raw.step({ kind: "snapshot", from, to: options.nodeId, term, metadata }));
    if (!raw.needsSnapshot(metadata)) {
      // The leader has missed our earlier responses. This response tells the leader where to
      // continue.
      raw.onSnapshotRestored(metadata, from);
      return host.wake();
    }
    this.#isReceiving = true;
    const ended = host.dependencies.observer?.snapshotBegan("receive", from);
    try {
      await this.#install(snapshot);
      ended?.(true);
    } catch (error) {
      ended?.(false);
      // The log and the state machine may belong to different histories now. Only a restart can
      // reconcile them.
      if (!(error instanceof SnapshotRefusedError)) host.fatal(error);
      throw error;
    } finally {
      this.#isReceiving = false;
      this.#isInstalling = false;
      host.wake();
    }
  }

  async #install({ metadata, from, chunks }: IncomingSnapshot): Promise<void> {
    const { disk, dependencies, raw } = this.#host;
    dependencies.logger.info("installing an image", {
      index: metadata.index,
      from: from.toString(16),
    });
    await dependencies.stateMachine.installSnapshot(metadata, chunks, () =>
      this.#pauseLoop(metadata),
    );
    await disk.runExclusively(async (storage) => {
      await storage.reset(metadata);
      raw.onSnapshotRestored(metadata, from);
    });
  }

  /** Stops the loop: committed entries are applied first, and the disk finishes its batch. */
  async #pauseLoop(metadata: SnapshotMetadata): Promise<void> {
    const host = this.#host;
    if (host.isStopped) throw new Error("this member is closed");
    if (!host.raw.needsSnapshot(metadata)) throw new Error("the log has caught up in the meantime");
    this.#isInstalling = true;
    host.applies.applySoon();
    while (!host.applies.isEmpty) {
      if (host.applies.preparation) await host.applies.preparation;
      await new Promise<void>((resolve) => host.dependencies.defer(resolve));
      host.closing.throwIfAborted();
    }
    await host.disk.waitUntilIdle();
  }
}
