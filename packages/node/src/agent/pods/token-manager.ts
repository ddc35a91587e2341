/**
 * Service account tokens for this node's pods (the kubelet's token manager). Each token is bound to
 * its pod and becomes invalid when the pod is gone. Tokens are renewed long before they expire.
 * They are kept here and in their pods' volumes.
 */
import { SERVICE_ACCOUNTS } from "@sagong/api";
import type { TokenRequest } from "@sagong/api/gen/authentication-v1";
import type { Pod, ServiceAccountTokenProjection } from "@sagong/api/gen/core-v1";
import { type Clock, errorText, type Logger } from "@sagong/base";
import type { ObjectClient, RequestOptions } from "@sagong/client";

/** Share of the lifetime after which a token is renewed. */
const REFRESH_SHARE = 0.8;
const REFRESH_MAX_MS = 86_400_000;
/** The API's default lifetime of a projected token. */
const DEFAULT_SECONDS = 3_600;

interface IssuedToken {
  readonly token: string;
  readonly refreshAtMs: number;
  readonly endsAtMs: number;
}

export class TokenManager {
  readonly #dependencies: {
    readonly client: ObjectClient;
    readonly clock: Clock;
    readonly logger: Logger;
  };
  /** Keyed by pod, lifetime and audience. */
  readonly #issued = new Map<string, IssuedToken>();

  constructor(dependencies: { client: ObjectClient; clock: Clock; logger: Logger }) {
    this.#dependencies = dependencies;
  }

  /**
   * Returns a token that stays valid for some time. If renewal fails, returns the previous token
   * until it expires, and rejects with `ApiError` after that.
   */
  async tokenFor(
    pod: Pod,
    projection: ServiceAccountTokenProjection,
    options: RequestOptions,
  ): Promise<string> {
    const { clock, logger } = this.#dependencies;
    const { audience = "", expirationSeconds = DEFAULT_SECONDS } = projection;
    const key = `${pod.metadata.uid}/${expirationSeconds}/${audience}`;
    const known = this.#issued.get(key);
    if (known && clock.wallMs() < known.refreshAtMs) return known.token;
    try {
      const issued = await this.#issue(pod, { audience, expirationSeconds }, options);
      this.#dropExpired();
      this.#issued.set(key, issued);
      return issued.token;
    } catch (error) {
      if (!known || clock.wallMs() >= known.endsAtMs) throw error;
      logger.warn("service account token was not renewed: retrying", {
        key,
        error: errorText(error),
      });
      return known.token;
    }
  }

  async #issue(
    { metadata, spec }: Pod,
    asked: { readonly audience: string; readonly expirationSeconds: number },
    options: RequestOptions,
  ): Promise<IssuedToken> {
    const { client, clock } = this.#dependencies;
    const { namespace, name = "", uid } = metadata;
    const { audience, expirationSeconds } = asked;
    const request: TokenRequest = {
      apiVersion: "authentication.k8s.io/v1",
      kind: "TokenRequest",
      metadata: {},
      spec: {
        audiences: audience === "" ? [] : [audience],
        expirationSeconds,
        boundObjectRef: { apiVersion: "v1", kind: "Pod", name, uid },
      },
    };
    const nowMs = clock.wallMs();
    const account = { namespace, name: spec?.serviceAccountName ?? "default" };
    const answer = (await client.createSubresource(
      SERVICE_ACCOUNTS,
      account,
      "token",
      request,
      options,
    )) as TokenRequest; // The response type of this subresource.
    // The server may grant a shorter lifetime than requested.
    const lifeMs = (answer.spec.expirationSeconds ?? expirationSeconds) * 1_000;
    // A token ends early if the server's clock was behind.
    const serverMs = Date.parse(answer.status?.expirationTimestamp ?? "") - lifeMs;
    const startMs = serverMs < nowMs ? serverMs : nowMs;
    return {
      token: answer.status?.token ?? "",
      refreshAtMs: startMs + Math.min(lifeMs * REFRESH_SHARE, REFRESH_MAX_MS),
      endsAtMs: startMs + lifeMs,
    };
  }

  /** Removes expired tokens. Tokens of removed pods expire like all others. */
  #dropExpired(): void {
    const nowMs = this.#dependencies.clock.wallMs();
    for (const [key, { endsAtMs }] of this.#issued) if (endsAtMs <= nowMs) this.#issued.delete(key);
  }
}
