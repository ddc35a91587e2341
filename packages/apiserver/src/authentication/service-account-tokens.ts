/**
 * Service account tokens, issued through `serviceaccounts/token`. A token is valid for its audience
 * until the token expires, or its account or bound object is gone (k8s.io/kubernetes
 * pkg/registry/core/serviceaccount, pkg/serviceaccount). Also handles tokens in secrets.
 */
import type { KeyObject } from "node:crypto";
import {
  badRequest,
  type Given,
  ifFound,
  invalid,
  type KubeObject,
  NODES,
  type ObjectKey,
  PODS,
  type Resource,
  SECRETS,
  SERVICE_ACCOUNTS,
} from "@sagong/api";
import { accountUser } from "@sagong/api/access";
import type { BoundObjectReference, TokenRequest } from "@sagong/api/gen/authentication-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { TokenUser } from "@sagong/api/kinds";
import { timeText } from "@sagong/api/meta";
import { FieldErrors } from "@sagong/api/validation";
import { BoundedMap, type Clock, type Logger } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import {
  type NamedUid,
  readToken,
  type SecretTokenClaims,
  ServiceAccountKeys,
  signToken,
  type TokenClaims,
} from "@sagong/client/pki";
import { AuthenticationError, type TokenAuthenticator } from "./authenticator.ts";
import { CREDENTIAL_ID } from "./client-certificate.ts";
import { authenticateSecretToken } from "./service-account-secret-token.ts";
import { checkBoundObjects } from "./token-subjects.ts";

/** Default of kube-apiserver's --service-account-issuer. The API's default audience is the same. */
export const API_AUDIENCE = "https://kubernetes.default.svc.cluster.local";

const DEFAULT_SECONDS = 3_600;
const MIN_SECONDS = 600;
const MAX_SECONDS = 2 ** 32;
/**
 * The token lifetime that admission requests for pods by default. Older programs may read their
 * token only once. Such a token is therefore extended to a year, but stays valid only while its pod
 * exists (KEP-1205).
 */
const EXTENDED_SECONDS = 3_607;
const EXTENSION_SECONDS = 31_536_000;

export interface TokenDependencies {
  readonly client: ObjectClient;
  /** Called when a token is issued or checked for the first time. */
  readonly openKey: () => KeyObject;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly newUid: () => string;
  readonly settings?: Partial<ServiceAccountSettings> | undefined;
}

/** Settings of kube-apiserver's --service-account-… flags. */
export interface ServiceAccountSettings {
  /** New tokens name the first issuer. Tokens of all issuers are accepted. */
  readonly issuers: readonly string[];
  /** Audiences of the API itself. Default: the issuers. */
  readonly apiAudiences: readonly string[];
  /** Public keys for the verification of tokens, in addition to the server's own. */
  readonly keys: readonly KeyObject[];
  /** Maximum lifetime of tokens. Undefined: no limit. */
  readonly maxSeconds: number | undefined;
  /** Whether the default tokens of pods are extended to a year (`EXTENSION_SECONDS`). */
  readonly extendsTokens: boolean;
  /** Whether a token from a secret is only valid as long as the secret contains it. */
  readonly looksUp: boolean;
}

/** Maps each token claim to the kind of object that it binds the token to. */
const BOUND = { pod: PODS, secret: SECRETS, node: NODES } as const;
type BoundClaim = keyof typeof BOUND;
type BoundClaims = Pick<TokenClaims["kubernetes.io"], BoundClaim>;

/** Maximum number of cached verified tokens. Each pod that uses the API has one. */
const VERIFIED_MAX = 10_000;

export class ServiceAccountTokens implements TokenAuthenticator {
  readonly keys: ServiceAccountKeys;
  readonly #dependencies: TokenDependencies;
  readonly #settings: ServiceAccountSettings;
  readonly #verified = new BoundedMap<string, SecretTokenClaims | TokenClaims>(VERIFIED_MAX);

