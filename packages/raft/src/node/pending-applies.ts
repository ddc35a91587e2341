/**
 * Committed entries on their way from the core to the state machine, in order. Each turn of the
 * event loop applies a limited number of bytes, so that a member that is catching up still hears
 * its leader.
 */
import type { Entry } from "../core/types.ts";
import type { StateMachine } from "./state-machine.ts";

/** Maximum bytes per turn: about 10 ms of small requests. An entry is passed on as a whole, however large it is. */
const TURN_BYTES = 262_144;

export class PendingApplies {
  readonly #stateMachine: StateMachine;
  readonly #defer: (callback: () => void) => void;
  readonly #onApplied: () => void;
  #entries: readonly Entry[] = [];
  #bytes = 0;
  #isDeferred = false;
  #preparation: Promise<void> | undefined;
  /** Number of entries at the front for which the state machine has read ahead. */
  #preparedCount = 0;

  /** `onApplied` is called each time `applySoon` has applied a portion of the entries. */
  constructor(
    stateMachine: StateMachine,
    defer: (callback: () => void) => void,
    onApplied: () => void,
  ) {
    this.#stateMachine = stateMachine;
    this.#defer = defer;
    this.#onApplied = onApplied;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get isEmpty(): boolean {
    return this.#entries.length === 0 && !this.#stateMachine.isPaused;
  }

  /** Defined while the state machine reads what its next slice or the next entries need. */
  get preparation(): Promise<void> | undefined {
    return this.#preparation;
  }

  /** Whether a membership change waits to be applied. */
  get hasChange(): boolean {
    return this.#entries.some(({ kind }) => kind === "conf-change");
  }

  add(entries: readonly Entry[]): void {
    if (entries.length === 0) return;
    this.#entries = this.#entries.length === 0 ? entries : [...this.#entries, ...entries];
    for (const { data } of entries) this.#bytes += data.length;
  }

  /** Applies as many entries as one turn allows. The rest follow in later turns. */
  applyNow(): void {
    if (this.#preparation) return;
    if (this.#stateMachine.isPaused) {
      if (this.#isDeferred) return;
      this.#stateMachine.resume?.();
      return this.#continueLater();
    }
    if (this.#entries.length === 0) return;
    let [count, bytes] = [0, 0];
    for (const { data } of this.#entries) {
      if (count > 0 && bytes + data.length > TURN_BYTES) break;
      bytes += data.length;
      if (++count === this.#preparedCount) break;
    }
    const isAll = count === this.#entries.length;
    const share = isAll ? this.#entries : this.#entries.slice(0, count);
    const preparation = this.#preparedCount > 0 ? undefined : this.#stateMachine.prepare?.(share);
    this.#preparedCount = preparation ? count : 0;
    if (preparation) return this.#applyAfter(preparation);
    this.#entries = isAll ? [] : this.#entries.slice(count);
    this.#bytes -= bytes;
    this.#stateMachine.apply(share);
    this.#continueLater();
  }

  #continueLater(): void {
    const { pendingRead } = this.#stateMachine;
    if (pendingRead) this.#applyAfter(pendingRead);
    else this.applySoon();
  }

  #applyAfter(preparation: Promise<unknown>): void {
    this.#preparation = preparation.then(() => {
      this.#preparation = undefined;
      this.applySoon();
    });
  }

  /**
   * Applies a portion of the entries in the next turn, so that network and disk writes go out at
   * the end of this turn.
   */
  applySoon(): void {
    if (this.isEmpty || this.#isDeferred) return;
    this.#isDeferred = true;
    this.#defer(() => {
      this.#isDeferred = false;
      this.#onApplied();
    });
  }

  clear(): void {
    this.#entries = [];
    this.#bytes = 0;
  }
}
