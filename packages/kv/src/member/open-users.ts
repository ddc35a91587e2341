/** Connects the components for users and roles: login tokens, the identity of callers, and etcd's Auth service. */
import type { Clock } from "@sagong/base";
import type { AuthStore } from "../auth/auth-store.ts";
import { Authorization } from "../auth/authorization.ts";
import type { Access } from "../authentication/access.ts";
import { Authenticator } from "../authentication/authenticator.ts";
import type { JwtKeys } from "../authentication/jwt-keys.ts";
import { JwtTokenProvider } from "../authentication/jwt-token-provider.ts";
import { Passwords } from "../authentication/passwords.ts";
import { SimpleTokenProvider } from "../authentication/simple-token-provider.ts";
import type { TokenProvider } from "../authentication/token-provider.ts";
import { STORE_DEFAULTS, type StoreConfig } from "../config/store-config.ts";
import type { AppliedWaiters } from "../consensus/applied-waiters.ts";
import type { LinearizableReads } from "../consensus/linearizable-reads.ts";
import type { RequestProposer } from "../consensus/request-proposer.ts";
import type { ResponseHeader } from "../gen/rpc.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import { AuthRequests } from "./auth-requests.ts";

interface UsersDependencies {
  readonly config: Pick<StoreConfig, "bcryptCost" | "requireAuth">;
  readonly auth: AuthStore;
  readonly store: MvccStore;
  /** Default: simple tokens. */
  readonly jwtKeys?: JwtKeys | undefined;
  readonly clock: Clock;
  readonly applied: AppliedWaiters;
  readonly reads: LinearizableReads;
  readonly header: () => ResponseHeader;
  readonly log: RequestProposer;
}

export function openUsers(around: UsersDependencies): {
  readonly access: Access;
  readonly users: AuthRequests;
} {
  const { auth, store, jwtKeys, config, log } = around;
  const tokens: TokenProvider = jwtKeys
    ? new JwtTokenProvider(jwtKeys, around)
    : new SimpleTokenProvider({
        ...around,
        logIn: async ({ user, secret }, authRevision) => {
          const login = { kind: "login", value: { user, secret } } as const;
          const requester = { user, authRevision, isMember: false };
          const answer = await log.propose("auth", { request: login }, requester);
          if ("token" in answer) return answer.token;
          throw new Error("A login was answered without a token");
        },
      });
  const access: Access = {
    auth,
    authenticator: new Authenticator(auth, tokens, config.requireAuth),
    authorization: new Authorization(auth, store),
  };
  const passwords = new Passwords(config.bcryptCost ?? STORE_DEFAULTS.bcryptCost);
  return { access, users: new AuthRequests({ ...around, ...access, tokens, passwords }) };
}
