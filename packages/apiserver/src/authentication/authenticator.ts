/**
 * Determines the user of a request. Authenticators form a chain, and the first one that recognizes
 * the user decides:
 *
 *   headers of a front proxy ▶ client certificate ▶ bearer token ▶ no credentials: anonymous
 *                                                    └▶ token file, service accounts, bootstrap tokens,
 *                                                       OIDC, webhook
 *
 * `open-authentication.ts` creates the chain from the server's options. Each authenticator has its own
 * file. Impersonation (`impersonation.ts`) comes afterwards, and authorization is separate.
 */
import { ApiError, type User } from "@sagong/api";
import type { TokenUser } from "@sagong/api/kinds";
import type { HttpRequest } from "@sagong/rpc";

/** The parts of a request that authenticators need. */
export type SentRequest = Pick<
  HttpRequest,
  "fieldsOf" | "headers" | "peerIdentity" | "shownCertificate" | "takeConnection" | "url"
>;

export interface Authenticator {
  /**
   * Returns undefined if the request has no credentials of this type. Returns a promise only if an
   * external request is necessary. Throws or rejects with `AuthenticationError` if the credentials
   * are invalid.
   */
  authenticate(request: SentRequest): User | undefined | Promise<User | undefined>;
}

/** Determines the user of a token. */
export interface TokenAuthenticator {
  /**
   * Returns undefined if the token has another type or other audiences. An empty `audiences` list
   * means the API server's own audiences. Rejects with `AuthenticationError` if the token is
   * invalid.
   */
  authenticate(token: string, audiences: readonly string[]): Promise<TokenUser | undefined>;
}

/**
 * Explains why credentials are invalid. The reason goes to the log, and clients get only
 * `Unauthorized`.
 */
export class AuthenticationError extends Error {
  override readonly name: string = "AuthenticationError";
}

export interface AuthenticatorChainOptions {
  readonly links: readonly Authenticator[];
  /** Handles requests without credentials. If undefined, such requests are refused. */
  readonly anonymous?: Authenticator | undefined;
  /** Called with the reason when a request is refused. */
  readonly onRefused?: (why: string) => void;
}

export class AuthenticatorChain {
  readonly #options: AuthenticatorChainOptions;

  constructor(options: AuthenticatorChainOptions) {
    this.#options = options;
  }

  /**
   * Rejects with `ApiError` Unauthorized. Invalid credentials do not matter if a later
   * authenticator recognizes the user.
   */
  async authenticate(request: SentRequest): Promise<User> {
    const { links, anonymous, onRefused } = this.#options;
    const mistakes: string[] = [];
    for (const link of links) {
      try {
        const answer = link.authenticate(request);
        const user = answer && "then" in answer ? await answer : answer;
        if (user) return user;
      } catch (error) {
        if (!(error instanceof AuthenticationError)) throw error;
        mistakes.push(error.message);
      }
    }
    // Requests with invalid credentials are refused, not treated as anonymous.
    const stranger = mistakes.length === 0 ? await anonymous?.authenticate(request) : undefined;
    if (stranger) return stranger;
    onRefused?.(mistakes.join("; ") || "the request has no credentials");
    throw new ApiError("Unauthorized", "Unauthorized");
  }
}

/** Combines token authenticators. The first one that recognizes the token decides. */
export class TokenAuthenticators implements TokenAuthenticator {
  readonly #authenticators: readonly TokenAuthenticator[];

  constructor(links: readonly TokenAuthenticator[]) {
    this.#authenticators = links;
  }

  /**
   * Rejects with a combined `AuthenticationError` if no authenticator recognizes the token and at
   * least one has failed.
   */
  async authenticate(token: string, audiences: readonly string[]): Promise<TokenUser | undefined> {
    const mistakes: string[] = [];
    for (const link of this.#authenticators) {
      try {
        const known = await link.authenticate(token, audiences);
        if (known) return known;
      } catch (error) {
        if (!(error instanceof AuthenticationError)) throw error;
        mistakes.push(error.message);
      }
    }
    if (mistakes.length === 0) return undefined;
    throw new AuthenticationError(mistakes.join("; "));
  }
}

const AUTHENTICATED = "system:authenticated";

/** Adds the group of all authenticated users, like kube-apiserver. */
export function addAuthenticatedGroup(user: User): User {
  const { groups } = user;
  if (groups.includes(AUTHENTICATED) || groups.includes("system:unauthenticated")) return user;
  return { ...user, groups: [...groups, AUTHENTICATED] };
}
