/**
 * Authorizer settings, named after kube-apiserver's authorization modes. The authorizers are asked
 * in order.
 */
import type { Kubeconfig } from "@sagong/client/rest";

export const AUTHORIZATION_MODES = [
  "AlwaysAllow",
  "AlwaysDeny",
  "Webhook",
  "RBAC",
  "Node",
] as const;
export type AuthorizationMode = (typeof AUTHORIZATION_MODES)[number];

export type AuthorizerSettings =
  | { readonly type: Exclude<AuthorizationMode, "Webhook"> }
  | { readonly type: "Webhook"; readonly webhook: WebhookAuthorizerSettings };

export interface WebhookAuthorizerSettings {
  /** `server` contains the complete URL of the webhook. */
  readonly server: Kubeconfig;
  /** API version of the SubjectAccessReview. */
  readonly version: "v1" | "v1beta1";
  readonly timeoutMs: number;
  /** Lifetime of cached answers. 0: no caching. */
  readonly allowedMs: number;
  readonly refusedMs: number;
  /** Result if the webhook is unreachable: `NoOpinion` leaves the decision to the other authorizers. */
  readonly failurePolicy: "Deny" | "NoOpinion";
  /**
   * Expressions over the review's spec, which is in the variable `request`. The webhook is asked
   * only if all expressions are true.
   */
  readonly matchConditions: readonly string[];
}

export const DEFAULT_AUTHORIZERS: readonly AuthorizerSettings[] = [
  { type: "Node" },
  { type: "RBAC" },
];

/** kube-apiserver's defaults for a webhook that is configured by flags. */
export const WEBHOOK_DEFAULTS = {
  version: "v1beta1",
  timeoutMs: 30_000,
  allowedMs: 300_000,
  refusedMs: 30_000,
  failurePolicy: "NoOpinion",
  matchConditions: [],
} as const;

/** Invalid settings, described in one sentence. */
export class AuthorizationSettingsError extends Error {
  override readonly name: string = "AuthorizationSettingsError";
}
