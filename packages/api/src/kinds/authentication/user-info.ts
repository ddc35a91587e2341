import type { UserInfo } from "../../gen/authentication-v1.ts";
import type { User } from "../../user.ts";

export function userInfo({ name, uid, groups, extra }: User): UserInfo {
  return { username: name, ...(uid ? { uid } : {}), groups, ...(extra ? { extra } : {}) };
}
