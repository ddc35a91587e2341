/**
 * Sends the GET request for an `httpGet` probe or hook, like the kubelet's client (pkg/probe/http).
 * Certificates are not verified. Redirects are only followed on the same host. One timeout covers
 * the whole exchange.
 */
import { once } from "node:events";
import { type IncomingMessage, request as httpRequest } from "node:http";
import { request as httpsRequest } from "node:https";
import { isIPv6 } from "node:net";
import type { Container, HTTPGetAction } from "@sagong/api/gen/core-v1";
import { type Clock, KUBERNETES_VERSION } from "@sagong/base";
import { dialError } from "../runtime/dial-error.ts";
import { portNumber } from "./port-number.ts";

export interface HttpGetOptions {
  readonly container: Container;
  readonly podIp: string;
  readonly userAgent: "kube-probe" | "kube-lifecycle";
  readonly clock: Clock;
  readonly timeoutMs: number;
  /** Aborts the request. */
  readonly signal?: AbortSignal;
}

export interface HttpResponse {
  /** Status code. If a redirect was not followed, this is the redirect's status. */
  readonly status: number;
  /** First part of the response body. */
  readonly body: string;
}

const REDIRECTS_MAX = 10;
const BODY_BYTES_MAX = 10 * 1024;
const REDIRECTS: readonly number[] = [301, 302, 303, 307, 308];

/** Rejects with an error text like Go's. */
export async function httpGet(
  action: HTTPGetAction,
  options: HttpGetOptions,
): Promise<HttpResponse> {
  const { clock, timeoutMs, signal } = options;
  const given = urlOf(action, options);
  const first = new URL(given);
  const headers = headersOf(action, options.userAgent);
  const limit = new AbortController();
  const timer = clock.schedule(timeoutMs, () =>
    limit.abort(new Error("context deadline exceeded (Client.Timeout exceeded)")),
  );
  const aborted = signal ? AbortSignal.any([signal, limit.signal]) : limit.signal;
  let url = first;
  try {
    for (let redirects = 0; ; redirects++) {
      const response = await send(url, headers, aborted);
      const next = redirectOf(response, url);
      if (next?.hostname !== first.hostname) {
        return { status: response.statusCode ?? 0, body: await readBodyPrefix(response) };
      }
      response.destroy();
      url = next;
      if (redirects === REDIRECTS_MAX - 1)
        throw new Error(`stopped after ${REDIRECTS_MAX} redirects`);
    }
  } catch (error) {
    const cause = aborted.aborted ? aborted.reason : error;
    const port = url.port || (url.protocol === "https:" ? 443 : 80);
    const why =
      cause instanceof Error ? dialError(cause, `${url.hostname}:${port}`) : String(cause);
    throw new Error(`Get "${url === first ? given : url.href}": ${why}`, { cause });
  } finally {
    timer.cancel();
  }
}

function urlOf(
  { scheme = "HTTP", host, port, path = "/" }: HTTPGetAction,
  { container, podIp }: HttpGetOptions,
): string {
  const address = host || podIp;
  const place = `${isIPv6(address) ? `[${address}]` : address}:${portNumber(port, container)}`;
  return `${scheme.toLowerCase()}://${place}${path.startsWith("/") ? path : `/${path}`}`;
}

type Headers = Readonly<Record<string, readonly string[]>>;

/** An empty `Accept` value means that no `Accept` header is sent. */
function headersOf({ httpHeaders = [] }: HTTPGetAction, userAgent: string): Headers {
  const headers: Record<string, string[]> = {};
  for (const { name, value } of httpHeaders) (headers[name.toLowerCase()] ??= []).push(value);
  const { accept = ["*/*"], ...others } = headers;
  return {
    "user-agent": [`${userAgent}/${KUBERNETES_VERSION.split(".", 2).join(".")}`],
    ...(accept[0] === "" ? {} : { accept }),
    ...others,
    connection: ["close"],
  };
}

async function send(url: URL, headers: Headers, signal: AbortSignal): Promise<IncomingMessage> {
  signal.throwIfAborted();
  const isSecure = url.protocol === "https:";
  const request = isSecure
    ? httpsRequest(url, { signal, rejectUnauthorized: false })
    : httpRequest(url, { signal });
  for (const [name, values] of Object.entries(headers)) {
    request.setHeader(name, values.length === 1 ? (values[0] ?? "") : values);
  }
  request.on("error", () => {}); // After the response has started, its reader gets the error too.
  request.end();
  // node:http emits "response" with an IncomingMessage.
  const [response] = (await once(request, "response")) as [IncomingMessage];
  return response;
}

/** Returns undefined if the response is not a redirect. */
function redirectOf({ statusCode = 0, headers }: IncomingMessage, url: URL): URL | undefined {
  const { location } = headers;
  if (!REDIRECTS.includes(statusCode) || !location) return undefined;
  if (!URL.canParse(location, url.href))
    throw new Error(`failed to parse Location header "${location}"`);
  return new URL(location, url.href);
}

async function readBodyPrefix(response: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response) {
    chunks.push(chunk as Buffer); // The stream has no encoding, so chunks are buffers.
    bytes += (chunk as Buffer).length;
    if (bytes >= BODY_BYTES_MAX) break;
  }
  return Buffer.concat(chunks).subarray(0, BODY_BYTES_MAX).toString("utf8");
}
