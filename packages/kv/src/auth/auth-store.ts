/**
 * Users, roles and whether authentication is enabled. They change only by log entries, so they are
 * the same on every member. Errors have the same texts and conditions as in etcd. `Authorization`
 * decides who may change users and roles. The edge has already hashed the passwords.
 *
 * A1 a refused change has no effect. Every other change makes a new auth revision, unless it
 *    changes nothing or enables authentication (as in etcd).
 * A2 while authentication is enabled, there is a user `root` with the role `root`.
 */
import { decodeUtf8, encodeUtf8, equalBytes, unreachable } from "@sagong/base";
import { StoreError } from "../errors/store-error.ts";
import { type Permission, PermissionType, Role, User } from "../gen/auth.ts";
import type {
  AuthRoleGrantPermissionRequest,
  AuthRoleRevokePermissionRequest,
  AuthUserAddRequest,
  AuthUserChangePasswordRequest,
} from "../gen/rpc.ts";
import type { AuthRequest, CopiedUsers } from "../gen/store.ts";
import type { Backend } from "../mvcc/backend.ts";
import { toBinaryString } from "../mvcc/binary-string.ts";
import { AuthRecords } from "./auth-records.ts";
import { KeyRights } from "./key-rights.ts";
import { SimpleTokens } from "./simple-tokens.ts";

/**
 * The name of both the root user and the root role. Authentication requires this user, and the role
 * allows everything.
 */
export const ROOT = "root";
const ALL_KEYS: Permission = {
  permType: PermissionType.READWRITE,
  key: new Uint8Array(0),
  rangeEnd: new Uint8Array(1),
};
/** The auth revision of a new store, as in etcd. */
const FIRST_REVISION = 1;

export type AuthChange = Exclude<NonNullable<AuthRequest["request"]>, { readonly kind: "login" }>;

export class AuthStore {
  /** Read before every request. It is a field so that the check is cheap while authentication is disabled. */
  isEnabled = false;
  /** Whether members may have different hashes of one password, after a takeover from etcd. */
  hashesMayDiffer = false;
  readonly #backend: Pick<Backend, "put" | "delete">;
  readonly #records: AuthRecords;
  /** Tokens of the users who have logged in. */
  readonly tokens: SimpleTokens;
  #revision = FIRST_REVISION;
  #users = new Map<string, User>();
  #roles = new Map<string, Role>();
  /** Cached rights of the users who were looked up since the last change. */
  #rights = new Map<string, KeyRights>();

  constructor(backend: Pick<Backend, "put" | "delete">, tokens: SimpleTokens = new SimpleTokens()) {
    this.#backend = backend;
    this.tokens = tokens;
    this.#records = new AuthRecords(backend);
  }

  /** Counts the changes of users and roles. */
  get revision(): number {
    return this.#revision;
  }

  /** Checksum of the auth records. It is part of the applied mark. */
  get check(): number {
    return this.#records.check;
  }

  user(name: string): User | undefined {
    return this.#users.get(name);
  }

