/**
 * Headers of forwarded requests and responses (RFC 9110 §7.6.1; Go's httputil.ReverseProxy, and the
 * headers that kube-apiserver removes in addition). Pure.
 */
import type { IncomingMessage } from "node:http";
import { addToGroup } from "@sagong/base";
import { CONNECTION_HEADERS, type HttpRequest } from "@sagong/rpc";
import { protocolsWithoutToken } from "../../authentication/bearer-tokens.ts";

/** Credentials of the client for the API server. A pod could misuse them. */
const OF_IDENTITY = /^(?:authorization$|impersonate-|x-remote-(?:user|uid|group|extra))/;
/** CORS headers. A page served by a pod could use them to open the API to other origins. */
const OF_ORIGIN = /^access-control-allow-(?:credentials|headers|methods|origin)$/;

export interface ProxiedRequest {
  /** Path of the client's request. */
  readonly path: string;
  readonly isUpgrade: boolean;
}

export function requestHeaders(
  { headers, peer }: Pick<HttpRequest, "headers" | "peer">,
  { path, isUpgrade }: ProxiedRequest,
): Record<string, string> {
  const dropped = new Set([
    ...CONNECTION_HEADERS,
    ...splitHeaderList(headers["connection"]),
    "expect",
  ]);
  const passed: Record<string, string> = {};
  for (const [name, value] of Object.entries(headers)) {
    if (value === undefined || dropped.has(name) || OF_IDENTITY.test(name)) continue;
    if (!name.startsWith(":")) passed[name] = value;
  }
  const before = passed["x-forwarded-for"];
  const client = peer.slice(0, peer.lastIndexOf(":"));
  passed["x-forwarded-for"] = before === undefined ? client : `${before}, ${client}`;
  passed["x-forwarded-uri"] = path;
  if (!isUpgrade) return passed;
  const others = protocolsWithoutToken(headers["sec-websocket-protocol"] ?? "");
  if (others !== "") passed["sec-websocket-protocol"] = others;
  else delete passed["sec-websocket-protocol"];
  return { ...passed, connection: "Upgrade", upgrade: headers["upgrade"] ?? "" };
}

/** Response headers with all their values, by lower-case name. */
export function responseHeaders({ rawHeaders, headers }: IncomingMessage): Map<string, string[]> {
  const dropped = new Set([...CONNECTION_HEADERS, ...splitHeaderList(headers.connection)]);
  const passed = new Map<string, string[]>();
  for (let at = 0; at < rawHeaders.length; at += 2) {
    const [name = "", value = ""] = [rawHeaders[at]?.toLowerCase(), rawHeaders[at + 1]];
    if (dropped.has(name) || OF_ORIGIN.test(name)) continue;
    addToGroup(passed, name, value);
  }
  return passed;
}

function splitHeaderList(text = ""): string[] {
  return text.split(",").map((word) => word.trim().toLowerCase());
}
