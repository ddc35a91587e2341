/** Turns the clock into raft's ticks, one per heartbeat interval. */
import type { Timer } from "@sagong/base";
import type { MemberHost } from "./member-host.js";

/** After a pause, the process must not count a whole election timeout of ticks at once. */
const MAX_TICKS_AT_ONCE = 2;

export class Ticker {
  readonly #host: MemberHost;
  readonly #onTicks: (count: number) => void;
  #timer: Timer | undefined;

  constructor(host: MemberHost, onTicks: (count: number) => void) {
    this.#host = host;
    this.#onTicks = onTicks;
  }

  start(): void {
    this.#schedule(this.#host.dependencies.clock.monotonicMs());
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #schedule(lastMs: number): void {
    const host = this.#host;
    const { clock, observer } = host.dependencies;
    const { heartbeatMs, nodeId } = host.options;
    this.#timer = clock.schedule(heartbeatMs, () => {
      const nowMs = clock.monotonicMs();
      const due = Math.floor((nowMs - lastMs) / heartbeatMs);
      if (due >= 2 && host.raw.raft.role === "leader") {
        const peers = [...host.raw.raft.replication.progress.keys()];
        observer?.heartbeatsLate(peers.filter((id) => id !== nodeId).length);
      }
      host.guard(() => this.#onTicks(Math.max(1, Math.min(due, MAX_TICKS_AT_ONCE))));
      if (!host.isStopped) this.#schedule(nowMs);
    });
  }
}