  /** Returns the users with their password hashes. Used for backups. */
  users(): User[] {
    return [...this.#users.values()];
  }

  roles(): Role[] {
    return [...this.#roles.values()];
  }

  /** Sorted by bytes, as in etcd. */
  userNames(): string[] {
    return sortNames(this.#users.keys());
  }

  roleNames(): string[] {
    return sortNames(this.#roles.keys());
  }

  /** Returns undefined if the role does not exist. */
  permissionsOf(role: string): readonly Permission[] | undefined {
    const found = this.#roles.get(role);
    if (found && role === ROOT) return [ALL_KEYS];
    return found?.keyPermission;
  }

  isRoot(user: string): boolean {
    return this.#users.get(user)?.roles.includes(ROOT) ?? false;
  }

  /** Returns undefined if the user does not exist. */
  rightsOf(name: string): KeyRights | undefined {
    const known = this.#rights.get(name);
    if (known) return known;
    const user = this.#users.get(name);
    if (!user) return undefined;
    const rights = new KeyRights(
      user.roles.flatMap((role) => this.#roles.get(role)?.keyPermission ?? []),
    );
    this.#rights.set(name, rights);
    return rights;
  }

  /** Throws `StoreError`. The caller commits the backend's batch. */
  apply(change: AuthChange): void {
    const isNew = this.#change(change);
    if (!isNew) return;
    this.#rights.clear();
    // etcd increments the revision when authentication is disabled, but not when it is enabled.
    if (change.kind !== "enable") this.#revision++;
    this.#putState();
  }

  /**
   * Replaces all users and roles by those of a followed etcd. Users stay logged in if their
   * password is the same. The caller commits the backend's batch.
   */
  replace({ users, roles, state }: CopiedUsers): void {
    const passwords = new Map(users.map(({ name, password }) => [decodeUtf8(name), password]));
    for (const [name, { password }] of this.#users) {
      const next = passwords.get(name);
      if (!next || !equalBytes(next, password)) this.tokens.revokeTokensOf(name);
      this.#records.deleteUser(name);
    }
    for (const name of this.#roles.keys()) this.#records.deleteRole(name);
    this.#users = new Map();
    this.#roles = new Map();
    this.#rights = new Map();
    // The records are copied, because views would keep the whole log entry in memory.
    for (const user of users) this.#putUser(User.decode(User.encode(user)));
    for (const role of roles) this.#putRole(Role.decode(Role.encode(role)));
    this.isEnabled = state?.enabled ?? false;
    this.#revision = state?.revision ?? FIRST_REVISION;
    if (!this.isEnabled) this.tokens.clear();
    this.#putState();
  }

  /** Loads the records from the database before anything is applied. Skips pairs that are not auth records. */
  load(pairs: Iterable<readonly [key: Uint8Array, value: Uint8Array]>): void {
    for (const { kind, value } of this.#records.load(pairs)) {
      if (kind === "user") this.#users.set(decodeUtf8(value.name), value);
      else if (kind === "role") this.#roles.set(decodeUtf8(value.name), value);
      else {
        this.isEnabled = value.enabled;
        this.#revision = value.revision;
        this.hashesMayDiffer = value.hashesMayDiffer;
      }
    }
  }

  /** Returns a store without users, to load a snapshot into. */
  createEmpty(): AuthStore {
    return new AuthStore(this.#backend);
  }

  /**
   * Takes over the loaded content of `other`. All users must log in again, because their passwords
   * may have changed.
   */
  adopt(other: AuthStore): void {
    this.tokens.clear();
    this.isEnabled = other.isEnabled;
    this.#revision = other.#revision;
    this.hashesMayDiffer = other.hashesMayDiffer;
    this.#users = other.#users;
    this.#roles = other.#roles;
    this.#rights = other.#rights;
    this.#records.adopt(other.#records);
  }

  #putState(): void {
    const { isEnabled: enabled, revision, hashesMayDiffer } = this;
    this.#records.putState({ enabled, revision, hashesMayDiffer });
  }

  /** Returns false if there is nothing to change. */
  #change(change: AuthChange): boolean {
    switch (change.kind) {
      case "enable":
        return this.#enable();
      case "disable":
        if (!this.isEnabled) return false;
        this.isEnabled = false;
        this.tokens.clear();
        return true;
      case "userAdd":
        return this.#addUser(change.value);
      case "userDelete":
        return this.#deleteUser(change.value.name);
      case "userChangePassword":
        return this.#changePassword(change.value);
      case "userGrantRole":
        return this.#grantRole(change.value.user, change.value.role);
      case "userRevokeRole":
        return this.#revokeRole(change.value.name, change.value.role);
      case "roleAdd":
        return this.#addRole(change.value.name);
      case "roleDelete":
        return this.#deleteRole(change.value.role);
      case "roleGrantPermission":
        return this.#grantPermission(change.value);
      case "roleRevokePermission":
        return this.#revokePermission(change.value);
      default:
        return unreachable(change, "change of users and roles");
    }
  }

  #enable(): boolean {
    if (this.isEnabled) return false;
    if (!this.#users.has(ROOT)) throw new StoreError("rootUserNotFound");
    if (!this.isRoot(ROOT)) throw new StoreError("rootRoleNotGranted");
    this.isEnabled = true;
    return true;
  }

  #addUser({ name, options, hashedPassword }: AuthUserAddRequest): boolean {
    if (name === "") throw new StoreError("userEmpty");
    if (this.#users.has(name)) throw new StoreError("userExists");
    const noPassword = options?.noPassword ?? false;
    this.#putUser({
      name: encodeUtf8(name),
      password: noPassword ? new Uint8Array(0) : encodeUtf8(hashedPassword),
      roles: [],
      options: { noPassword },
    });
    return true;
  }

  #deleteUser(name: string): boolean {
    if (this.isEnabled && name === ROOT) throw new StoreError("invalidAuthManagement");
    this.#existingUser(name);
    this.#users.delete(name);
    this.#records.deleteUser(name);
    this.tokens.revokeTokensOf(name);
    return true;
  }

  #changePassword({ name, hashedPassword }: AuthUserChangePasswordRequest): boolean {
    const user = this.#existingUser(name);
    const password = user.options?.noPassword ? user.password : encodeUtf8(hashedPassword);
    this.#putUser({ ...user, password });
    this.tokens.revokeTokensOf(name);
    return true;
  }

  #grantRole(name: string, role: string): boolean {
    const user = this.#existingUser(name);
    // The role `root` exists even if nobody has added it.
    if (role !== ROOT) this.#existingRole(role);
    if (user.roles.includes(role)) return false;
    this.#putUser({ ...user, roles: sortNames([...user.roles, role]) });
    return true;
  }

