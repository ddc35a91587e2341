/**
 * Encodes a user in headers. A front proxy uses such headers to report the authenticated user
 * (client-go, transport.SetAuthProxyHeaders). A client uses them to name the user to impersonate
 * (transport.NewImpersonatingRoundTripper). Pure.
 */
import type { User } from "@sagong/api";
import { encodeHeaderValue } from "./header-values.ts";

/** Characters that are allowed in header names (RFC 9110 §5.6.2), except the escape character. */
const PLAIN = /^[\w!#$&'*+.^`|~-]$/;

/** Several values become several header fields, because a group's name may contain commas. */
export function userHeaders(
  { name, uid, groups, extra = {} }: User,
  prefix: "x-remote-" | "impersonate-",
): Record<string, string[] | string> {
  const headers: Record<string, string[] | string> = { [`${prefix}user`]: encodeHeaderValue(name) };
  if (uid) headers[`${prefix}uid`] = encodeHeaderValue(uid);
  if (groups.length > 0) headers[`${prefix}group`] = groups.map(encodeHeaderValue);
  for (const [key, values] of Object.entries(extra))
    headers[`${prefix}extra-${escapeHeaderKey(key)}`] = values.map(encodeHeaderValue);
  return headers;
}

function escapeHeaderKey(key: string): string {
  return [...Buffer.from(key, "utf8")]
    .map((byte) => {
      const character = String.fromCodePoint(byte);
      return PLAIN.test(character) ? character : `%${byte.toString(16).padStart(2, "0")}`;
    })
    .join("");
}
