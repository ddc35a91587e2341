/**
 * Users, roles, and the key ranges that roles may access. Lists are not paged, because they are
 * short.
 */
import { checkString, decodeUtf8 } from "@sagong/base";
import {
  AuthDisableRequest,
  AuthEnableRequest,
  AuthRoleAddRequest,
  AuthRoleDeleteRequest,
  AuthRoleGetRequest,
  AuthRoleGrantPermissionRequest,
  AuthRoleListRequest,
  AuthRoleRevokePermissionRequest,
  AuthService,
  AuthUserAddRequest,
  AuthUserChangePasswordRequest,
  AuthUserDeleteRequest,
  AuthUserGetRequest,
  AuthUserGrantRoleRequest,
  AuthUserListRequest,
  AuthUserRevokeRoleRequest,
  Permission,
  PermissionType,
  type EtcdClient,
} from "../../client/index.ts";
import { boundsOf, type KeyRange } from "../key-range.ts";

/** Kind of access that a role has to keys. */
export type Access = "read" | "write" | "readwrite";

/** A key range that a role may access. */
export interface Grant {
  readonly access: Access;
  /** First key of the range. */
  readonly from: string;
  /**
   * End of the range, exclusive. If undefined, the range is only the key `from`. If `"\0"`, the
   * range covers `from` and all later keys.
   */
  readonly to: string | undefined;
}

/**
 * Users and roles, available as `store.admin.users`. Every client has full access until `enable()`,
 * which requires a user `root` with the role `root`. Keys are absolute, even if the client has a
 * namespace.
 */
export interface Users {
  enable(): Promise<void>;
  disable(): Promise<void>;
  add(name: string, password: string): Promise<void>;
  remove(name: string): Promise<void>;
  setPassword(name: string, password: string): Promise<void>;
  list(): Promise<readonly string[]>;
  /** Roles of a user. */
  rolesOf(name: string): Promise<readonly string[]>;
  /** Assigns a role to a user. */
  assign(name: string, role: string): Promise<void>;
  /** Removes a role from a user. */
  unassign(name: string, role: string): Promise<void>;
  addRole(role: string): Promise<void>;
  removeRole(role: string): Promise<void>;
  roles(): Promise<readonly string[]>;
  /** Gives a role access to keys: `grant("app", "readwrite", { prefix: "app/" })`. */
  grant(role: string, access: Access, range: KeyRange): Promise<void>;
  /** Removes the access to a range. The range must be exactly one that was granted. */
  revoke(role: string, range: KeyRange): Promise<void>;
  grantsOf(role: string): Promise<readonly Grant[]>;
}

const ACCESS: Readonly<Record<Access, number>> = {
  read: PermissionType.READ,
  write: PermissionType.WRITE,
  readwrite: PermissionType.READWRITE,
};
const methods = AuthService.methods;

export class StoreUsers implements Users {
  readonly #client: EtcdClient;

  constructor(client: EtcdClient) {
    this.#client = client;
  }

  async enable(): Promise<void> {
    await this.#client.call(methods.authEnable, AuthEnableRequest.create());
  }

  async disable(): Promise<void> {
    await this.#client.call(methods.authDisable, AuthDisableRequest.create());
  }

  async add(name: string, password: string): Promise<void> {
    checkString("password", password);
    await this.#client.call(methods.userAdd, AuthUserAddRequest.create({ name, password }));
  }

  async remove(name: string): Promise<void> {
    await this.#client.call(methods.userDelete, AuthUserDeleteRequest.create({ name }));
  }

  async setPassword(name: string, password: string): Promise<void> {
    checkString("password", password);
    const request = AuthUserChangePasswordRequest.create({ name, password });
    await this.#client.call(methods.userChangePassword, request);
  }

  async list(): Promise<readonly string[]> {
    return (await this.#client.call(methods.userList, AuthUserListRequest.create())).users;
  }

  async rolesOf(name: string): Promise<readonly string[]> {
    return (await this.#client.call(methods.userGet, AuthUserGetRequest.create({ name }))).roles;
  }

  async assign(name: string, role: string): Promise<void> {
    const request = AuthUserGrantRoleRequest.create({ user: name, role });
    await this.#client.call(methods.userGrantRole, request);
  }

  async unassign(name: string, role: string): Promise<void> {
    const request = AuthUserRevokeRoleRequest.create({ name, role });
    await this.#client.call(methods.userRevokeRole, request);
  }

  async addRole(role: string): Promise<void> {
    await this.#client.call(methods.roleAdd, AuthRoleAddRequest.create({ name: role }));
  }

  async removeRole(role: string): Promise<void> {
    await this.#client.call(methods.roleDelete, AuthRoleDeleteRequest.create({ role }));
  }

  async roles(): Promise<readonly string[]> {
    return (await this.#client.call(methods.roleList, AuthRoleListRequest.create())).roles;
  }

  async grant(role: string, access: Access, range: KeyRange): Promise<void> {
    const perm = Permission.create({ permType: ACCESS[access], ...boundsOf(range) });
    const request = AuthRoleGrantPermissionRequest.create({ name: role, perm });
    await this.#client.call(methods.roleGrantPermission, request);
  }

  async revoke(role: string, range: KeyRange): Promise<void> {
    const request = AuthRoleRevokePermissionRequest.create({ role, ...boundsOf(range) });
    await this.#client.call(methods.roleRevokePermission, request);
  }

  async grantsOf(role: string): Promise<readonly Grant[]> {
    const { perm } = await this.#client.call(methods.roleGet, AuthRoleGetRequest.create({ role }));
    return perm.map(({ permType, key, rangeEnd }) => ({
      access: accessOf(permType),
      from: decodeUtf8(key),
      to: rangeEnd.length === 0 ? undefined : decodeUtf8(rangeEnd),
    }));
  }
}

function accessOf(type: number): Access {
  if (type === PermissionType.READ) return "read";
  return type === PermissionType.WRITE ? "write" : "readwrite";
}
