/**
 * Plays the role of systemd or a kubelet: restarts members that have stopped themselves, with
 * growing delays. Members that a fault has killed are restarted by the fault.
 *
 * A member that refuses its data is restarted a few times, and then left to its operator. The
 * refusal is a violation, unless a fault has damaged the disk.
 */
import { backoffMs, type BackoffPolicy } from "@sagong/base";
import type { Machine } from "../member/machine.ts";
import type { SimulatedWorld } from "../world/simulated-world.ts";

const RESTART: BackoffPolicy = { firstMs: 1_000, maxMs: 5_000 };
/** Number of consecutive refusals after which a member is no longer restarted. */
const REFUSALS_MAX = 3;

export interface SelfStop {
  readonly member: Machine;
  readonly atMs: number;
  readonly error: unknown;
}

export class MemberRestarter {
  /** All cases in which a member stopped itself or refused to start. */
  readonly stopped: SelfStop[] = [];
  readonly #world: SimulatedWorld;
  readonly #refusals = new Map<Machine, number>();

  constructor(world: SimulatedWorld, members: readonly Machine[]) {
    this.#world = world;
    for (const member of members) member.onEnded(() => this.#onEnded(member));
  }

  /** Starts the member now, regardless of why it has stopped. */
  start(member: Machine): void {
    member.start().then(
      () => this.#refusals.delete(member),
      () => {}, // `onEnded` reports it.
    );
  }

  /** Whether the member is no longer restarted, because it refuses its disk. */
  hasGivenUp(member: Machine): boolean {
    return (this.#refusals.get(member) ?? 0) >= REFUSALS_MAX;
  }

  /** Must be called when the member's disk was replaced or repaired. */
  forget(member: Machine): void {
    this.#refusals.delete(member);
  }

  #onEnded(member: Machine): void {
    if (member.failure === undefined) return;
    this.stopped.push({ member, atMs: this.#world.nowMs, error: member.failure });
    const refusals = (this.#refusals.get(member) ?? 0) + 1;
    this.#refusals.set(member, refusals);
    if (this.hasGivenUp(member)) return;
    this.#world.after(backoffMs(RESTART, refusals), () => {
      if (!member.isRunning) this.start(member);
    });
  }
}
