/**
 * Tokens that an external server authenticates. The server gets a TokenReview, and its answers are
 * cached (`--authentication-token-webhook-…`; apiserver, plugin/pkg/authenticator/token/webhook).
 */
import { createHash } from "node:crypto";
import type { TokenReview } from "@sagong/api/gen/authentication-v1";
import type { TokenUser } from "@sagong/api/kinds";
import { BoundedMap, type Clock, errorText } from "@sagong/base";
import type { Kubeconfig } from "@sagong/client/rest";
import { sendReview } from "../webhook/send-review.ts";
import { AuthenticationError, type TokenAuthenticator } from "./authenticator.ts";

export interface WebhookTokensOptions {
  /** `server` contains the complete URL of the webhook. */
  readonly server: Kubeconfig;
  readonly version: "v1" | "v1beta1";
  readonly cacheTtlMs: number;
  readonly apiAudiences: readonly string[];
}

interface CachedReview {
  readonly answer: Promise<TokenUser | undefined>;
  readonly endMs: number;
}

const KEPT_MAX = 4_096;

export class WebhookTokenAuthenticator implements TokenAuthenticator {
  readonly #options: WebhookTokensOptions;
  readonly #clock: Clock;
  /** Cached answers by the hash of token and audiences. */
  readonly #cache = new BoundedMap<string, CachedReview>(KEPT_MAX);

  constructor(options: WebhookTokensOptions, { clock }: { readonly clock: Clock }) {
    this.#options = options;
    this.#clock = clock;
  }

  authenticate(token: string, requested: readonly string[]): Promise<TokenUser | undefined> {
    const audiences = requested.length > 0 ? requested : this.#options.apiAudiences;
    const key = createHash("sha256")
      .update(JSON.stringify([token, audiences]))
      .digest("base64");
    const nowMs = this.#clock.monotonicMs();
    const known = this.#cache.get(key);
    if (known && known.endMs > nowMs) return known.answer;
    const answer = this.#authenticateUncached(token, audiences);
    this.#cache.set(key, { answer, endMs: nowMs + this.#options.cacheTtlMs });
    // Errors are not cached, so the next request tries again.
    answer.catch(() => this.#cache.delete(key));
    return answer;
  }

  async #authenticateUncached(
    token: string,
    audiences: readonly string[],
  ): Promise<TokenUser | undefined> {
    const { status } = await this.#review(token, audiences);
    if (!status?.authenticated) {
      if (status?.error) throw new AuthenticationError(status.error);
      return undefined;
    }
    // If the webhook returns no audiences, it has checked the token for the API server's own
    // audiences.
    const theirs = status.audiences?.length ? status.audiences : this.#options.apiAudiences;
    const known = audiences.filter((one) => theirs.includes(one));
    const { username: name = "", uid, groups = [], extra } = status.user ?? {};
    if (known.length === 0 || name === "") return undefined;
    const user = { name, groups, ...(uid ? { uid } : {}), ...(extra ? { extra } : {}) };
    return { user, audiences: known };
  }

  async #review(token: string, audiences: readonly string[]): Promise<TokenReview> {
    const { server, version } = this.#options;
    const apiVersion = `authentication.k8s.io/${version}`;
    const review = { apiVersion, kind: "TokenReview", metadata: {}, spec: { token, audiences } };
    try {
      return await sendReview<TokenReview>(server, review, { clock: this.#clock });
    } catch (error) {
      throw new AuthenticationError(`webhook authenticator: ${errorText(error)}`);
    }
  }
}
