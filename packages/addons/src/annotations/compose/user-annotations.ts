/** Annotations that set the user and groups of a pod's first container by name. Pure. */

/** `USER` or `USER:GROUP`, like `docker run --user`. */
export const RUN_AS = "sagong.dev/user";
/**
 * Begins an extra first word of an exec's command, which names its user. Other nodes fail, because
 * no such program exists. They would ignore a query parameter, and use the wrong user.
 */
export const EXEC_AS: string = `${RUN_AS}=`;
/** Names of further groups: `audio,video`. */
export const GROUP_ADD = "sagong.dev/group-add";

/** Each part is an id, or a name in the image's /etc/passwd or /etc/group. */
export interface UserAndGroup {
  readonly user: number | string;
  readonly group: number | string | undefined;
}

const ID_MAX = 2 ** 31 - 1;

/** Throws an error that shows the value and the expected format. */
export function parseRunAs(text: string): UserAndGroup {
  const [user, group, ...rest] = text.split(":").map(parseIdOrName);
  if (user !== undefined && rest.length === 0 && (group !== undefined || !text.includes(":")))
    return { user, group };
  throw new Error(
    `${JSON.stringify(text)} is invalid, expected USER or USER:GROUP with names or ids up to ${ID_MAX}, such as www-data:1000`,
  );
}

/** Throws an error that names the invalid entry. */
export function parseGroupAdd(text: string): readonly (number | string)[] {
  return text.split(",").map((entry) => {
    const group = parseIdOrName(entry.trim());
    if (group !== undefined) return group;
    throw new Error(
      `${JSON.stringify(entry)} is invalid, expected the name of a group or an id up to ${ID_MAX}`,
    );
  });
}

/** Returns undefined if the text is neither a valid id nor a name. */
export function parseIdOrName(text: string): number | string | undefined {
  if (/^\d+$/.test(text)) return Number(text) <= ID_MAX ? Number(text) : undefined;
  return /^[^\s:,+-][^\s:,]*$/.test(text) ? text : undefined;
}
