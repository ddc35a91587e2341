/**
 * The auth checks that a member makes before it answers: whether authentication is enabled, who the
 * caller is, and what the caller may do.
 */
import type { AuthStore } from "../auth/auth-store.js";
import type { Authorization } from "../auth/authorization.js";
import type { Authenticator } from "./authenticator.js";

export interface Access {
  readonly auth: AuthStore;
  readonly authenticator: Authenticator;
  readonly authorization: Authorization;
}
