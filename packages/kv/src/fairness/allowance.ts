/** A limit on something that requests hold for a while. The last holder may exceed it. Others wait in their order. */
export class Allowance {
  readonly #limit: number;
  readonly #waiters: { readonly amount: number; readonly resolve: () => void }[] = [];
  #held = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  get hasRoom(): boolean {
    return this.#held < this.#limit;
  }

  get isUnused(): boolean {
    return this.#held === 0;
  }

  /** Holds the amount. Returns undefined if there is room now, or a promise of the room. */
  take(amount: number): Promise<void> | undefined {
    if (!this.hasRoom) return new Promise((resolve) => this.#waiters.push({ amount, resolve }));
    this.#held += amount;
    return undefined;
  }

  /** A holder that needs more than it has taken passes a negative amount. */
  release(amount: number): void {
    this.#held -= amount;
    while (this.hasRoom) {
      const waiter = this.#waiters.shift();
      if (!waiter) return;
      this.#held += waiter.amount;
      waiter.resolve();
    }
  }
}
