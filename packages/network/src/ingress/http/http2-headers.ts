/** Converts header fields between the objects of node:http2 and the lines of HTTP/1.1. */
import type { IncomingHttpHeaders, OutgoingHttpHeaders } from "node:http";
import type { FieldRoles } from "../http1/message/field-roles.ts";
import { fieldsIn, type ScannedFields, scanFields } from "../http1/message/field-lines.ts";

/** Reads headers as if they had been received over HTTP/1.1. Drops the pseudo-headers. */
export function scanHeaders(headers: IncomingHttpHeaders, roles: FieldRoles): ScannedFields {
  let text = "";
  for (const [name, value] of Object.entries(headers)) {
    if (name.startsWith(":") || value === undefined) continue;
    for (const one of Array.isArray(value) ? value : [value]) text += `${name}: ${one}\r\n`;
  }
  return scanFields(text, 0, roles);
}

export function headersOf(lines: string): OutgoingHttpHeaders {
  const headers: Record<string, string | string[]> = {};
  for (const [given, value] of fieldsIn(lines)) {
    const name = given.toLowerCase();
    const there = headers[name];
    headers[name] = there === undefined ? value : [there, value].flat();
  }
  return headers;
}
