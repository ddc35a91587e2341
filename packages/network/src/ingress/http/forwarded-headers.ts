/** Builds the header lines of forwarded requests, and applies the routes' header changes. */
import type { HeaderChange } from "../routes/route.ts";
import { withoutFields } from "../http1/message/field-lines.ts";
import type { ReceivedRequest } from "./exchange.ts";
import type { RequestHead } from "./request-head.ts";

const PORTS = { http: "80", https: "443" } as const;
/**
 * Matches values without line breaks or other control characters. Such characters could start
 * another field.
 */
const SAFE = /^[\t\x20-\x7e\x80-\xff]*$/;
const NAME = /^[\w!#$%&'*+.^`|~-]+$/;

/**
 * The header lines for the endpoint: the client's own lines, plus the lines that identify the
 * client.
 */
export function requestLines(
  { lines, peer, entry }: ReceivedRequest,
  { authority }: RequestHead,
  host: string = authority,
): string {
  const colon = authority.lastIndexOf(":");
  const hasPort = colon !== -1 && !authority.endsWith("]");
  const port = hasPort ? authority.slice(colon + 1) : PORTS[entry];
  return (
    `host: ${host}\r\n${lines}x-forwarded-for: ${peer}\r\nx-real-ip: ${peer}\r\n` +
    `x-forwarded-host: ${authority}\r\nx-forwarded-proto: ${entry}\r\nx-forwarded-port: ${port}\r\n`
  );
}

export function applyHeaderChange(lines: string, change: HeaderChange | undefined): string {
  if (!change) return lines;
  const gone = new Set([...change.remove, ...change.set.map(({ name }) => name)]);
  const added = [...change.set, ...change.add].map(({ name, value }) => fieldLine(name, value));
  return withoutFields(lines, gone) + added.join("");
}

/** The line of a field. Throws if it has characters that could start another field. */
export function fieldLine(name: string, value: string): string {
  if (!NAME.test(name)) throw new TypeError(`Cannot send the field ${name}: invalid name`);
  if (!SAFE.test(value))
    throw new TypeError(`Cannot send the field ${name}: it has a control character`);
  return `${name}: ${value}\r\n`;
}
