/**
 * A token issuer and its signing keys. The keys are loaded when the first token arrives. Issuers
 * rotate their keys, so a token with an unknown key triggers a reload. Known keys remain valid
 * while the issuer is unreachable.
 */
import { limitJsonDepth } from "@sagong/base";
import type { Clock } from "@sagong/base";
import type { createRemoteJWKSet } from "jose";
import { sendHttpsRequest } from "../../webhook/https-request.ts";
import { AuthenticationError } from "../authenticator.ts";
import type { JwtIssuer } from "./authentication-configuration.ts";

const WELL_KNOWN = "/.well-known/openid-configuration";
/** Pause before an unreachable issuer is contacted again. */
const RETRY_MS = 10_000;
/**
 * The minimum interval between reloads that unknown keys trigger. The limit is needed because
 * anybody can send tokens.
 */
const COOLDOWN_MS = 1_000;

type Keys = ReturnType<typeof createRemoteJWKSet>;

export class Issuer {
  readonly #issuer: JwtIssuer;
  readonly #clock: Clock;
  #keys: Promise<Keys> | undefined;
  /** Time of the next attempt to reach the issuer. */
  #retryAtMs = Infinity;

  constructor(issuer: JwtIssuer, { clock }: { readonly clock: Clock }) {
    this.#issuer = issuer;
    this.#clock = clock;
  }

  /** The claims of a token, after its signature was verified. Rejects with `AuthenticationError`. */
  async verifyToken(
    token: string,
    algorithms: readonly string[],
  ): Promise<Record<string, unknown>> {
    const { compactVerify, errors } = await import("jose"); // Loaded with the first token.
    const keys = await this.#openKeys();
    const verify = () => compactVerify(token, keys, { algorithms: [...algorithms] });
    try {
      const { payload } = await verify().catch(async (error: unknown) => {
        // An issuer may give a new key the id of a former key.
        const isKeyWrong = error instanceof errors.JWSSignatureVerificationFailed;
        if (!isKeyWrong || keys.coolingDown) throw error;
        await keys.reload();
        return verify();
      });
      const text = Buffer.from(payload).toString("utf8");
      return JSON.parse(limitJsonDepth(text)) as Record<string, unknown>; // Always an object.
    } catch (error) {
      if (error instanceof errors.JOSEError || error instanceof SyntaxError)
        throw new AuthenticationError(`oidc: verify token: ${error.message}`);
      throw new AuthenticationError(`oidc: verify token: fetching keys ${String(error)}`);
    }
  }

  #openKeys(): Promise<Keys> {
    if (this.#keys && this.#clock.monotonicMs() < this.#retryAtMs) return this.#keys;
    this.#retryAtMs = Infinity;
    const keys = this.#readKeys();
    this.#keys = keys;
    keys.catch(() => {
      this.#retryAtMs = this.#clock.monotonicMs() + RETRY_MS;
    });
    return keys;
  }

  async #readKeys(): Promise<Keys> {
    const { createRemoteJWKSet, customFetch } = await import("jose");
    const { url, discoveryURL, certificateAuthority: ca } = this.#issuer;
    const place = discoveryURL || url.replace(/\/$/, "") + WELL_KNOWN;
    const notInitialized = (why: string): AuthenticationError =>
      new AuthenticationError(`oidc: authenticator for issuer "${url}" is not initialized: ${why}`);
    let configuration: { readonly issuer?: unknown; readonly jwks_uri?: unknown };
    try {
      const { code, body } = await sendHttpsRequest(place, { ca });
      if (code !== 200) throw new Error(`${place} was answered with ${code}`);
      configuration = JSON.parse(limitJsonDepth(body.toString("utf8"))) as typeof configuration; // The fields are checked below.
    } catch (error) {
      throw notInitialized(String(error));
    }
    if (configuration.issuer !== url) {
      const names = `expected "${url}" got "${String(configuration.issuer)}"`;
      throw notInitialized(`issuer did not match the issuer returned by provider, ${names}`);
    }
    const { jwks_uri: keysUrl } = configuration;
    if (typeof keysUrl !== "string" || !URL.canParse(keysUrl))
      throw notInitialized("it has no jwks_uri");
    return createRemoteJWKSet(new URL(keysUrl), {
      cacheMaxAge: Infinity,
      cooldownDuration: COOLDOWN_MS,
      [customFetch]: async (asked: string) => {
        const { code, body } = await sendHttpsRequest(asked, { ca });
        return new Response(body, { status: code });
      },
    });
  }
}
