/**
 * Turns the clock into raft's ticks, one per heartbeat interval. A quiet member sleeps through
 * ticks that would only be counted.
 *
 * T1 the ticks of a sleep are counted before the core gets any input, so timeouts keep their length.
 * T2 a member that is no longer quiet gets its next tick on time.
 * T3 after trouble with a connection, the member stays awake for an election timeout. Followers
 *    suspect the leader then, and only a prompt heartbeat prevents their election.
 */
import type { Timer } from "@sagong/base";
import type { DiskWatch } from "./disk-watch.ts";
import type { MemberHost } from "./member-host.ts";

/** After a pause, the process must not count a whole election timeout of ticks at once. */
const MAX_TICKS_AT_ONCE = 2;
/** While flags change member by member, a peer may still have the default election timeout of a second. */
const SLEEP_MS_MAX = 700;

export class Ticker {
  readonly #host: MemberHost;
  readonly #disk: DiskWatch;
  readonly #onTicked: () => void;
  #timer: Timer | undefined;
  /** The time of the last tick that was counted. */
  #lastMs = 0;
  /** The ticks before the one for which the timer is set. */
  #sleptTicks = 0;
  #awakeUntilMs = 0;

  constructor(host: MemberHost, disk: DiskWatch, onTicked: () => void) {
    this.#host = host;
    this.#disk = disk;
    this.#onTicked = onTicked;
  }

  start(): void {
    this.#lastMs = this.#nowMs;
    this.#schedule(1);
  }

  stop(): void {
    this.#timer?.cancel();
    this.#sleptTicks = 0;
  }

  /** Call it before each input (T1). */
  catchUp(): void {
    if (this.#sleptTicks === 0) return;
    const count = Math.min(this.#dueTicks, this.#sleptTicks);
    this.#sleptTicks -= count;
    this.#lastMs += count * this.#host.options.heartbeatMs;
    for (let i = 0; i < count; i++) this.#host.raw.raft.tick(true);
  }

  /** Call it after each pass (T2). */
  wakeIfBusy(): void {
    if (this.#sleptTicks === 0 || this.#quietTicks > 1) return;
    this.catchUp();
    this.#timer?.cancel();
    this.#schedule(1);
  }

  /** Call it when a connection breaks (T3). */
  stayAwake(): void {
    this.#awakeUntilMs = this.#nowMs + this.#host.options.electionMs;
    this.wakeIfBusy();
  }

  get #nowMs(): number {
    return this.#host.dependencies.clock.monotonicMs();
  }

  get #dueTicks(): number {
    return Math.floor((this.#nowMs - this.#lastMs) / this.#host.options.heartbeatMs);
  }

  get #quietTicks(): number {
    const { disk, raw, options } = this.#host;
    const isBusy = disk.isBusy || this.#disk.stateTicks > 0 || this.#nowMs < this.#awakeUntilMs;
    const ticksMax = Math.max(1, Math.floor(SLEEP_MS_MAX / options.heartbeatMs));
    return isBusy ? 1 : Math.min(raw.raft.quietTicks, ticksMax);
  }

  #schedule(ticks: number): void {
    const host = this.#host;
    this.#sleptTicks = ticks - 1;
    const delayMs = this.#lastMs + ticks * host.options.heartbeatMs - this.#nowMs;
    this.#timer = host.dependencies.clock.schedule(Math.max(0, Math.ceil(delayMs)), () => {
      host.guard(() => this.#tick());
      if (!host.isStopped) this.#schedule(this.#quietTicks);
    });
  }

  #tick(): void {
    const { raw, dependencies, options } = this.#host;
    const hasSlept = this.#sleptTicks > 0;
    this.catchUp();
    const due = this.#dueTicks;
    if (due >= 2 && raw.raft.role === "leader") {
      const peers = [...raw.raft.replication.progress.keys()];
      dependencies.observer?.heartbeatsLate(peers.filter((id) => id !== options.nodeId).length);
    }
    this.#sleptTicks = 0;
    this.#lastMs = this.#nowMs;
    const count = hasSlept ? 1 : Math.max(1, Math.min(due, MAX_TICKS_AT_ONCE));
    for (let i = 0; i < count; i++) {
      this.#disk.tick();
      raw.tick();
    }
    this.#onTicked();
  }
}