  constructor(dependencies: TokenDependencies) {
    const { openKey, settings = {} } = dependencies;
    const issuers = settings.issuers ?? [API_AUDIENCE];
    this.#dependencies = dependencies;
    this.#settings = {
      issuers,
      apiAudiences: settings.apiAudiences ?? issuers,
      keys: settings.keys ?? [],
      maxSeconds: settings.maxSeconds,
      extendsTokens: settings.extendsTokens ?? true,
      looksUp: settings.looksUp ?? true,
    };
    this.keys = new ServiceAccountKeys({ openKey, others: this.#settings.keys });
  }

  get settings(): ServiceAccountSettings {
    return this.#settings;
  }

  /**
   * Issues a token. Resolves with the TokenRequest that contains the token, or rejects with
   * `ApiError`.
   */
  async issue(key: ObjectKey, request: Given<TokenRequest>): Promise<TokenRequest> {
    const { client, clock, newUid } = this.#dependencies;
    const { name, namespace = "" } = key;
    const account = await client.get(SERVICE_ACCOUNTS, key);
    const { issuers, apiAudiences, maxSeconds = Infinity, extendsTokens } = this.#settings;
    const { audiences: requested = [], expirationSeconds = DEFAULT_SECONDS } = request.spec ?? {};
    checkExpirationSeconds(expirationSeconds);
    const seconds = Math.min(expirationSeconds, maxSeconds);
    const audiences = requested.length > 0 ? requested : apiAudiences;
    const reference = request.spec?.boundObjectRef;
    const bound = reference ? await this.#findBoundObject(reference, key) : {};
    const nowMs = clock.wallMs();
    const now = Math.floor(nowMs / 1_000);
    const isExtended =
      extendsTokens &&
      bound.pod !== undefined &&
      expirationSeconds === EXTENDED_SECONDS &&
      audiences.every((audience) => apiAudiences.includes(audience));
    const warnafter = isExtended ? { warnafter: now + seconds } : {};
    const claims: TokenClaims = {
      aud: audiences,
      exp: now + (isExtended ? EXTENSION_SECONDS : seconds),
      iat: now,
      iss: issuers[0] ?? API_AUDIENCE,
      jti: newUid(),
      "kubernetes.io": { namespace, serviceaccount: nameAndUidOf(account), ...bound, ...warnafter },
      nbf: now,
      sub: accountUser(key).name,
    };
    return {
      ...request,
      metadata: { name, namespace, creationTimestamp: timeText(nowMs) },
      spec: { audiences, expirationSeconds: seconds, boundObjectRef: reference },
      status: {
        token: signToken(claims, this.keys.signing),
        expirationTimestamp: timeText((now + seconds) * 1_000),
      },
    };
  }

  async #findBoundObject(
    { apiVersion = "v1", kind = "", name = "", uid }: BoundObjectReference,
    { name: account, namespace }: ObjectKey,
  ): Promise<BoundClaims> {
    const claims = Object.keys(BOUND) as BoundClaim[]; // The keys of this constant.
    const claim = claims.find((one) => apiVersion === "v1" && BOUND[one].kind === kind);
    if (!claim) throw badRequest(`cannot bind token to object of type ${apiVersion}, Kind=${kind}`);
    const resource: Resource = BOUND[claim];
    const object = await this.#dependencies.client.get(resource, {
      name,
      namespace: resource.namespaced ? namespace : undefined,
    });
    const { spec } = object as Pod; // Other kinds do not use it.
    if (claim === "pod" && spec?.serviceAccountName !== account) {
      throw badRequest(
        `cannot bind token for serviceaccount "${account}" to pod running with different serviceaccount name.`,
      );
    }
    if (uid && uid !== object.metadata.uid) {
      throw badRequest(
        `the UID in the bound object reference (${uid}) does not match the UID in record. The object might have been deleted and then recreated`,
      );
    }
    const nodeName = claim === "pod" && spec?.nodeName;
    if (!nodeName) return { [claim]: nameAndUidOf(object) };
    const node = await ifFound(this.#dependencies.client.get(NODES, { name: nodeName }));
    return { pod: nameAndUidOf(object), node: node ? nameAndUidOf(node) : { name: nodeName } };
  }

  /** Rejects with `AuthenticationError` if the token was issued by this cluster but is no longer valid. */
  async authenticate(token: string, audiences: readonly string[]): Promise<TokenUser | undefined> {
    const { client, clock, logger } = this.#dependencies;
    const claims = this.#verify(token);
    if (!claims) return undefined;
    const { issuers, apiAudiences, looksUp } = this.#settings;
    const isBound = "kubernetes.io" in claims;
    const own = isBound ? claims.aud : apiAudiences;
    const requested = audiences.length === 0 ? apiAudiences : audiences;
    const known = requested.filter((audience) => own.includes(audience));
    if (known.length === 0) {
      const quoted = (texts: readonly string[]) => `[${texts.map((one) => `"${one}"`).join(" ")}]`;
      throw new AuthenticationError(
        `token audiences ${quoted(own)} is invalid for the target audiences ${quoted(requested)}`,
      );
    }
    if (!isBound) {
      const user = await authenticateSecretToken(token, claims, { client, looksUp, clock, logger });
      return { user, audiences: known };
    }
    if (!issuers.includes(claims.iss))
      throw new AuthenticationError(`token issuer "${claims.iss}" is invalid`);
    const nowMs = clock.wallMs();
    checkTimes(claims, nowMs / 1_000);
    await checkBoundObjects(claims, { client, nowMs });
    const { namespace, serviceaccount, pod, node } = claims["kubernetes.io"];
    const extra = {
      [CREDENTIAL_ID]: [`JTI=${claims.jti}`],
      ...(pod ? extraOf("pod", pod) : {}),
      ...(node ? extraOf("node", node) : {}),
    };
    const { uid, name } = serviceaccount;
    return { user: { ...accountUser({ namespace, name }), uid, extra }, audiences: known };
  }

  /**
   * Verifies the signature only once per token, because verification costs more than most requests.
   */
  #verify(token: string): SecretTokenClaims | TokenClaims | undefined {
    const known = this.#verified.get(token);
    if (known) return known;
    const claims = readToken(token, this.keys.verifying);
    if (!claims) return undefined;
    this.#verified.set(token, claims);
    return claims;
  }
}

