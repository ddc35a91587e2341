/** User names of nodes, as in their certificates. Pure. */
import type { User } from "../user.ts";

const PREFIX = "system:node:";
const GROUP = "system:nodes";

/**
 * Returns the node's name, or undefined if the user is not a node. Returns "" if the user is in the
 * nodes' group but the user name contains no node name.
 */
export function nodeNameOf({ name, groups }: User): string | undefined {
  if (!groups.includes(GROUP)) return undefined;
  return name.startsWith(PREFIX) ? name.slice(PREFIX.length) : "";
}

export function nodeUserName(nodeName: string): string {
  return PREFIX + nodeName;
}
