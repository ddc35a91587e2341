/**
 * etcd's simple tokens: random strings that identify a user and expire when idle. Every member
 * learns the tokens from the log, but tracks their idle time locally.
 */
interface Token {
  readonly user: string;
  readonly expiresMs: number;
}

/** The lifetime of a token. etcd has the same default. */
const TTL_MS = 300_000;

export class SimpleTokens {
  readonly #ttlMs: number;
  /** Ordered by expiry: a used token moves to the end. */
  readonly #tokens = new Map<string, Token>();

  constructor(ttlMs: number = TTL_MS) {
    this.#ttlMs = ttlMs;
  }

  get size(): number {
    return this.#tokens.size;
  }

  /** `nowMs` comes from a monotonic clock in all methods. */
  assign(token: string, user: string, nowMs: number): void {
    this.#forgetExpired(nowMs);
    this.#tokens.delete(token);
    this.#tokens.set(token, { user, expiresMs: nowMs + this.#ttlMs });
  }

  /** Returns the user of a token and renews the token. Returns undefined if the token is unknown or has expired. */
  lookUpAndRenew(token: string, nowMs: number): string | undefined {
    const found = this.#tokens.get(token);
    if (!found || found.expiresMs <= nowMs) return undefined;
    this.assign(token, found.user, nowMs);
    return found.user;
  }

  revokeTokensOf(user: string): void {
    for (const [token, { user: owner }] of this.#tokens) {
      if (owner === user) this.#tokens.delete(token);
    }
  }

  clear(): void {
    this.#tokens.clear();
  }

  #forgetExpired(nowMs: number): void {
    for (const [token, { expiresMs }] of this.#tokens) {
      if (expiresMs > nowMs) return;
      this.#tokens.delete(token);
    }
  }
}
