/**
 * Users, roles, and the key ranges that roles may access. Lists are not paged, because they are
 * short.
 */
import { checkString, decodeUtf8 } from "@sagong/base";
import { AuthService, Permission, PermissionType, type EtcdClient } from "../../client/index.ts";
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
    await this.#client.call(methods.authEnable, {});
  }

  async disable(): Promise<void> {
    await this.#client.call(methods.authDisable, {});
  }

  async add(name: string, password: string): Promise<void> {
    checkString("password", password);
    await this.#client.call(methods.userAdd, { name, password });
  }

  async remove(name: string): Promise<void> {
    await this.#client.call(methods.userDelete, { name });
  }

  async setPassword(name: string, password: string): Promise<void> {
    checkString("password", password);
    await this.#client.call(methods.userChangePassword, { name, password });
  }

  async list(): Promise<readonly string[]> {
    return (await this.#client.call(methods.userList, {})).users;
  }

  async rolesOf(name: string): Promise<readonly string[]> {
    return (await this.#client.call(methods.userGet, { name })).roles;
  }

  async assign(name: string, role: string): Promise<void> {
    await this.#client.call(methods.userGrantRole, { user: name, role });
  }

  async unassign(name: string, role: string): Promise<void> {
    await this.#client.call(methods.userRevokeRole, { name, role });
  }

  async addRole(role: string): Promise<void> {
    await this.#client.call(methods.roleAdd, { name: role });
  }

  async removeRole(role: string): Promise<void> {
    await this.#client.call(methods.roleDelete, { role });
  }

  async roles(): Promise<readonly string[]> {
    return (await this.#client.call(methods.roleList, {})).roles;
  }

  async grant(role: string, access: Access, range: KeyRange): Promise<void> {
    const perm = Permission.create({ permType: ACCESS[access], ...boundsOf(range) });
    await this.#client.call(methods.roleGrantPermission, { name: role, perm });
  }

  async revoke(role: string, range: KeyRange): Promise<void> {
    await this.#client.call(methods.roleRevokePermission, { role, ...boundsOf(range) });
  }

  async grantsOf(role: string): Promise<readonly Grant[]> {
    const { perm } = await this.#client.call(methods.roleGet, { role });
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
