/**
 * Measures how long each node has been silent, by our own clock, because a node's clock may be
 * wrong. Every change of the lease or status counts as a heartbeat. Pure: the time is passed in.
 *
 * HB1 Time in which this controller could not observe any heartbeat does not count.
 */
import type { Stored } from "@sagong/api";
import type { Lease } from "@sagong/api/gen/coordination-v1";
import type { Node } from "@sagong/api/gen/core-v1";

interface LastHeartbeat {
  readonly text: string;
  readonly atMs: number;
}

/** After this many missed checks, this process counts as having been paused or starved of CPU. */
const MISSED_LOOKS = 3;

export class NodeHeartbeats {
  readonly #periodMs: number;
  readonly #lastHeartbeats = new Map<string, LastHeartbeat>();
  #checkedMs = Number.POSITIVE_INFINITY;

  /** `periodMs`: time between two checks. */
  constructor(periodMs: number) {
    this.#periodMs = periodMs;
  }

  /** Starts a check of all nodes. Call it before `silentMs`. */
  startCheck(nowMs: number): void {
    if (nowMs - this.#checkedMs > MISSED_LOOKS * this.#periodMs) this.restart(nowMs);
    this.#checkedMs = nowMs;
  }

  /** Time since the node's last heartbeat. A new node starts with 0. */
  silentMs(node: Stored<Node>, lease: Lease | undefined, nowMs: number): number {
    const uid = node.metadata.uid;
    const ready = node.status?.conditions?.find(({ type }) => type === "Ready");
    const text = `${lease?.spec?.renewTime ?? ""}/${ready?.lastHeartbeatTime ?? ""}`;
    const known = this.#lastHeartbeats.get(uid);
    if (known?.text === text) return nowMs - known.atMs;
    this.#lastHeartbeats.set(uid, { text, atMs: nowMs });
    return 0;
  }

  forget(uid: string): void {
    this.#lastHeartbeats.delete(uid);
  }

  /** Resets the silence of all nodes, because heartbeats could not be observed for a while. */
  restart(nowMs: number): void {
    for (const [uid, { text }] of this.#lastHeartbeats)
      this.#lastHeartbeats.set(uid, { text, atMs: nowMs });
  }
}
