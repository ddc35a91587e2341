import { compareText } from "@sagong/base";
import { ROOT } from "../auth/auth-store.ts";
import { Permission } from "../gen/auth.ts";

/** Users and roles without passwords. */
export interface UserDescription {
  readonly isEnabled: boolean;
  readonly users: readonly { readonly name: string; readonly roles: readonly string[] }[];
  readonly roles: readonly { readonly name: string; readonly permissions: readonly Permission[] }[];
}

/** Returns the same text for the same users and roles, in whatever order they are listed. */
export function describeUsers({ isEnabled, users, roles }: UserDescription): string {
  const lines = [
    ...users.map((user) => ["user", user.name, ...user.roles.toSorted(compareText)]),
    ...roles.map(({ name, permissions }) => {
      // The role `root` allows everything. Releases of etcd differ in what they list for it.
      const listed = name === ROOT ? [] : permissions.map((one) => Permission.encode(one).toHex());
      return ["role", name, ...listed.toSorted(compareText)];
    }),
  ];
  return [isEnabled, ...lines.map((line) => JSON.stringify(line)).toSorted(compareText)].join("\n");
}
