/** `-w simple` for members, alarms, users and roles. */
import { equalBytes, escapeLine, prefixEnd } from "@sagong/base";
import { type Permission, PermissionType } from "@sagong/kv/client";
import { unpaddedHex } from "../text/integer.ts";
import { alarmName } from "./enum-names.ts";
import type { Pieces, Printer } from "./results.ts";

export const ADMINISTRATION: Printer = {
  "member change": ({ id, change, response: { header } }) => [
    `Member ${formatPaddedHex(id)} ${change} cluster ${formatPaddedHex(header?.clusterId ?? 0n)}\n`,
  ],
  done: ({ sentence }) => [`${sentence}\n`],
  alarms: ({ alarms }) =>
    alarms.map(({ memberId, alarm }) => {
      // An alarm of the whole cluster has no member id.
      const whose = memberId === 0n ? "" : `memberID:${memberId} `;
      return `${whose}alarm:${alarmName(alarm)} \n`;
    }),
  "auth status": ({ enabled, authRevision }) => [
    `Authentication Status: ${enabled}\nAuthRevision: ${authRevision}\n`,
  ],
  "user get": ({ name, response: { roles } }) => [
    `User: ${name}\nRoles:${roles.map((role) => ` ${escapeLine(role)}`).join("")}\n`,
  ],
  "user list": ({ users }) => users.map((user) => `${escapeLine(user)}\n`),
  "role get": ({ name, response: { perm } }) => {
    // The role `root` has full access and no ranges.
    const isRoot = name === "root" && perm.length === 0;
    const ranges = (without: number): Pieces =>
      isRoot
        ? ["\t[, <open ended>\n"]
        : perm.filter(({ permType }) => permType !== without).flatMap(formatKeyRange);
    return [
      `Role ${name}\n`,
      "KV Read:\n",
      ...ranges(PermissionType.WRITE),
      "KV Write:\n",
      ...ranges(PermissionType.READ),
    ];
  },
  "role list": ({ roles }) => roles.map((role) => `${escapeLine(role)}\n`),
  downgrade: ({ action, response: { version } }) => [
    `Downgrade ${action} success, cluster version ${version}\n`,
  ],
};

/** Formats like Go's `%16x`. */
function formatPaddedHex(id: bigint): string {
  return unpaddedHex(id).padStart(16);
}

function formatKeyRange({ key, rangeEnd }: Permission): Pieces {
  if (rangeEnd.length === 0) return ["\t", key, "\n"];
  const isPrefix = key.length > 0 && equalBytes(prefixEnd(key), rangeEnd);
  return [
    "\t[",
    key,
    ", ",
    ...(isOpenEnd(rangeEnd) ? ["<open ended>"] : [rangeEnd, ")"]),
    ...(isPrefix ? [" (prefix ", key, ")"] : []),
    "\n",
  ];
}

/** A single zero byte as range end means "up to the last key". */
export function isOpenEnd(rangeEnd: Uint8Array): boolean {
  return rangeEnd.length === 1 && rangeEnd[0] === 0;
}
