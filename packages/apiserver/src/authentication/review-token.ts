import type { TokenError, TokenUser } from "@sagong/api/kinds";
import {
  addAuthenticatedGroup,
  AuthenticationError,
  type TokenAuthenticator,
} from "./authenticator.ts";
import { INVALID_TOKEN } from "./bearer-tokens.ts";

/** The result of a TokenReview, with the error texts of kube-apiserver. */
export async function reviewToken(
  tokens: TokenAuthenticator | undefined,
  token: string,
  audiences: readonly string[],
): Promise<TokenError | TokenUser> {
  try {
    const known = await tokens?.authenticate(token, audiences);
    return known ? { ...known, user: addAuthenticatedGroup(known.user) } : { error: INVALID_TOKEN };
  } catch (error) {
    if (!(error instanceof AuthenticationError)) throw error;
    return { error: `[${INVALID_TOKEN}, ${error.message}]` };
  }
}
