/**
 * Serves the page's requests: static files, sign-in and calls. Every request except for files and
 * sign-in needs a token in the `Authorization` header. Cookies are not used, because programs on
 * other ports of this machine would also receive them.
 */
import { gunzipSync } from "node:zlib";
import { tryParseJson } from "@sagong/base";
import { readStream } from "@sagong/base/real";
import { ObjectError } from "@sagong/client/objects";
import { acceptWebsocket } from "@sagong/client/streaming";
import type { HttpRequest, HttpResponse } from "@sagong/rpc";
import { type CallError, STATUS_HEADER } from "../protocol/calls.ts";
import { STREAM_PROTOCOL, TOKEN_PROTOCOL_PREFIX } from "../protocol/stream.ts";
import { findCall } from "./calls.ts";
import type { ClusterAccess } from "./cluster-access.ts";
import { describeFailure } from "./describe-failure.ts";
import { type PageFile, pageFile } from "./page-files.ts";
import { refusalOf } from "./refuse-request.ts";
import { SECURITY_HEADERS } from "./security-headers.ts";
import type { SignIn } from "./sign-in.ts";
import { serveStream } from "./stream/serve-stream.ts";

export interface RequestContext {
  readonly signIn: SignIn;
  readonly cluster: ClusterAccess;
}

interface JsonResponse {
  readonly status: number;
  readonly body: unknown;
}

/** Maximum size of a request. An object has at most 3 MiB, as in the API server. */
const MAX_BODY_BYTES = 4 * 1024 * 1024;

/** The routes other than calls and static files. Each needs a row in docs/operate/access.md. */
export const CONSOLE_PATHS = { stream: "/stream", signIn: "/sign-in" } as const;

const NO_TOKEN = "expected the token of a signed-in browser";

/** Never rejects. */
export async function answerRequest(
  request: HttpRequest,
  response: HttpResponse,
  context: RequestContext,
): Promise<void> {
  for (const [name, value] of Object.entries(SECURITY_HEADERS)) response.setHeader(name, value);
  const refusal = refusalOf(request.headers);
  if (refusal !== undefined) return sendJson(response, errorResponse(403, refusal));
  const path = request.url.split("?", 1)[0] ?? "";
  if (path === CONSOLE_PATHS.stream) return answerStream(request, response, context);
  let file: PageFile | undefined;
  try {
    if (request.method === "GET") file = pageFile(path);
  } catch (error) {
    return sendJson(response, answerOfError(error)); // A fresh clone has not built the page yet.
  }
  if (file) {
    response.setHeader("content-type", file.type);
    response.setHeader("vary", "accept-encoding");
    if (!/\bgzip\b/.test(request.headers["accept-encoding"] ?? "")) {
      return response.end(gunzipSync(file.gzipped));
    }
    response.setHeader("content-encoding", "gzip");
    return response.end(file.gzipped);
  }
  const { status, body } = await answerCall(request, path, context).catch(answerOfError);
  const isInHeader = request.headers[STATUS_HEADER] !== undefined && status < 500;
  if (isInHeader) response.setHeader(STATUS_HEADER, String(status));
  sendJson(response, { status: isInHeader ? 200 : status, body });
}

/** Browsers cannot send headers with a WebSocket, so the token is one of the offered protocols. */
async function answerStream(
  request: HttpRequest,
  response: HttpResponse,
  context: RequestContext,
): Promise<void> {
  const offered = (request.headers["sec-websocket-protocol"] ?? "").split(/ *, */);
  const token = offered.find((one) => one.startsWith(TOKEN_PROTOCOL_PREFIX));
  if (!context.signIn.isValid(token?.slice(TOKEN_PROTOCOL_PREFIX.length) ?? "")) {
    return sendJson(response, errorResponse(401, NO_TOKEN));
  }
  if (!request.takeConnection)
    return sendJson(response, errorResponse(400, "expected a WebSocket"));
  const options = { protocol: STREAM_PROTOCOL, maxMessageBytes: MAX_BODY_BYTES };
  const socket = await acceptWebsocket(request, options);
  if (socket) await serveStream(socket, context.cluster);
}

async function answerCall(
  request: HttpRequest,
  path: string,
  context: RequestContext,
): Promise<JsonResponse> {
  const { signIn, cluster } = context;
  if (request.method !== "POST") return errorResponse(404, `there is no page ${path}`);
  if (path === CONSOLE_PATHS.signIn) {
    const input = await readInput(request);
    const token = "code" in input ? signIn.redeem(String(input.code)) : undefined;
    return token === undefined
      ? errorResponse(401, "this address was already used, or is older than ten minutes")
      : { status: 200, body: { token } };
  }
  const [, token = ""] = /^Bearer (\S+)$/.exec(request.headers["authorization"] ?? "") ?? [];
  if (!signIn.isValid(token)) return errorResponse(401, NO_TOKEN);
  const call = findCall(path);
  if (!call) return errorResponse(404, `there is no call ${path}`);
  const [, at] = /\?at=(\d+)$/.exec(request.url) ?? [];
  const then = await cluster.at(at === undefined ? undefined : Number(at));
  return { status: 200, body: await call(await readInput(request), then, request.signal) };
}

async function readInput(request: HttpRequest): Promise<object> {
  const body = await readStream(
    request.body,
    MAX_BODY_BYTES,
    () => new ObjectError(`expected at most ${MAX_BODY_BYTES} bytes`),
  );
  const text = body.toString("utf8");
  const input = tryParseJson(text);
  if (typeof input === "object" && input !== null) return input;
  throw new ObjectError(`expected a JSON object, found ${text.slice(0, 100)}`);
}

function answerOfError(error: unknown): JsonResponse {
  const { status, message } = describeFailure(error);
  return errorResponse(status, message);
}

function errorResponse(status: number, message: string): JsonResponse {
  return { status, body: { message } satisfies CallError };
}

function sendJson(response: HttpResponse, { status, body }: JsonResponse): void {
  response.statusCode = status;
  response.setHeader("content-type", "application/json");
  response.end(Buffer.from(JSON.stringify(body)));
}
