/**
 * One-time codes, and the tokens that browsers get in exchange. Codes and tokens are kept only in
 * memory.
 */
import { createHash } from "node:crypto";
import { BoundedMap, type Clock } from "@sagong/base";

export interface SignInDependencies {
  readonly clock: Clock;
  /** Returns a new text that nobody can guess. */
  readonly newSecret: () => string;
}

/** Time limit for opening a new sign-in URL. */
export const CODE_LIFE_MS: number = 10 * 60_000;
/**
 * Maximum number of unused codes, and maximum number of signed-in browsers. The oldest entries are
 * dropped.
 */
const MAX_SECRETS = 100;

export class SignIn {
  readonly #dependencies: SignInDependencies;
  /** Digest of each unused code → the time at which it expires. */
  readonly #codes = new BoundedMap<string, number>(MAX_SECRETS);
  /** Digests of the valid tokens. */
  readonly #tokens = new BoundedMap<string, true>(MAX_SECRETS);

  constructor(dependencies: SignInDependencies) {
    this.#dependencies = dependencies;
  }

  newCode(): string {
    const { clock, newSecret } = this.#dependencies;
    const code = newSecret();
    this.#codes.set(digest(code), clock.monotonicMs() + CODE_LIFE_MS);
    return code;
  }

  /** Accepts a code that a user has already seen. It does not expire before its use. */
  registerCode(code: string): void {
    this.#codes.set(digest(code), Number.POSITIVE_INFINITY);
  }

  /** Exchanges a code for a token. Undefined if the code is unknown, was used before or has expired. */
  redeem(code: string): string | undefined {
    const key = digest(code);
    const expiresMs = this.#codes.get(key);
    this.#codes.delete(key);
    const { clock, newSecret } = this.#dependencies;
    if (expiresMs === undefined || expiresMs <= clock.monotonicMs()) return undefined;
    const token = newSecret();
    this.#tokens.set(digest(token), true);
    return token;
  }

  isValid(token: string): boolean {
    return this.#tokens.has(digest(token));
  }
}

/** Only digests are compared, so the timing of a comparison reveals nothing about the secrets. */
function digest(secret: string): string {
  return createHash("sha256").update(secret).digest("base64");
}
