/**
 * Handles requests for documents instead of objects. Health and version need no certificate. The
 * other documents are metrics, /statusz, /flagz, debug dumps, discovery and OpenAPI.
 */
import { emulationInfo, methodNotAllowed, parseEmulatedMinor } from "@sagong/api";
import { encodeUtf8, PROMETHEUS_TEXT } from "@sagong/base";
import { buildInfo } from "@sagong/base/real";
import type { HttpRequest, HttpResponse } from "@sagong/rpc";
import { renderDebugDump, DUMPS_PATH } from "../fairness/debug-dumps.ts";
import { negotiateDocument } from "./content-negotiation.ts";
import type { DiscoveryDocuments, ServedDocument } from "./discovery-documents.ts";
import { runHealthChecks, type HealthReport, type HealthRequest } from "./health.ts";
import { sendBodyParts } from "./http-exchange.ts";
import type { Tree } from "./media/media.ts";
import { yamlBytes } from "./media/yaml-parts.ts";
import type { RequestRoute } from "./request-route.ts";
import type { HandlerDependencies } from "./server-parts.ts";

export interface DocumentRequest {
  readonly request: HttpRequest;
  readonly response: HttpResponse;
  readonly route: Pick<RequestRoute, "url">;
}

/** Serves the health endpoints, which load balancers request without a certificate. */
export async function handleHealth(
  exchange: DocumentRequest,
  parts: HandlerDependencies,
): Promise<boolean> {
  const { path, searchParams } = exchange.route.url;
  const verbose = searchParams.has("verbose");
  const excluded = searchParams.getAll("exclude").flatMap((names) => names.split(","));
  const health = await healthReport(parts, { path, verbose, excluded });
  if (!health) return false;
  await sendPlain(exchange, health);
  return true;
}

/** Serves the version, which clients request before they have a certificate. */
export function sendVersion(
  exchange: DocumentRequest,
  version: string,
  emulatedVersion: string | undefined,
): Promise<void> {
  requireReadMethod(exchange);
  const emulation = emulationInfo(parseEmulatedMinor(emulatedVersion));
  return sendJson(exchange, JSON.stringify({ ...buildInfo(version), ...emulation }));
}

/** Serves metrics, /statusz, /flagz, debug dumps, discovery and OpenAPI. Returns false if the path belongs to none of them. */
export async function handleDocument(
  exchange: DocumentRequest,
  documents: DiscoveryDocuments,
  parts: HandlerDependencies,
): Promise<boolean> {
  const { request, route } = exchange;
  const { url } = route;
  const { metrics, healthMetrics, zpages, fairness } = parts;
  if (url.path === "/metrics") {
    await sendPlain(exchange, { code: 200, body: metrics.render() }, PROMETHEUS_TEXT);
    return true;
  }
  if (url.path === "/metrics/slis") {
    await healthReport(parts, { path: "/readyz", verbose: true });
    await sendPlain(exchange, { code: 200, body: healthMetrics.render() }, PROMETHEUS_TEXT);
    return true;
  }
  const dump = fairness && url.path.startsWith(DUMPS_PATH) && renderDebugDump(fairness, url.path);
  if (dump) {
    await sendPlain(exchange, { code: 200, body: dump });
    return true;
  }
  const accept = request.headers["accept"];
  if (url.path === "/statusz" || url.path === "/flagz") {
    const { type, headers, body } = zpages[url.path === "/flagz" ? "flagz" : "statusz"](accept);
    for (const [name, value] of Object.entries(headers ?? {}))
      exchange.response.setHeader(name, value);
    await sendPlain(exchange, { code: 200, body }, type);
    return true;
  }
  const wanted = { accept: accept ?? "", form: negotiateDocument(accept) };
  const document = documents.find(url.path, wanted);
  if (!document) return false;
  await sendDocument(exchange, document);
  return true;
}

function healthReport(
  { isStoreReady, partChecks = [], healthMetrics: metrics }: HandlerDependencies,
  request: Pick<HealthRequest, "path" | "verbose" | "excluded">,
): Promise<HealthReport | undefined> {
  return runHealthChecks({ ...request, isStoreReady, partChecks, metrics });
}

async function sendDocument(
  exchange: DocumentRequest,
  { etag: hash, body, contentType, cacheControl, vary }: ServedDocument,
): Promise<void> {
  requireReadMethod(exchange);
  const { request, response, route } = exchange;
  const etag = `"${hash}"`;
  response.setHeader("etag", etag);
  if (cacheControl) response.setHeader("cache-control", cacheControl);
  if (vary) response.setHeader("vary", vary);
  // A URL with the content's hash always returns the same content.
  if (route.url.searchParams.get("hash") === hash)
    response.setHeader("cache-control", "public, immutable");
  if (request.headers["if-none-match"] === etag) {
    response.statusCode = 304;
    response.end();
    return;
  }
  response.setHeader("content-type", contentType);
  await (typeof body === "string"
    ? sendJson(exchange, body)
    : sendBodyParts(response, { code: 200, parts: [body], request }));
}

function sendPlain(
  exchange: DocumentRequest,
  content: { readonly code: number; readonly body: string },
  contentType = "text/plain; charset=utf-8",
): Promise<void> {
  requireReadMethod(exchange);
  const { request, response } = exchange;
  response.setHeader("content-type", contentType);
  return sendBodyParts(response, {
    code: content.code,
    parts: [encodeUtf8(content.body)],
    request,
  });
}

/** Sends JSON, or the same as YAML if the client asks for it. */
function sendJson({ request, response }: DocumentRequest, text: string): Promise<void> {
  const isYaml = negotiateDocument(request.headers["accept"])?.media === "yaml";
  if (isYaml) response.setHeader("content-type", "application/yaml");
  const parts = isYaml ? yamlBytes(JSON.parse(text) as Tree) : [encodeUtf8(text)]; // Each document is an object.
  return sendBodyParts(response, { code: 200, parts, request });
}

function requireReadMethod({ request: { method } }: DocumentRequest): void {
  if (method !== "GET" && method !== "HEAD") throw methodNotAllowed();
}
