/**
 * Watches a running local cluster's disk, and tells the user when the store refuses writes because
 * the disk is full and when it accepts them again. The components react to a full disk by
 * themselves. This module stops the cluster only if the data folder is missing.
 */
import { accessSync, constants } from "node:fs";
import {
  type Clock,
  type DiskReserve,
  errorText,
  bytesNeededToResume,
  reserveBytesOf,
  type Timer,
  untilNextPeriod,
} from "@sagong/base";
import { diskSpace as systemRoomOf } from "@sagong/base/real";
import { type ClusterFolder, isClusterDataLost, whyRestartUnsafe } from "../layout/lost-members.ts";
import { ClusterError } from "../layout/options.ts";

export interface DiskWatchOptions extends ClusterFolder {
  readonly clock: Clock;
  /** Prints one sentence for the user. */
  readonly say: (message: string) => void;
  /** Whether a store member has raised the alarm NOSPACE. */
  readonly hasSpaceAlarm: () => Promise<boolean>;
  /** Default: asks the operating system. */
  readonly diskSpace?: (path: string) => Promise<DiskReserve>;
}

const CHECK_MS = 2_000;
/**
 * While there is no problem, only every fifth check polls for the NOSPACE alarm, because polling
 * costs more.
 */
const CHECKS_PER_ALARM_POLL = 5;
const MEBIBYTE = 1024 * 1024;

type DiskState = "in order" | "disk full" | "quota reached";

export class DiskWatch {
  readonly #options: DiskWatchOptions;
  readonly #lost = Promise.withResolvers<never>();
  /** Rejects with `ClusterError` when the data that the cluster needs is gone. */
  readonly lost: Promise<never> = this.#lost.promise;
  #space: DiskReserve = { freeBytes: Infinity, totalBytes: Infinity };
  #checks = 0;
  #seen: DiskState | undefined;
  #reported: DiskState = "in order";
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(options: DiskWatchOptions) {
    this.#options = options;
    this.lost.catch(() => {}); // Prevents an unhandled rejection while no caller awaits it.
  }

  /** Resolves after the first check. Further checks follow every two seconds until `close`. */
  async start(): Promise<void> {
    await this.#check();
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  /**
   * Returns why a component cannot be restarted now, phrased as the end of a sentence. Returns
   * undefined if a restart is possible.
   */
  obstacle(part: string): string | undefined {
    const { dataDir } = this.#options;
    const loss = whyRestartUnsafe(this.#options, part);
    if (isClusterDataLost(this.#options)) this.#end();
    if (loss !== undefined) return loss;
    try {
      accessSync(dataDir, constants.W_OK);
    } catch (error) {
      return `${dataDir} is not writable (${errorText(error)})`;
    }
    // With less than half of the reserve, the component would soon stop again.
    if (this.#space.freeBytes >= reserveBytesOf(this.#space) / 2) return undefined;
    return `the disk of ${dataDir} is full (${formatMebibytes(this.#space.freeBytes)} free)`;
  }

  async #check(): Promise<void> {
    const { dataDir, clock, say, diskSpace = systemRoomOf } = this.#options;
    if (isClusterDataLost(this.#options)) return this.#end();
    try {
      this.#space = await diskSpace(dataDir);
      const state = await this.#readState();
      if (this.#isClosed) return;
      // Except for the first check, a state must be seen twice, because the store's own view is up
      // to a second old.
      const isSettled = state === (this.#seen ?? state);
      this.#seen = state;
      if (isSettled && state !== this.#reported) {
        const before = this.#reported;
        this.#reported = state;
        say(this.#describeState(state, before));
      }
    } catch (error) {
      say(`Cannot check the disk of ${dataDir}: ${errorText(error)}`);
    }
    this.#timer = clock.schedule(untilNextPeriod(clock, CHECK_MS), () => void this.#check());
  }

  #end(): void {
    if (this.#isClosed) return;
    this.close();
    const { dataDir, say } = this.#options;
    say(`The data in ${dataDir} was deleted while the cluster was running: stopping the cluster.`);
    this.#lost.reject(
      new ClusterError(
        `stopped because the data in ${dataDir} was deleted; restore it, or move the whole folder aside and start a new cluster`,
      ),
    );
  }

  async #readState(): Promise<DiskState> {
    const { freeBytes } = this.#space;
    if (freeBytes < reserveBytesOf(this.#space)) return "disk full";
    const isQuiet = this.#seen === "in order" && this.#reported === "in order";
    if (isQuiet && ++this.#checks % CHECKS_PER_ALARM_POLL !== 0) return "in order";
    if (!(await this.#options.hasSpaceAlarm())) return "in order";
    // The full-disk alarm lasts until the stopped members are running again.
    if (this.#reported === "disk full") return "disk full";
    return freeBytes < bytesNeededToResume(this.#space) ? "disk full" : "quota reached";
  }

  #describeState(state: DiskState, before: DiskState): string {
    const { dataDir } = this.#options;
    const free = `${formatMebibytes(this.#space.freeBytes)} free`;
    switch (state) {
      case "disk full":
        return (
          `The disk of ${dataDir} is nearly full (${free}): the store refuses writes, but reads still work. ` +
          `It accepts writes again when ${formatMebibytes(bytesNeededToResume(this.#space))} are free.`
        );
      case "quota reached":
        return (
          `The store in ${dataDir} has reached its quota or the limit of its heap: it refuses writes, but reads still work. ` +
          `It accepts writes again when enough keys are deleted and compacted.`
        );
      case "in order":
        if (before === "quota reached")
          return "The store is below its limits again: it accepts writes.";
        return `There is enough disk space again (${free}): the store accepts writes.`;
    }
  }
}

function formatMebibytes(bytes: number): string {
  return `${Math.round(bytes / MEBIBYTE)} MiB`;
}
