/**
 * One direction between two nodes. Decides how long messages take and whether they are lost, and
 * holds them while the link is blocked. Messages of a connection that are sent during a cut are
 * sent again afterwards, as in TCP. The connection handles the consequences.
 */
import { type Random, randomFraction } from "@sagong/base";
import type { World } from "../world/world.ts";
import type { LinkState } from "./simulated-network.ts";

/** A local network without faults. */
export const GOOD_LINK: LinkState = {
  delayMs: [0.1, 0.4],
  dropShare: 0,
  duplicateShare: 0,
  reorderShare: 0,
  bytesPerSecond: undefined,
};
/** Linux retransmits a lost segment after 200 ms or more. */
export const RESEND_MS = 200;
/** A message that is overtaken is delayed by this many times its normal delay. */
const OVERTAKEN_DELAYS = 4;
/**
 * Maximum time that a message waits behind earlier data. A message's delay is fixed when it is
 * sent. A link never stays slow for longer than this limit; it then delivers the backlog at once.
 */
const BACKLOG_MS_MAX = 12_000;

export class Link {
  readonly from: string;
  readonly to: string;
  state: LinkState = GOOD_LINK;
  readonly #world: World;
  readonly #random: Random;
  #isBlocked = false;
  #held: (() => void)[] = [];
  /** Time at which earlier data has been sent, if the bandwidth is limited. */
  #freeAtMs = 0;

  constructor(world: World, from: string, to: string) {
    this.#world = world;
    this.#random = world.chance(`link ${from} to ${to}`);
    this.from = from;
    this.to = to;
  }

  /** Whether nothing gets through, because the link is cut or the receiving machine has no power. */
  get isBlocked(): boolean {
    return this.#isBlocked;
  }

  block(): void {
    this.#isBlocked = true;
  }

  /** Sends the held messages, in order. */
  unblock(): void {
    if (!this.#isBlocked) return;
    this.#isBlocked = false;
    const held = this.#held;
    this.#held = [];
    for (const send of held) send();
  }

  /** Calls `send` when the link is unblocked. */
  hold(send: () => void): void {
    this.#held.push(send);
  }

  /** The time in milliseconds for this many bytes, including retransmissions. */
  delayMs(bytes: number): number {
    const { delayMs, bytesPerSecond, dropShare } = this.state;
    const [min, max] = delayMs;
    let delay = min + (max - min) * randomFraction(this.#random);
    if (bytesPerSecond !== undefined) {
      const { nowMs } = this.#world;
      const sentMs = Math.max(this.#freeAtMs, nowMs) + (bytes * 1_000) / bytesPerSecond;
      this.#freeAtMs = Math.min(sentMs, nowMs + BACKLOG_MS_MAX);
      delay += this.#freeAtMs - nowMs;
    }
    if (dropShare > 0 && dropShare < 1) while (this.#rollChance(dropShare)) delay += RESEND_MS;
    return delay;
  }

  /** Returns one delay per copy of a message on a lossy link. Empty if the message is lost. */
  deliveryDelays(
    bytes: number,
  ): readonly { readonly delayMs: number; readonly isOrdered: boolean }[] {
    const { dropShare, duplicateShare, reorderShare, delayMs } = this.state;
    if (this.#rollChance(dropShare)) return [];
    const copies = this.#rollChance(duplicateShare) ? 2 : 1;
    return Array.from({ length: copies }, () => {
      const isOrdered = !this.#rollChance(reorderShare);
      const late = isOrdered ? 0 : randomFraction(this.#random) * OVERTAKEN_DELAYS * delayMs[1];
      return { delayMs: this.delayMs(bytes) + late, isOrdered };
    });
  }

  /** Whether the link is slow or lossy, or still has a backlog from a slow period. */
  get isPoor(): boolean {
    return this.state !== GOOD_LINK || this.#freeAtMs > this.#world.nowMs;
  }

  get isLossy(): boolean {
    const { dropShare, duplicateShare, reorderShare } = this.state;
    return dropShare > 0 || duplicateShare > 0 || reorderShare > 0;
  }

  #rollChance(share: number): boolean {
    return share > 0 && randomFraction(this.#random) < share;
  }
}
