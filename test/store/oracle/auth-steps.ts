/**
 * Steps with users, roles and permissions, including unknown names. Also generates programs that
 * run with authentication, where each step runs as one of the users. The password of root never
 * changes, because the run needs it to reset the server.
 */

import { AuthService, Permission, PermissionType, UserAddOptions } from "@sagong/kv/testing";
import * as fc from "fast-check";
import type { Arbitrary } from "fast-check";
import type { KeySet } from "./key-sets.ts";
import { arbitraryKeyRange } from "./kv-steps.ts";
import { callStep, type CallStep, PASSWORD } from "./step.ts";

const USERS = ["alice", "bob"] as const;
const ROLES = ["reader", "writer"] as const;

const auth = AuthService.methods;
const aUser = fc.constantFrom(...USERS, ...USERS, "root", "nobody", "");
const aRole = fc.constantFrom(...ROLES, ...ROLES, "root", "nothing", "");
const aNewUser: Arbitrary<CallStep> = fc
  .record({
    name: aUser,
    password: fc.constantFrom(PASSWORD, PASSWORD, ""),
    noPassword: fc.boolean(),
  })
  .map((user) => (user.name === "root" ? { ...user, password: PASSWORD, noPassword: false } : user))
  .map(({ noPassword, ...user }) =>
    callStep(auth.userAdd, { ...user, options: UserAddOptions.create({ noPassword }) }),
  );

export const aSwitchOfAuth: Arbitrary<CallStep> = fc.constantFrom(
  callStep(auth.authEnable, {}),
  callStep(auth.authDisable, {}),
);

export function arbitraryAuthStep(set: KeySet): Arbitrary<CallStep> {
  return fc.oneof(
    { weight: 2, arbitrary: aNewUser },
    aUser.map((name) => callStep(auth.userGet, { name })),
    fc.constant(callStep(auth.userList, {})),
    aUser.map((name) => callStep(auth.userDelete, { name })),
    fc
      .constantFrom(...USERS, "nobody", "")
      .map((name) => callStep(auth.userChangePassword, { name, password: PASSWORD })),
    fc.record({ user: aUser, role: aRole }).map((fields) => callStep(auth.userGrantRole, fields)),
    fc.record({ name: aUser, role: aRole }).map((fields) => callStep(auth.userRevokeRole, fields)),
    { weight: 2, arbitrary: aRole.map((name) => callStep(auth.roleAdd, { name })) },
    aRole.map((role) => callStep(auth.roleGet, { role })),
    fc.constant(callStep(auth.roleList, {})),
    aRole.map((role) => callStep(auth.roleDelete, { role })),
    fc
      .record({ name: aRole, perm: arbitraryPermission(set) })
      .map((fields) => callStep(auth.roleGrantPermission, fields)),
    fc
      .tuple(aRole, arbitraryKeyRange(set))
      .map(([role, range]) => callStep(auth.roleRevokePermission, { role, ...range })),
    fc
      .record({ name: aUser, password: fc.constantFrom(PASSWORD, "wrong", "") })
      .map((fields) => callStep(auth.authenticate, fields)),
  );
}

const IN_FORCE: readonly CallStep[] = [
  callStep(auth.userAdd, { name: "root", password: PASSWORD }),
  callStep(auth.roleAdd, { name: "root" }),
  callStep(auth.userGrantRole, { user: "root", role: "root" }),
  ...USERS.map((name) => callStep(auth.userAdd, { name, password: PASSWORD })),
  ...ROLES.map((name) => callStep(auth.roleAdd, { name })),
  ...USERS.map((user, i) => callStep(auth.userGrantRole, { user, role: ROLES[i] ?? "" })),
];

/** Steps that add users, grant permissions and enable authentication. */
export function arbitraryAuthSetup(set: KeySet): Arbitrary<readonly CallStep[]> {
  const aGrant = fc
    .record({ name: fc.constantFrom(...ROLES), perm: arbitraryPermission(set) })
    .map((fields) => callStep(auth.roleGrantPermission, fields));
  return fc
    .array(aGrant, { minLength: 1, maxLength: 6 })
    .map((grants) => [...IN_FORCE, ...grants, callStep(auth.authEnable, {})]);
}

/** The user of each step. Undefined for a step without a login. */
export function arbitraryCallers(count: number): Arbitrary<readonly (string | undefined)[]> {
  const aCaller = fc.constantFrom(...USERS, ...USERS, "root", "root", undefined);
  return fc.array(aCaller, { minLength: count, maxLength: count });
}

function arbitraryPermission(set: KeySet): Arbitrary<Permission> {
  return fc
    .tuple(arbitraryKeyRange(set), fc.constantFrom(...Object.values(PermissionType)))
    .map(([range, permType]) => Permission.create({ ...range, permType }));
}
