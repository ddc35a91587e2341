/**
 * The only way into a simulated process: for its timers, incoming messages, and finished disk
 * operations. SIGSTOP closes the gate. SIGCONT opens it, and lets everything in that has arrived,
 * in order. After kill -9 the gate is gone, and neither waiting nor later events reach the process.
 *
 * G1 the process only runs inside its gate, so a dead one never does anything again.
 * G2 events pass the gate in the order of their arrival, each as a separate event.
 * G3 the work and the blocking reads of an event cost time, during which later events wait.
 */
import { assert, type Timer } from "@sagong/base";
import type { World } from "./world.ts";

export class ProcessGate {
  readonly #world: World;
  #isDead = false;
  #isShut = false;
  #waiting: (() => void)[] = [];
  #entered = 0;
  #enteredMs = 0;
  #isBusy = false;
  /** Returns the cost of the process's work since the last call. */
  takeWorkMs: () => number = () => 0;
  /** The highest cost of one event so far. */
  longestWorkMs = 0;
  /** The time for which the current event has waited for the disk. */
  blockedMs = 0;

  constructor(world: World) {
    this.#world = world;
  }

  get isDead(): boolean {
    return this.#isDead;
  }

  get isShut(): boolean {
    return this.#isShut;
  }

  /** Lets `callback` in: now, when the process continues, or never. */
  enter(callback: () => void): void {
    if (this.tryEnter()) callback();
    else this.runWhenOpen(callback);
  }

  /** Whether the caller may enter now. If true, it has entered. Otherwise it may call `wait`. */
  tryEnter(): boolean {
    if (this.#isDead || this.#isShut) return false;
    this.#chargeLastEvent();
    if (this.#isBusy) return false;
    this.#entered++;
    this.#enteredMs = this.#world.nowMs;
    return true;
  }

  #chargeLastEvent(): void {
    const workMs = this.takeWorkMs();
    this.longestWorkMs = Math.max(this.longestWorkMs, workMs);
    const leftMs = this.#enteredMs + workMs + this.blockedMs - this.#world.nowMs;
    this.blockedMs = 0;
    if (leftMs <= 0) return;
    this.#isBusy = true;
    this.#world.after(leftMs, () => {
      this.#isBusy = false;
      this.#runNextWaiting();
    });
  }

  /** Lets `callback` in when the process continues, or never. */
  runWhenOpen(callback: () => void): void {
    if (!this.#isDead) this.#waiting.push(callback);
  }

  /**
   * Number of events that have passed the gate. If the number is unchanged, so is the process (G1).
   */
  get entered(): number {
    return this.#entered;
  }

  /** Starts a timer with `delayMs` of true time. If the gate is closed then, it fires late. */
  after(delayMs: number, callback: () => void): Timer {
    return new GateTimer(this, this.#isDead ? undefined : this.#world, delayMs, callback);
  }

  defer(callback: () => void): void {
    if (!this.#isDead) this.#world.defer(() => this.enter(callback));
  }

  shut(): void {
    this.#isShut = true;
  }

  open(): void {
    if (this.#isDead || !this.#isShut) return;
    this.#isShut = false;
    this.#runNextWaiting();
  }

  kill(): void {
    this.#isDead = true;
    this.#waiting = [];
  }

  /**
   * Lets in one waiting callback per event. Later arrivals run afterwards, because the waiting
   * callbacks are deferred first.
   */
  #runNextWaiting(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const callback of waiting) this.#world.defer(() => this.enter(callback));
    assert(this.#waiting.length === 0, "a gate lets in what waits, and nothing is added meanwhile");
  }
}

/** A timer that can still be cancelled while it waits at the gate. */
class GateTimer implements Timer {
  readonly #gate: ProcessGate;
  readonly #timer: Timer | undefined;
  #callback: (() => void) | undefined;

  constructor(gate: ProcessGate, world: World | undefined, delayMs: number, callback: () => void) {
    this.#gate = gate;
    this.#callback = callback;
    this.#timer = world?.after(delayMs, () => {
      // This inlines `enter` to avoid a closure. There are very many timers, and hardly any of them
      // waits.
      if (this.#gate.tryEnter()) this.#fire();
      else this.#gate.runWhenOpen(() => this.#fire());
    });
  }

  cancel(): void {
    this.#callback = undefined;
    this.#timer?.cancel();
  }

  #fire(): void {
    const callback = this.#callback;
    this.#callback = undefined;
    callback?.();
  }
}
