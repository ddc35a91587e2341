/**
 * Decides when a node has exceeded its `sagong.dev/heartbeat-timeout`. Pure: the time is passed in.
 *
 * ST1 Silence counts only while at least half of the nodes with such a timeout are heard. Otherwise
 *     the store, the network or this process is at fault, and the usual grace period applies.
 */

export interface TimedNode {
  readonly silentMs: number;
  readonly timeoutMs: number;
}

export class ShortTimeouts {
  /** The last time at which most nodes were silent, or this process did not look. */
  #disturbedMs = Number.POSITIVE_INFINITY;
  #observedMs = Number.NEGATIVE_INFINITY;

  /** `nodes` are all nodes that have a timeout. */
  observe(nodes: readonly TimedNode[], nowMs: number): void {
    const heard = nodes.filter(({ silentMs, timeoutMs }) => silentMs <= timeoutMs / 2);
    const wasPaused = nodes.some(({ timeoutMs }) => nowMs - this.#observedMs > timeoutMs / 2);
    if (wasPaused || heard.length * 2 < nodes.length) this.#disturbedMs = nowMs;
    this.#observedMs = nowMs;
  }

  /** Only counts the time up to the last observation. */
  isExceeded({ silentMs, timeoutMs }: TimedNode, nowMs: number): boolean {
    const observedSilenceMs = silentMs - (nowMs - this.#observedMs);
    return Math.min(observedSilenceMs, this.#observedMs - this.#disturbedMs) > timeoutMs;
  }
}
