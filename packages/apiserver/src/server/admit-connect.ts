/**
 * Admission for streams to pods and for proxied requests. Plug-ins review the options in the query
 * before the connection is opened.
 */
import { apiVersionOf, parseQueryBoolean, type ServedDefinition } from "@sagong/api";
import { findSubresource } from "../admission/matching/subresource.ts";
import { SERVER_CONTEXT } from "../admission/write-context.ts";
import { sendWarnings } from "./http-exchange.ts";
import { isStoredResourceCall, keyOfCall, type ResourceCall } from "./resource-request.ts";

const SWITCHES: readonly string[] = ["stderr", "stdin", "stdout", "tty"];
const LISTS: readonly string[] = ["command", "ports"];

/** Rejects with `ApiError` if a plug-in refuses the connection. */
export async function admitConnect(call: ResourceCall<ServedDefinition>): Promise<void> {
  if (!isStoredResourceCall(call)) return;
  const { resource: kind, info, notes, url, user, server } = call;
  const { subresource, proxied } = info;
  const part = findSubresource(kind, subresource);
  if (!part) return;
  const options: Record<string, unknown> = { kind: part.kind, apiVersion: apiVersionOf(part) };
  for (const name of part.access.type === "proxy" ? [] : new Set(url.searchParams.keys())) {
    const values = url.searchParams.getAll(name);
    if (LISTS.includes(name)) options[name] = values;
    else options[name] = SWITCHES.includes(name) ? parseQueryBoolean(values[0] ?? null) : values[0];
  }
  if (proxied) options["path"] = proxied;
  const context = { ...SERVER_CONTEXT, user, subresource, notes };
  const sent = { kind, key: keyOfCall(call), context };
  try {
    await server.registry.admitSubresourceBody("connect", sent, { ...options, metadata: {} });
  } finally {
    sendWarnings(call.response, notes.warnings);
  }
}
