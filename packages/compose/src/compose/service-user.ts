/** Converts `user` and `group_add` of a service. */
import type { Fields } from "../source/fields.js";

/** Returns the ids for the container's securityContext. */
export function userIdsOf(service: Fields): { runAsUser?: number; runAsGroup?: number } {
  const user = service.text("user");
  const [, uid, gid] = /^(\d+)(?::(\d+))?$/.exec(user ?? "") ?? [];
  if (user !== undefined && user !== "" && uid === undefined && user !== "root") {
    service.remarks.lose(service.at("user"), `${user} is a name: use the numeric id`);
  }
  return {
    ...(user === "root" ? { runAsUser: 0 } : {}),
    ...(uid === undefined ? {} : { runAsUser: Number(uid) }),
    ...(gid === undefined ? {} : { runAsGroup: Number(gid) }),
  };
}

/** Returns the ids for the pod's `supplementalGroups`. */
export function groupIdsOf(service: Fields): readonly number[] {
  return service.texts("group_add").map(Number).filter(Number.isSafeInteger);
}
