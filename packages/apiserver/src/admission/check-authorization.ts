import type { AccessAttributes, User } from "@sagong/api";
import type { Authorizer } from "@sagong/api/access";

export async function isAuthorized(
  authorizer: Authorizer,
  user: User,
  attributes: AccessAttributes,
): Promise<boolean> {
  const { verdict } = await authorizer.decide(user, attributes);
  return verdict === "allow";
}
