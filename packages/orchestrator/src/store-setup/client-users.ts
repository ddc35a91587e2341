/** The users behind the certificates of `sagong store setup`. A repeated call changes nothing. */
import { decodeUtf8, encodeUtf8, prefixEnd } from "@sagong/base";
import {
  AuthService,
  type EtcdClient,
  type EtcdErrorCode,
  isEtcdError,
  Permission,
  PermissionType,
} from "@sagong/kv/client";
import { ROOT } from "./setup-record.ts";

const { methods } = AuthService;

/**
 * Switches the store's users on, and gives the user a role of its name with the prefixes.
 * Resolves with all rights of the user, including earlier ones.
 */
export async function addClientUser(
  store: EtcdClient,
  name: string,
  prefixes: readonly string[],
): Promise<readonly string[]> {
  await addUserWithRole(store, ROOT);
  await store.call(methods.authEnable, {});
  await addUserWithRole(store, name);
  for (const key of prefixes.map((prefix) => encodeUtf8(prefix))) {
    const permType = PermissionType.READWRITE;
    const perm = Permission.create({ permType, key, rangeEnd: prefixEnd(key) });
    await store.call(methods.roleGrantPermission, { name, perm });
  }
  const { roles } = await store.call(methods.userGet, { name });
  const { perm } = await store.call(methods.roleGet, { role: name });
  return [
    ...perm.map(({ key }) => `keys ${JSON.stringify(decodeUtf8(key))}`),
    ...roles.filter((role) => role !== name).map((role) => `role ${JSON.stringify(role)}`),
  ];
}

/** Deletes the role, too, so that a later client of this name inherits nothing. */
export async function deleteClientUser(store: EtcdClient, name: string): Promise<void> {
  await allow("userNotFound", store.call(methods.userDelete, { name }));
  await allow("roleNotFound", store.call(methods.roleDelete, { role: name }));
}

async function addUserWithRole(store: EtcdClient, name: string): Promise<void> {
  await allow("userExists", store.call(methods.userAdd, { name, options: { noPassword: true } }));
  await allow("roleExists", store.call(methods.roleAdd, { name }));
  await store.call(methods.userGrantRole, { user: name, role: name });
}

async function allow(reason: EtcdErrorCode, call: Promise<unknown>): Promise<void> {
  try {
    await call;
  } catch (error) {
    if (!isEtcdError(error, reason)) throw error;
  }
}
