/**
 * JSON Web Tokens with etcd's claims (`username`, `revision`, `exp`). Every member can verify them
 * by their signature. Verified tokens are remembered until they expire, so each signature is
 * verified only once.
 */
import type { Clock } from "@sagong/base";
import { jwtVerify, SignJWT } from "jose";
import type { Requester } from "../gen/store.ts";
import type { JwtKeys } from "./jwt-keys.ts";
import type { TokenProvider } from "./token-provider.ts";

interface VerifiedToken {
  readonly requester: Requester;
  readonly expiresMs: number;
}

const VERIFIED_MAX = 10_000;

export class JwtTokenProvider implements TokenProvider {
  readonly #keys: JwtKeys;
  readonly #clock: Clock;
  readonly #verified = new Map<string, VerifiedToken>();

  constructor(keys: JwtKeys, { clock }: { readonly clock: Clock }) {
    this.#keys = keys;
    this.#clock = clock;
  }

  settle(token: string): Promise<void> | undefined {
    return this.#verified.has(token) ? undefined : this.#verify(token);
  }

  requesterOf(token: string): Requester | undefined {
    const found = this.#verified.get(token);
    if (found && found.expiresMs > this.#clock.wallMs()) return found.requester;
    this.#verified.delete(token);
    return undefined;
  }

  async issue(user: string, authRevision: number): Promise<string> {
    const { method, signingKey, ttlMs } = this.#keys;
    if (!signingKey) {
      throw new Error("this member cannot sign tokens: --auth-token has no priv-key");
    }
    return await new SignJWT({ username: user, revision: authRevision })
      .setProtectedHeader({ alg: method, typ: "JWT" })
      .setExpirationTime(Math.floor((this.#clock.wallMs() + ttlMs) / 1_000))
      .sign(signingKey);
  }

  async #verify(token: string): Promise<void> {
    const { method, verifyingKey } = this.#keys;
    const currentDate = new Date(this.#clock.wallMs());
    const options = { algorithms: [method], currentDate, requiredClaims: ["exp"] };
    const payload = await jwtVerify(token, verifyingKey, options).then(
      (verified) => verified.payload,
      // `requesterOf` does not accept a token that failed verification, so the error can be ignored
      // here.
      () => undefined,
    );
    const { username, revision, exp } = payload ?? {};
    if (typeof username !== "string" || typeof revision !== "number" || exp === undefined) return;
    const [oldest] = this.#verified.keys();
    if (oldest !== undefined && this.#verified.size >= VERIFIED_MAX) this.#verified.delete(oldest);
    const requester = { user: username, authRevision: revision, isMember: false };
    this.#verified.set(token, { requester, expiresMs: exp * 1_000 });
  }
}
