/** A token bucket that limits how many frames of a kind a peer may send; see limits.ts. */
import type { TokenBucketLimits } from "./limits.ts";

export class TokenBucket {
  readonly #limits: TokenBucketLimits;
  #tokens: number;
  #lastMs: number;

  constructor(limits: TokenBucketLimits, nowMs: number) {
    this.#limits = limits;
    this.#tokens = limits.burst;
    this.#lastMs = nowMs;
  }

  /** Takes a token. Returns false if there is none left. */
  tryTakeToken(nowMs: number): boolean {
    this.#addTokens(((nowMs - this.#lastMs) * this.#limits.perSecond) / 1_000);
    this.#lastMs = nowMs;
    if (this.#tokens < 1) return false;
    this.#tokens--;
    return true;
  }

  /** Returns tokens, because the peer did real work that needs frames of this kind. */
  refillForWork(): void {
    this.#addTokens(this.#limits.perWork);
  }

  #addTokens(tokens: number): void {
    this.#tokens = Math.min(this.#limits.burst, this.#tokens + tokens);
  }
}