  #revokeRole(name: string, role: string): boolean {
    if (this.isEnabled && name === ROOT && role === ROOT) {
      throw new StoreError("invalidAuthManagement");
    }
    const user = this.#existingUser(name);
    if (!user.roles.includes(role)) throw new StoreError("roleNotGranted");
    this.#putUser({ ...user, roles: user.roles.filter((other) => other !== role) });
    return true;
  }

  #addRole(name: string): boolean {
    if (name === "") throw new StoreError("roleEmpty");
    if (this.#roles.has(name)) throw new StoreError("roleExists");
    this.#putRole({ name: encodeUtf8(name), keyPermission: [] });
    return true;
  }

  #deleteRole(name: string): boolean {
    if (this.isEnabled && name === ROOT) throw new StoreError("invalidAuthManagement");
    this.#existingRole(name);
    this.#roles.delete(name);
    this.#records.deleteRole(name);
    for (const user of this.#users.values()) {
      if (!user.roles.includes(name)) continue;
      this.#putUser({ ...user, roles: user.roles.filter((other) => other !== name) });
    }
    return true;
  }

  #grantPermission({ name, perm }: AuthRoleGrantPermissionRequest): boolean {
    if (!perm) throw new StoreError("permissionNotGiven");
    if (!isNonEmptyRange(perm)) throw new StoreError("invalidAuthManagement");
    const role = this.#existingRole(name);
    const others = role.keyPermission.filter((other) => !isSameRange(other, perm));
    const keyPermission = [...others, copyOf(perm)].toSorted((a, b) =>
      toBinaryString(a.key) < toBinaryString(b.key) ? -1 : 1,
    );
    this.#putRole({ ...role, keyPermission });
    return true;
  }

  #revokePermission({ role: name, ...range }: AuthRoleRevokePermissionRequest): boolean {
    const role = this.#existingRole(name);
    const keyPermission = role.keyPermission.filter((other) => !isSameRange(other, range));
    if (keyPermission.length === role.keyPermission.length) {
      throw new StoreError("permissionNotGranted");
    }
    this.#putRole({ ...role, keyPermission });
    return true;
  }

  #existingUser(name: string): User {
    const user = this.#users.get(name);
    if (!user) throw new StoreError("userNotFound");
    return user;
  }

  #existingRole(name: string): Role {
    const role = this.#roles.get(name);
    if (!role) throw new StoreError("roleNotFound");
    return role;
  }

  #putUser(user: User): void {
    this.#users.set(decodeUtf8(user.name), user);
    this.#records.putUser(user);
  }

  #putRole(role: Role): void {
    this.#roles.set(decodeUtf8(role.name), role);
    this.#records.putRole(role);
  }
}

type PermissionRange = Pick<Permission, "key" | "rangeEnd">;

/**
 * Copies the permission. Decoded keys are views, which would keep the whole log entry in memory.
 */
function copyOf({ permType, key, rangeEnd }: Permission): Permission {
  return { permType, key: Uint8Array.from(key), rangeEnd: Uint8Array.from(rangeEnd) };
}

function isSameRange(a: PermissionRange, b: PermissionRange): boolean {
  return equalBytes(a.key, b.key) && equalBytes(a.rangeEnd, b.rangeEnd);
}

/** Whether the range can contain any key. */
function isNonEmptyRange({ key, rangeEnd }: PermissionRange): boolean {
  if (key.length === 0) return false;
  const end = toBinaryString(rangeEnd);
  return end === "" || end === "\0" || end > toBinaryString(key);
}

function sortNames(names: Iterable<string>): string[] {
  return [...names].toSorted((a, b) =>
    toBinaryString(encodeUtf8(a)) < toBinaryString(encodeUtf8(b)) ? -1 : 1,
  );
}