/** Allowed clock skew between machines. */
const LEEWAY_SECONDS = 60;

function checkTimes({ exp, nbf, iat }: TokenClaims, now: number): void {
  const error =
    now > exp + LEEWAY_SECONDS
      ? "has expired"
      : now < nbf - LEEWAY_SECONDS
        ? "is not valid yet"
        : now < iat - LEEWAY_SECONDS
          ? "is issued in the future"
          : undefined;
  if (error !== undefined) throw new AuthenticationError(`service account token ${error}`);
}

function nameAndUidOf({ metadata: { name = "", uid = "" } }: KubeObject): NamedUid {
  return { name, uid };
}

function extraOf(
  what: string,
  { name, uid }: Partial<NamedUid>,
): Readonly<Record<string, string[]>> {
  const prefix = `authentication.kubernetes.io/${what}`;
  return {
    ...(name ? { [`${prefix}-name`]: [name] } : {}),
    ...(uid ? { [`${prefix}-uid`]: [uid] } : {}),
  };
}

function checkExpirationSeconds(seconds: number): void {
  const errors = new FieldErrors();
  const error = (why: string): void => errors.invalid("spec.expirationSeconds", seconds, why);
  if (seconds < MIN_SECONDS) error("may not specify a duration less than 10 minutes");
  if (seconds > MAX_SECONDS) error("may not specify a duration larger than 2^32 seconds");
  const kind = { group: "authentication.k8s.io", kind: "TokenRequest" };
  if (errors.causes.length > 0) throw invalid(kind, "", errors.causes);
}
