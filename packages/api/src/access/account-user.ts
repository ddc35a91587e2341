/** The user name and groups of a service account. */
import type { User } from "../user.ts";
import type { ObjectKey } from "../resource.ts";

export function accountUser({ namespace = "", name }: ObjectKey): User {
  const groups = ["system:serviceaccounts", `system:serviceaccounts:${namespace}`];
  return {
    name: `system:serviceaccount:${namespace}:${name}`,
    groups: [...groups, "system:authenticated"],
  };
}

/** The user that one of our controllers acts as. */
export function controllerUser(account: string): User {
  return accountUser({ namespace: "kube-system", name: account });
}
