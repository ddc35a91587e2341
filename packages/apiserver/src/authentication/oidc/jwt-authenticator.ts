/** Authenticates users of an identity provider by their ID tokens (OpenID Connect Core 1.0, §3.1.3.7). */
import type { User } from "@sagong/api";
import { limitJsonDepth } from "@sagong/base";
import type { Clock } from "@sagong/base";
import type { ApiTokens } from "../api-tokens.ts";
import { AuthenticationError } from "../authenticator.ts";
import type { JwtAuthenticator } from "./authentication-configuration.ts";
import { Issuer } from "./issuer.ts";
import { type Claims, mapClaims } from "./map-claims.ts";

/** Allowed clock skew between the provider and this server. */
const LEEWAY_SECONDS = 300;

export interface JwtOptions {
  readonly rules: JwtAuthenticator;
  readonly algorithms: readonly string[];
}

export class JwtTokenAuthenticator implements ApiTokens {
  readonly #options: JwtOptions;
  readonly #issuer: Issuer;
  readonly #clock: Clock;

  constructor(options: JwtOptions, { clock }: { readonly clock: Clock }) {
    this.#options = options;
    this.#clock = clock;
    this.#issuer = new Issuer(options.rules.issuer, { clock });
  }

  async authenticate(token: string): Promise<User | undefined> {
    const { rules, algorithms } = this.#options;
    // Ignore tokens of other issuers.
    if (issuerOf(token) !== rules.issuer.url) return undefined;
    const claims = await this.#issuer.verifyToken(token, algorithms);
    this.#checkStandardClaims(claims);
    return mapClaims(claims, rules);
  }

  #checkStandardClaims({ iss, aud, exp, nbf }: Claims): void {
    const refuse = (why: string): never => {
      throw new AuthenticationError(`oidc: verify token: oidc: ${why}`);
    };
    const { url, audiences } = this.#options.rules.issuer;
    if (iss !== url) refuse(`id token issued by a different provider, expected "${url}"`);
    const given = [aud].flat();
    if (!audiences.some((one) => given.includes(one)))
      refuse(`expected audience in ${JSON.stringify(audiences)} got ${JSON.stringify(given)}`);
    const now = this.#clock.wallMs() / 1_000;
    if (typeof exp !== "number" || exp < now) refuse("token is expired");
    if (typeof nbf === "number" && nbf > now + LEEWAY_SECONDS)
      refuse("current time is before the nbf (not before) time");
  }
}

/** Reads the issuer from a token without verifying the token. */
function issuerOf(token: string): unknown {
  const [, claims = "", , ...rest] = token.split(".");
  if (claims === "" || rest.length > 0) return undefined;
  try {
    const { iss } = JSON.parse(
      limitJsonDepth(Buffer.from(claims, "base64url").toString("utf8")),
    ) as Claims;
    return iss;
  } catch {
    return undefined; // The token has another format.
  }
}
