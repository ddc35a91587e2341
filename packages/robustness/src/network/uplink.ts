/**
 * The way out of a member's machine to the other members, as TCP uses it. Bytes queue per
 * connection, and connections take turns. A connection sends one window per round trip. The window
 * doubles while the connection fills it, and shrinks again after a pause (slow start, RFC 5681 and
 * RFC 7661). A lost packet is sent again, so its message is late.
 *
 * Not simulated: a loss does not shrink the window, and there is no shared queue in a router.
 */
import { type Random, randomFraction } from "@sagong/base";
import type { World } from "../world/world.ts";
import { RESEND_MS } from "./link.ts";

export interface NetworkConditions {
  readonly roundTripMs: number;
  readonly megabitsPerSecond: number;
  readonly lossShare: number;
}

/** One direction of a connection. `onSent` gets the time that the message still travels. */
export type Flow = (bytes: number, onSent: (travelMs: number) => void) => void;

interface FlowState {
  readonly messages: { leftBytes: number; readonly onSent: (travelMs: number) => void }[];
  windowBytes: number;
  /** The bytes that were sent in the current round trip, and its end. */
  roundBytes: number;
  roundEndMs: number;
  /** The last time at which the window was full. */
  filledMs: number;
  /** The arrival of the last packet that was sent again. Later bytes wait for it. */
  repairedMs: number;
}

const PACKET_BYTES = 1_448;
/** The first window of Linux. It is also the size of a turn. */
const FIRST_WINDOW_BYTES = 10 * PACKET_BYTES;
/** A window that has not been full for this long starts again. */
const WINDOW_KEPT_MS = 1_000;

export function bytesPerMs({ megabitsPerSecond }: NetworkConditions): number {
  return (megabitsPerSecond * 1_000) / 8;
}

/** The round trips that a new connection needs until it has sent `bytes`. */
export function slowStartRoundTrips(bytes: number): number {
  return Math.floor(Math.log2(1 + bytes / FIRST_WINDOW_BYTES));
}

export class Uplink {
  readonly #world: World;
  readonly #conditions: NetworkConditions;
  readonly #random: Random;
  /** The flows that wait for their turn. */
  readonly #turns: FlowState[] = [];
  #isSending = false;

  constructor(world: World, name: string, conditions: NetworkConditions) {
    this.#world = world;
    this.#conditions = conditions;
    this.#random = world.chance(`uplink of ${name}`);
  }

  openFlow(): Flow {
    const flow: FlowState = {
      messages: [],
      windowBytes: FIRST_WINDOW_BYTES,
      roundBytes: 0,
      roundEndMs: 0,
      filledMs: 0,
      repairedMs: 0,
    };
    return (leftBytes, onSent) => {
      if (flow.messages.push({ leftBytes, onSent }) === 1) this.#queue(flow);
    };
  }

  #queue(flow: FlowState): void {
    const { nowMs } = this.#world;
    if (flow.roundBytes >= flow.windowBytes) {
      const waitMs = Math.max(0, flow.roundEndMs - nowMs);
      flow.filledMs = flow.roundEndMs;
      flow.windowBytes *= 2;
      flow.roundBytes = flow.roundEndMs = 0;
      this.#world.after(waitMs, () => this.#queue(flow));
      return;
    }
    if (nowMs >= flow.roundEndMs) {
      if (nowMs - flow.filledMs > WINDOW_KEPT_MS) flow.windowBytes = FIRST_WINDOW_BYTES;
      flow.roundBytes = 0;
      flow.roundEndMs = nowMs + this.#conditions.roundTripMs;
    }
    this.#turns.push(flow);
    if (!this.#isSending) this.#sendNext();
  }

  #sendNext(): void {
    const flow = this.#turns.shift();
    const message = flow?.messages[0];
    this.#isSending = message !== undefined;
    if (!flow || !message) return;
    const bytes = Math.min(message.leftBytes, FIRST_WINDOW_BYTES);
    this.#world.after(bytes / bytesPerMs(this.#conditions), () => {
      const { nowMs } = this.#world;
      message.leftBytes -= bytes;
      flow.roundBytes += bytes;
      const lateMs = this.#drawLossMs(bytes, { isLast: message.leftBytes === 0 });
      flow.repairedMs = Math.max(flow.repairedMs, nowMs + lateMs);
      if (message.leftBytes === 0) {
        flow.messages.shift();
        message.onSent(flow.repairedMs - nowMs + this.#conditions.roundTripMs / 2);
      }
      if (flow.messages.length > 0) this.#queue(flow);
      this.#sendNext();
    });
  }

  /** Later packets reveal a loss within a round trip. The last packet waits for a timeout. */
  #drawLossMs(bytes: number, { isLast }: { readonly isLast: boolean }): number {
    const { lossShare, roundTripMs } = this.#conditions;
    const packets = Math.max(1, Math.ceil(bytes / PACKET_BYTES));
    if (randomFraction(this.#random) >= packets * lossShare) return 0;
    return roundTripMs + (isLast ? RESEND_MS : 0);
  }
}
