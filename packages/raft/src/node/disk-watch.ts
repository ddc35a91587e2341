/** Measures the duration of the current disk writes. Logs when the disk stalls and when it recovers. */
import { type DiskWriteDurations, isLogStalled, isStateStalled } from "../core/disk-waits.ts";
import type { MemberHost } from "./member-host.ts";

export class DiskWatch implements DiskWriteDurations {
  stateTicks = 0;
  readonly #host: MemberHost;
  #wasStalled = false;

  constructor(host: MemberHost) {
    this.#host = host;
  }

  get logTicks(): number {
    return this.#host.disk.busyTicks;
  }

  /** Duration of the stalled write in milliseconds, or 0 if no write has stalled. */
  get stalledMs(): number {
    const { raw, options } = this.#host;
    const { electionTicks } = raw.raft.config;
    if (isLogStalled(this, electionTicks)) return this.logTicks * options.heartbeatMs;
    return isStateStalled(this, electionTicks) ? this.stateTicks * options.heartbeatMs : 0;
  }

  /** Whether a stalled state machine write would make further entries pile up in memory. */
  get isStateFull(): boolean {
    const { raw, dependencies } = this.#host;
    const isStalled = isStateStalled(this, raw.raft.config.electionTicks);
    return isStalled && dependencies.isStateBackedUp?.() === true;
  }

  /** Must be called before each tick of the core. */
  tick(): void {
    const { disk, dependencies, options } = this.#host;
    disk.tick();
    // Grows by at most one per tick, so that a paused process does not count as a stalled disk.
    const writingTicks = Math.floor((dependencies.stateWriteMs?.() ?? 0) / options.heartbeatMs);
    this.stateTicks = Math.min(this.stateTicks + 1, writingTicks);
    const isStalledNow = this.stalledMs > 0;
    if (isStalledNow === this.#wasStalled) return;
    this.#wasStalled = isStalledNow;
    if (!isStalledNow) return dependencies.logger.info("the disk has finished the stalled write");
    dependencies.logger.warn("the disk has stalled: a write does not finish", {
      logWriteMs: this.logTicks * options.heartbeatMs,
      databaseWriteMs: this.stateTicks * options.heartbeatMs,
    });
  }
}
