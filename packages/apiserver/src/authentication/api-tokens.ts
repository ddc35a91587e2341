/**
 * Authenticates tokens that have no audience. Such tokens are valid for all of the API server's own
 * audiences.
 */
import type { User } from "@sagong/api";
import type { TokenUser } from "@sagong/api/kinds";
import type { TokenAuthenticator } from "./authenticator.ts";

export interface ApiTokens {
  /** Like `TokenAuthenticator.authenticate()`. */
  authenticate(token: string): User | undefined | Promise<User | undefined>;
}

export function withAudienceCheck(
  tokens: ApiTokens,
  apiAudiences: readonly string[],
): TokenAuthenticator {
  return {
    authenticate: async (token, requested): Promise<TokenUser | undefined> => {
      const audiences =
        requested.length === 0
          ? apiAudiences
          : requested.filter((one) => apiAudiences.includes(one));
      const user = audiences.length === 0 ? undefined : await tokens.authenticate(token);
      return user && { user, audiences };
    },
  };
}
