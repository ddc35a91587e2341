/**
 * Converts `user` and `group_add` of a service. Ids become fields of a securityContext. Names become
 * annotations, because only the node can read the image's /etc/passwd and /etc/group.
 */
import { GROUP_ADD, parseIdOrName, RUN_AS, type UserAndGroup } from "@sagong/addons/annotations";
import { type Fields, unexpectedValueError } from "../source/fields.ts";

/** Returns the ids for the container's securityContext. */
export function userIdsOf(service: Fields): { runAsUser?: number; runAsGroup?: number } {
  const { user, group } = readUser(service) ?? {};
  return {
    ...(typeof user === "number" ? { runAsUser: user } : {}),
    ...(typeof group === "number" ? { runAsGroup: group } : {}),
  };
}

/** Returns the ids for the pod's `supplementalGroups`. */
export function groupIdsOf(service: Fields): readonly number[] {
  return readGroups(service).filter((group) => typeof group === "number");
}

export function userAnnotations(service: Fields): Readonly<Record<string, string>> {
  const { user, group } = readUser(service) ?? {};
  const names = readGroups(service).filter((one) => typeof one === "string");
  const why = "a name that Sagong looks up in the image: other clusters ignore it, and need an id";
  if (typeof user === "string" || typeof group === "string")
    service.remarks.addNote(service.at("user"), `has ${why}`);
  if (names.length > 0) service.remarks.addNote(service.at("group_add"), `has ${why}`);
  return {
    ...(typeof user === "string" ? { [RUN_AS]: user } : {}),
    // If a group is given, even a numeric one, Docker ignores the user's groups in /etc/group.
    ...(group === undefined ? {} : { [RUN_AS]: `${user}:${group}` }),
    ...(names.length > 0 ? { [GROUP_ADD]: names.join(",") } : {}),
  };
}

/** Returns undefined for the image's user. An empty part, as in `:`, means root and its group. */
function readUser(service: Fields): UserAndGroup | undefined {
  const text = service.text("user") ?? "";
  if (text === "") return undefined;
  const [userText = "", groupText = "", ...rest] = text.split(":");
  const user = userText === "" ? 0 : parseId(userText);
  const group = parseId(groupText);
  if (user !== undefined && (group !== undefined || groupText === "") && rest.length === 0)
    return { user, group };
  throw unexpectedValueError(service.at("user"), text, "a name or an id, optionally with :group");
}

function readGroups(service: Fields): readonly (number | string)[] {
  return service.texts("group_add").map((text, index) => {
    const group = parseId(text);
    if (group !== undefined) return group;
    throw unexpectedValueError(
      `${service.at("group_add")}[${index}]`,
      text,
      "the name or id of a group",
    );
  });
}

/** `root` becomes an id, so that it works on every cluster. */
function parseId(text: string): number | string | undefined {
  return text === "root" ? 0 : parseIdOrName(text);
}
