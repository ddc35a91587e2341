/** Authentication options, with the meaning of kube-apiserver's flags. Certificates and keys are PEM texts. */
import type { KeyPair } from "@sagong/client/pki";
import type { JwtOptions } from "./oidc/jwt-authenticator.ts";
import type { RequestHeaderNames } from "./request-headers.ts";
import type { WebhookTokensOptions } from "./webhook-tokens.ts";

export interface AuthenticationOptions {
  /** Audiences that tokens for the API must have. Default: the issuers of service account tokens. */
  readonly apiAudiences?: readonly string[] | undefined;
  /** Whether requests without credentials are treated as an anonymous user. Default: true. */
  readonly anonymous?: boolean | undefined;
  /** The paths for anonymous requests, if neither `anonymous` nor a file decides. Default: all. */
  readonly anonymousPaths?: readonly string[] | undefined;
  /** Whether to accept bootstrap tokens, which machines use to join. Default: true. */
  readonly bootstrapTokens?: boolean | undefined;
  /** CA whose client certificates are accepted, in addition to the cluster's own. */
  readonly clientCa?: string | undefined;
  readonly requestHeader?: RequestHeaderSettings | undefined;
  /**
   * The client certificate for aggregated API servers. A CA in `requestHeader` must have issued it.
   * By default, one is created automatically.
   */
  readonly proxyClient?: KeyPair | undefined;
  readonly serviceAccounts?: ServiceAccountOptions | undefined;
  /** Identity providers whose ID tokens are accepted, and their claim mappings. */
  readonly jwt?: readonly JwtOptions[] | undefined;
  /** Path of an AuthenticationConfiguration with more identity providers and settings for anonymous requests. */
  readonly configurationFile?: string | undefined;
  readonly webhook?: Omit<WebhookTokensOptions, "apiAudiences"> | undefined;
  /** Path of a file with static tokens. */
  readonly tokenFile?: string | undefined;
}

export interface RequestHeaderSettings extends RequestHeaderNames {
  readonly clientCa: string;
  readonly allowedNames: readonly string[];
}

export interface ServiceAccountOptions {
  readonly issuers?: readonly string[] | undefined;
  /** Additional public keys for the verification of tokens. Each text may contain several keys. */
  readonly keys?: readonly string[] | undefined;
  /** Key for signing new tokens. Default: the cluster's own key. */
  readonly signingKey?: string | undefined;
  /** The URL where other programs find the public keys, if this server does not serve them. */
  readonly jwksUri?: string | undefined;
  readonly maxTokenSeconds?: number | undefined;
  readonly extendsTokens?: boolean | undefined;
  readonly looksUp?: boolean | undefined;
}
