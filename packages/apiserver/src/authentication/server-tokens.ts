import type { Given, ObjectKey } from "@sagong/api";
import type { TokenRequest } from "@sagong/api/gen/authentication-v1";
import type { TokenAuthenticator } from "./authenticator.ts";

/** Issues service account tokens, and authenticates all kinds of tokens. */
export interface ServerTokens extends TokenAuthenticator {
  /** Rejects with `ApiError`. */
  issue(account: ObjectKey, request: Given<TokenRequest>): Promise<TokenRequest>;
}
