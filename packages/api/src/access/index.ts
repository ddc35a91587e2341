/** Authorization checks, and the user identities of the cluster's components. */
export { accountUser, controllerUser } from "./account-user.ts";
export {
  accessForbidden,
  type AccessRules,
  ALLOW_ALL,
  type Authorizer,
  type Decision,
  type DecisionListener,
  requireAccess,
} from "./authorizer.ts";
export { userOfCertificate } from "./certificate-user.ts";
export { CONTROLLER_ACCOUNTS, type ControllerAccount } from "./controller-accounts.ts";
export { DecisionCache } from "./decision-cache.ts";
export { nodeNameOf, nodeUserName } from "./node-user.ts";
export { ADMIN_ACCESS, isAdmin, UnionAuthorizer } from "./union-authorizer.ts";
export { isBuiltInUser } from "./built-in-user.ts";
