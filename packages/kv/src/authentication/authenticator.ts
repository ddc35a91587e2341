/**
 * Identifies the caller by the token of the call, or else by the common name of the client's
 * certificate, as in etcd. An in-process caller without a token or certificate counts as the member
 * itself.
 */
import type { ServerCall } from "@sagong/rpc";
import { type AuthStore, ROOT } from "../auth/auth-store.ts";
import { MEMBER } from "../auth/authorization.ts";
import { StoreError } from "../errors/store-error.ts";
import type { Requester } from "../gen/store.ts";
import type { TokenProvider } from "./token-provider.ts";

export class Authenticator {
  readonly #auth: Pick<AuthStore, "isEnabled" | "revision">;
  readonly #tokens: TokenProvider;
  readonly #isAuthRequired: boolean;

  constructor(
    auth: Pick<AuthStore, "isEnabled" | "revision">,
    tokens: TokenProvider,
    isAuthRequired = false,
  ) {
    this.#auth = auth;
    this.#tokens = tokens;
    this.#isAuthRequired = isAuthRequired;
  }

  /** Whether `--require-auth` refuses the caller, because no users limit its rights. */
  isLockedOut({ isInProcess, peerIdentity }: Caller): boolean {
    if (!this.#isAuthRequired || this.#auth.isEnabled) return false;
    return !isInProcess && peerIdentity?.commonName !== ROOT;
  }

  /** Does any asynchronous work that `requesterOf` needs. Returns undefined if there is none. */
  settle(caller: Caller): Promise<void> | undefined {
    const token = tokenOf(caller);
    return token === undefined ? undefined : this.#tokens.settle(token);
  }

  /** Returns the name in the caller's token or certificate, if it has one. The name grants no rights. */
  userOf(caller: Caller): string | undefined {
    const token = this.#auth.isEnabled ? tokenOf(caller) : undefined;
    if (token !== undefined) return this.#tokens.requesterOf(token)?.user;
    return caller.peerIdentity?.commonName || undefined;
  }

  /** Like `requesterOf`, but returns undefined while authentication is disabled. */
  requesterIfEnabled(caller: Caller | undefined): Requester | undefined {
    return this.#auth.isEnabled ? this.requesterOf(caller) : undefined;
  }

  /**
   * An undefined caller means the member itself. Throws `StoreError` if the token is invalid.
   * Throws "user name is empty" if the caller has no identity.
   */
  requesterOf(caller: Caller | undefined): Requester {
    if (caller === undefined) return MEMBER;
    const token = tokenOf(caller);
    if (token !== undefined) {
      const requester = this.#tokens.requesterOf(token);
      if (!requester) throw new StoreError("invalidAuthToken");
      return requester;
    }
    // A gateway's certificate and process identify the gateway, not the client behind it.
    if (caller.metadata["grpcgateway-accept"] === undefined) {
      if (caller.isInProcess) return MEMBER;
      const user = caller.peerIdentity?.commonName;
      if (user) return { user, authRevision: this.#auth.revision, isMember: false };
    }
    throw new StoreError("userEmpty");
  }
}

/**
 * Clients send the token as `token`, the JSON gateway sends it as `authorization`. Transports join
 * repeated fields with commas. As in etcd, the first one counts: python-etcd3 sends two over TLS.
 */
function tokenOf({ metadata }: Caller): string | undefined {
  const tokens = metadata["token"] ?? metadata["authorization"]?.replace(/^Bearer /i, "");
  return tokens?.includes(",") ? tokens.slice(0, tokens.indexOf(",")) : tokens;
}

/**
 * The caller and the request's encoded bytes, which save encoding it again. Undefined if the member
 * itself is the caller.
 */
export type Caller = Pick<
  ServerCall,
  "encodedRequest" | "isInProcess" | "peerIdentity" | "metadata"
> &
  Partial<Pick<ServerCall, "signal" | "isOver" | "peer" | "connection" | "whenClosed">>;
