/**
 * pods/proxy, services/proxy and nodes/proxy: forwards any request to the server of the object, and
 * returns its response (apimachinery, pkg/util/proxy).
 *
 *   find target ▶ connect through the node's agent ▶ send request ▶ response with rewritten links
 *                                                                 └▶ upgraded connection, joined
 */
import { type IncomingMessage, request as httpRequest } from "node:http";
import { pipeline, Readable } from "node:stream";
import { createGunzip, createGzip } from "node:zlib";
import { badRequest, methodNotAllowed, type ServedDefinition } from "@sagong/api";
import { errorText } from "@sagong/base";
import { readStream } from "@sagong/base/real";
import { type UpgradeResponse, waitForResponse } from "@sagong/client/streaming";
import type { HttpRequest, HttpResponse } from "@sagong/rpc";
import { forwardBody } from "../forward-body.ts";
import { pipeConnections } from "../pipe-connections.ts";
import type { ResourceCall } from "../resource-request.ts";
import { connectToTarget, type TargetConnection } from "./connect-to-target.ts";
import { responseHeaders, requestHeaders } from "./proxied-headers.ts";
import {
  type NodeTarget,
  proxyTarget,
  type ProxyTarget,
  unreachableServiceError,
} from "./proxy-target.ts";
import { rewriteHtml } from "./rewrite-html.ts";
import { type LinkContext, rewriteLink } from "./rewrite-links.ts";
import { sendBody } from "./send-body.ts";

type ProxyCall = ResourceCall<ServedDefinition>;

/** Resolves when the response is forwarded. Throws `ApiError`. */
export async function handleProxy(call: ProxyCall): Promise<void> {
  const { info, request, response, server, signal, url } = call;
  const { namespace = "", name: id = "", proxied = "", resource } = info;
  const target = await proxyTarget({ resource, namespace, id }, server);
  if (target.kind === "node" && !isAgentAction(call, target)) requireReadMethod(request);
  const isUpgrade = request.takeConnection !== undefined;
  // Redirects to the path with a slash at its end, so that relative links of pages work.
  if (proxied === "" && !isUpgrade && (request.method === "GET" || request.method === "HEAD")) {
    response.statusCode = 301;
    response.setHeader("location", `${url.path}/${url.search}`);
    return response.end();
  }
  const { registry, nodeClient, clock } = server;
  const backend = await connectToTarget(target, { registry, nodeClient, signal });
  const serverHost = hostOf(target);
  const { answer, connection } = await send(call, { backend, isUpgrade, serverHost });
  if (connection && request.takeConnection) {
    response.statusCode = 101; // Reported in metrics. The client receives the server's own response.
    const client = request.takeConnection();
    return pipeConnections({ client, server: connection, answer }, clock);
  }
  const place = {
    prefix: url.path.slice(0, url.path.length - proxied.length),
    clientHost: request.headers["host"] ?? "",
    serverHost,
  };
  await forwardResponse(answer, { response, place });
}

/**
 * Whether the request is an action of an add-on. These need the right
 * `create nodes/proxy`. The path must match exactly, so that it
 * cannot lead to another route.
 */
function isAgentAction(
  { info: { proxied = "" }, request, server }: ProxyCall,
  { agent }: NodeTarget,
): boolean {
  const isPlainPost = request.method === "POST" && !request.takeConnection;
  const isKnown = server.agentActions?.includes(proxied) ?? false;
  return isPlainPost && !agent.isKubelet && isKnown;
}

/**
 * Allows only reads. The agent gives the API server far more access than a user with read access to
 * the node should get.
 */
function requireReadMethod({ method, takeConnection }: HttpRequest): void {
  if (method !== "GET" && method !== "HEAD") throw methodNotAllowed();
  if (!takeConnection) return;
  throw badRequest("nodes/proxy does not support streams: use pods/exec, attach or portforward");
}

function hostOf(target: ProxyTarget): string {
  if (target.kind === "node") return `${target.agent.host}:${target.agent.port}`;
  return `${target.pod.status?.podIP ?? ""}:${target.port}`;
}

interface ProxyHop {
  readonly backend: TargetConnection;
  readonly isUpgrade: boolean;
  /** Host header for clients that send none. */
  readonly serverHost: string;
}

async function send(
  { info: { proxied = "" }, request, signal, url }: ProxyCall,
  { backend, isUpgrade, serverHost }: ProxyHop,
): Promise<UpgradeResponse> {
  const { connection, failure } = backend;
  const outgoing = httpRequest({
    createConnection: () => connection,
    method: request.method,
    path: (proxied === "" ? "/" : proxied) + url.search,
    headers: { host: serverHost, ...requestHeaders(request, { path: url.path, isUpgrade }) },
    setHost: false,
  });
  const answered = waitForResponse(outgoing, signal);
  answered.catch(() => {}); // Awaited below, while the body is being sent.
  if (isUpgrade) outgoing.end();
  else void sendBody(request, outgoing);
  try {
    return await answered;
  } catch (error) {
    connection.destroy();
    throw unreachableServiceError((await failure) ?? errorText(error));
  }
}

/** Responses up to this length are received completely before their status is sent. */
const WHOLE_BYTES_MAX = 64 * 1024;

/**
 * Reads a short response completely. If the server breaks off, the client gets an error status
 * instead of half a body. Throws `ApiError`.
 */
async function bufferIfShort(answer: IncomingMessage): Promise<Readable> {
  const { "content-length": length } = answer.headers;
  if (length === undefined || Number(length) > WHOLE_BYTES_MAX) return answer;
  try {
    return Readable.from(await readStream(answer, WHOLE_BYTES_MAX), { objectMode: false });
  } catch (error) {
    throw unreachableServiceError(errorText(error));
  }
}

async function forwardResponse(
  answer: IncomingMessage,
  { response, place }: { readonly response: HttpResponse; readonly place: LinkContext },
): Promise<void> {
  const headers = responseHeaders(answer);
  const { location, "content-type": type = "", "content-encoding": encoding } = answer.headers;
  if (location !== undefined) headers.set("location", [rewriteLink(location, place)]);
  const isPage = location === undefined && /^text\/html\s*(?:;|$)/i.test(type);
  const isReadable = encoding === undefined || encoding === "gzip";
  const isRewritten = isPage && isReadable;
  const whole = await bufferIfShort(answer);
  const body = isRewritten ? await rewritePage(whole, encoding, place) : whole;
  if (isRewritten) headers.delete("content-length");
  response.statusCode = answer.statusCode ?? 502;
  // Keep the server's header and add ours, like kube-apiserver. Clients apply the stricter one.
  headers.set("cache-control", ["no-cache, private", ...(headers.get("cache-control") ?? [])]);
  for (const [name, values] of headers) response.setHeader(name, values);
  await forwardBody(body, response);
}

async function rewritePage(
  answer: Readable,
  encoding: string | undefined,
  place: LinkContext,
): Promise<AsyncIterable<Uint8Array>> {
  if (encoding !== "gzip") return rewriteHtml(answer, place);
  // `pipeline` forwards errors to the last stream, which the caller reads.
  const page = pipeline(answer, createGunzip(), () => {});
  return pipeline(await rewriteHtml(page, place), createGzip(), () => {});
}
