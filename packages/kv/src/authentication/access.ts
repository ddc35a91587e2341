/**
 * The auth checks that a member makes before it answers: whether authentication is enabled, who the
 * caller is, and what the caller may do.
 */
import type { AuthStore } from "../auth/auth-store.ts";
import type { Authorization } from "../auth/authorization.ts";
import type { Authenticator } from "./authenticator.ts";

export interface Access {
  readonly auth: AuthStore;
  readonly authenticator: Authenticator;
  readonly authorization: Authorization;
}
