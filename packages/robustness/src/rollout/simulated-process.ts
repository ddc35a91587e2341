/**
 * One run of a program, with its clock and its random numbers, until it is killed. All clocks show
 * the same time, as Kubernetes requires: it compares times from different machines.
 */
import type { Clock, Random } from "@sagong/base";
import { ProcessGate } from "../world/process-gate.ts";
import type { World } from "../world/world.ts";

/** The wall time at which a run begins. */
export const EPOCH_MS: number = Date.UTC(2026, 0, 1);

export class SimulatedProcess {
  /** The name of the program, which is the same for all of its runs: `controller-manager-0`. */
  readonly name: string;
  readonly gate: ProcessGate;
  readonly clock: Clock;
  readonly random: Random;
  readonly #world: World;
  readonly #onKill = new Set<() => void>();

  constructor(world: World, name: string) {
    this.#world = world;
    this.name = name;
    this.gate = new ProcessGate(world);
    this.clock = {
      wallMs: () => EPOCH_MS + Math.floor(world.nowMs),
      monotonicMs: () => world.nowMs,
      schedule: (delayMs, callback) => this.gate.after(Math.max(0, delayMs), callback),
    };
    this.random = world.chance(name);
  }

  get isAlive(): boolean {
    return !this.gate.isDead;
  }

  /** SIGSTOP, and SIGCONT after `forMs`. */
  pause(forMs: number): void {
    this.gate.shut();
    this.#world.after(forMs, () => this.gate.open());
  }

  /** kill -9: the process does nothing more, and its connections break. */
  kill(): void {
    this.gate.kill();
    for (const listener of this.#onKill) listener();
    this.#onKill.clear();
  }

  /**
   * Calls the listener when the process is killed. The listener runs outside the process. The
   * returned function removes it.
   */
  onKill(listener: () => void): () => void {
    this.#onKill.add(listener);
    return () => this.#onKill.delete(listener);
  }
}
