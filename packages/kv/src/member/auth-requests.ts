/**
 * Users and roles as in etcd's Auth service. Changes go through the log, with password hashes
 * instead of passwords. Reads are linearizable.
 */
import type { EmptyResponse } from "../apply/request-types.ts";
import type { AuthChange } from "../auth/auth-store.ts";
import type { Access } from "../authentication/access.ts";
import type { Caller } from "../authentication/authenticator.ts";
import type { Passwords } from "../authentication/passwords.ts";
import type { TokenProvider } from "../authentication/token-provider.ts";
import type { LinearizableReads } from "../consensus/linearizable-reads.ts";
import type { RequestProposer } from "../consensus/request-proposer.ts";
import { StoreError } from "../errors/store-error.ts";
import type {
  AuthenticateRequest,
  AuthenticateResponse,
  AuthRoleGetResponse,
  AuthRoleListResponse,
  AuthStatusResponse,
  AuthUserGetResponse,
  AuthUserListResponse,
  ResponseHeader,
} from "../gen/rpc.ts";

interface AuthRequestsDependencies extends Access {
  readonly tokens: TokenProvider;
  readonly passwords: Passwords;
  readonly reads: Pick<LinearizableReads, "wait">;
  readonly header: () => ResponseHeader;
  readonly log: RequestProposer;
}

export class AuthRequests {
  readonly #parts: AuthRequestsDependencies;

  constructor(parts: AuthRequestsDependencies) {
    this.#parts = parts;
  }

  async change(change: AuthChange, caller: Caller): Promise<EmptyResponse> {
    const { authenticator, authorization, reads, log } = this.#parts;
    const requester = authenticator.requesterIfEnabled(caller);
    if (requester && hasPassword(change)) {
      // Hashing a password is expensive, so only root may trigger it.
      await reads.wait();
      authorization.checkRoot(requester);
    }
    return await log.propose("auth", { request: await this.#hashPasswords(change) }, requester);
  }

  async authenticate({ name, password }: AuthenticateRequest): Promise<AuthenticateResponse> {
    const { auth, passwords, reads, tokens, header } = this.#parts;
    await reads.wait();
    for (;;) {
      if (!auth.isEnabled) throw new StoreError("authNotEnabled");
      const { revision } = auth;
      const user = auth.user(name);
      const hash = new TextDecoder().decode(user?.password);
      // A hash is compared even if the user does not exist, so that the response time does not
      // reveal which users exist.
      const isRight = await passwords.matches(password, hash || NOBODYS_HASH);
      if (!isRight || !hash || user?.options?.noPassword) throw new StoreError("authFailed");
      try {
        const token = await tokens.issue(name, revision);
        if (auth.revision === revision) return { header: header(), token };
      } catch (error) {
        if (!(error instanceof StoreError) || error.code !== "oldAuthRevision") throw error;
      }
      // Users have changed in the meantime, possibly including this password.
    }
  }

  async status(): Promise<AuthStatusResponse> {
    const { auth, reads, header } = this.#parts;
    await reads.wait();
    return { header: header(), enabled: auth.isEnabled, authRevision: auth.revision };
  }

  async user(name: string, caller: Caller): Promise<AuthUserGetResponse> {
    const { auth, authenticator, authorization, reads, header } = this.#parts;
    await reads.wait();
    if (auth.isEnabled) {
      authorization.checkUserVisible(authenticator.requesterOf(caller), name);
    }
    const user = auth.user(name);
    if (!user) throw new StoreError("userNotFound");
    return { header: header(), roles: user.roles };
  }

  async users(): Promise<AuthUserListResponse> {
    await this.#parts.reads.wait();
    return { header: this.#parts.header(), users: this.#parts.auth.userNames() };
  }

  async role(name: string, caller: Caller): Promise<AuthRoleGetResponse> {
    const { auth, authenticator, authorization, reads, header } = this.#parts;
    await reads.wait();
    if (auth.isEnabled) {
      authorization.checkRoleVisible(authenticator.requesterOf(caller), name);
    }
    const perm = auth.permissionsOf(name);
    if (!perm) throw new StoreError("roleNotFound");
    return { header: header(), perm };
  }

  async roles(): Promise<AuthRoleListResponse> {
    await this.#parts.reads.wait();
    return { header: this.#parts.header(), roles: this.#parts.auth.roleNames() };
  }

  /** Replaces the passwords in the request by their hashes. */
  async #hashPasswords(change: AuthChange): Promise<AuthChange> {
    const { passwords } = this.#parts;
    switch (change.kind) {
      case "userAdd": {
        const { value } = change;
        const noPassword = value.options?.noPassword ?? false;
        const hashedPassword = noPassword ? "" : await passwords.hash(value.password);
        return { kind: "userAdd", value: { ...value, password: "", hashedPassword } };
      }
      case "userChangePassword": {
        const { value } = change;
        const hashedPassword = await passwords.hash(value.password);
        return { kind: "userChangePassword", value: { ...value, password: "", hashedPassword } };
      }
      default:
        return change;
    }
  }
}

function hasPassword({ kind }: AuthChange): boolean {
  return kind === "userAdd" || kind === "userChangePassword";
}

/** A hash that matches no password. */
const NOBODYS_HASH = "$2b$10$/EKJOa0fGA6QTq3ImwYRS.0M1mv47UyITsFKMIyNDO/OBTJ4OYZxK";
