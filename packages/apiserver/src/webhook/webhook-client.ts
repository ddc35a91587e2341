/**
 * Sends requests of the API server to webhooks: JSON over HTTPS, to a URL or to a service of the
 * cluster.
 *
 * WC1 The duration and size of a response are limited, whatever a webhook does.
 * WC2 The webhook's certificate is verified with its `caBundle` or the system's CAs. Redirects are not
 *     followed.
 */
import type { ClientRequest, IncomingMessage } from "node:http";
import { request as httpsRequest, type RequestOptions } from "node:https";
import { readJson, writeJson } from "@sagong/api/codec";
import type {
  ServiceReference,
  WebhookClientConfig,
} from "@sagong/api/gen/admissionregistration-v1";
import { type Clock, errorText, hasCode, limitJsonDepth } from "@sagong/base";
import { OutgoingAgent, readStream } from "@sagong/base/real";
import { type ConnectToService, ServiceAgent } from "./service-agent.ts";

export interface WebhookClientDependencies {
  readonly clock: Clock;
  readonly connectToService: ConnectToService;
}

export interface WebhookRequest {
  /** Contains exactly one of `url` and `service`, which the API server has validated. */
  readonly client: WebhookClientConfig;
  /** The request body, which is sent as JSON. */
  readonly body: unknown;
  readonly timeoutMs: number;
}

const STATUS_WORDS: ReadonlyMap<number, string> = new Map([
  [400, "the server rejected our request for an unknown reason"],
  [401, "the server has asked for the client to provide credentials"],
  [404, "the server could not find the requested resource"],
  [405, "the server does not allow this method on the requested resource"],
  [409, "the server reported a conflict"],
  [422, "the server rejected our request due to an error in our request"],
  [429, "the server has received too many requests and has asked us to try again later"],
  [503, "the server is currently unable to handle the request"],
  [
    504,
    "the server was unable to return a response in the time allotted, but may still be processing the request",
  ],
]);
/** Maximum length of the webhook's response text in an error message. */
const MAX_TOLD_CHARACTERS = 2_048;

/**
 * The webhook could not be reached, or its response was invalid. The message matches Kubernetes'
 * message, if there is one.
 */
class WebhookError extends Error {
  override readonly name: string = "WebhookError";
}

/** Larger than every valid response, such as a list of converted objects or a patch. */
const MAX_ANSWER_BYTES = 32 * 1024 * 1024;
const IDLE_CONNECTIONS = 8;
const SERVICE_PORT = 443;

export class WebhookClient {
  readonly #clock: Clock;
  readonly #toUrls = new OutgoingAgent({ keepAlive: true, maxFreeSockets: IDLE_CONNECTIONS });
  readonly #toServices: ServiceAgent;

  constructor({ clock, connectToService }: WebhookClientDependencies) {
    this.#clock = clock;
    this.#toServices = new ServiceAgent(connectToService);
  }

  /** Resolves with the parsed response. Rejects with `WebhookError`. */
  async ask({ client, body, timeoutMs }: WebhookRequest): Promise<unknown> {
    const { url, options } = this.#requestTarget(client, timeoutMs);
    const text = Buffer.from(writeJson(body));
    const end = new AbortController();
    const timer = this.#clock.schedule(timeoutMs, () => end.abort());
    try {
      const answer = await sendWithRetry(url, { ...options, signal: end.signal }, text);
      return parseResponse(answer);
    } catch (error) {
      if (error instanceof WebhookError) throw error;
      const why = goErrorText(error, url, end.signal);
      throw new WebhookError(`Post ${JSON.stringify(urlForErrors(url, client))}: ${why}`);
    } finally {
      timer.cancel();
    }
  }

  close(): void {
    this.#toUrls.destroy();
    this.#toServices.destroy();
  }

  #requestTarget(
    { url: text, service, caBundle }: WebhookClientConfig,
    timeoutMs: number,
  ): { readonly url: URL; readonly options: RequestOptions } {
    const ca = caBundle ? Buffer.from(caBundle, "base64").toString("utf8") : undefined;
    const url = new URL(service ? urlOf(service) : (text ?? ""));
    url.searchParams.set("timeout", `${timeoutMs / 1_000}s`);
    // Kubernetes cleans the path. envtest relies on that: its URLs begin with two slashes.
    if (!service) url.pathname = url.pathname.replaceAll(/\/{2,}/g, "/");
    // The agents trust every certificate of the bundle. envtest puts the webhook's own there.
    const trust = ca === undefined ? {} : { ca };
    const agent = service ? this.#toServices : this.#toUrls;
    return { url, options: { agent, ...trust } };
  }
}

/**
 * The URL for error texts. As in Kubernetes, it contains a service's port even if that is the
 * default port.
 */
function urlForErrors({ href, host, port }: URL, { service }: WebhookClientConfig): string {
  return service && port === "" ? href.replace(host, `${host}:${SERVICE_PORT}`) : href;
}

function urlOf({ name, namespace, port = SERVICE_PORT, path = "" }: ServiceReference): string {
  return `https://${name}.${namespace}.svc:${port}${path.startsWith("/") ? "" : "/"}${path}`;
}

interface WebhookResponse {
  readonly code: number;
  readonly body: string;
}

/**
 * Sends the request. If the webhook has just closed the reused connection, retries on another
 * connection.
 */
async function sendWithRetry(
  url: URL,
  options: RequestOptions,
  body: Buffer,
): Promise<WebhookResponse> {
  for (;;) {
    const request = httpsRequest(url, { ...options, method: "POST", headers: headersOf(body) });
    try {
      return await sendAndReadResponse(request, body);
    } catch (error) {
      if (!request.reusedSocket || !hasCode(error, "ECONNRESET")) throw error;
    }
  }
}

function headersOf({ length }: Buffer): Record<string, string> {
  const json = "application/json";
  return { "content-type": json, accept: `${json}, */*`, "content-length": String(length) };
}

function sendAndReadResponse(request: ClientRequest, body: Buffer): Promise<WebhookResponse> {
  return new Promise((resolve, reject) => {
    request.on("error", reject);
    request.on("response", (response) => {
      read(response).then(resolve, (error: unknown) => {
        request.destroy();
        reject(error);
      });
    });
    request.end(body);
  });
}

async function read(response: IncomingMessage): Promise<WebhookResponse> {
  const body = await readStream(
    response,
    MAX_ANSWER_BYTES,
    () => new WebhookError(`the answer is larger than ${MAX_ANSWER_BYTES} bytes`),
  );
  return { code: response.statusCode ?? 0, body: body.toString("utf8") };
}

function parseResponse({ code, body }: WebhookResponse): unknown {
  if (code < 200 || code > 206) throw new WebhookError(responseError(code, body));
  try {
    return readJson(limitJsonDepth(body));
  } catch (error) {
    throw new WebhookError(`the answer is no JSON: ${errorText(error)}`);
  }
}

const AUTHORITY_UNKNOWN = /^(?:UNABLE_TO_|SELF_SIGNED_|DEPTH_ZERO_)/;

/** Describes an error in Go's wording, which administrators know. */
function goErrorText(error: unknown, { hostname, port }: URL, signal: AbortSignal): string {
  if (signal.aborted) return "context deadline exceeded";
  const { code = "" } = error as { readonly code?: string }; // Connection errors of Node.js have a code.
  if (code === "ECONNREFUSED")
    return `dial tcp ${hostname}:${port || SERVICE_PORT}: connect: connection refused`;
  const certificate = "tls: failed to verify certificate: x509";
  if (AUTHORITY_UNKNOWN.test(code))
    return `${certificate}: certificate signed by unknown authority`;
  if (code === "CERT_HAS_EXPIRED")
    return `${certificate}: certificate has expired or is not yet valid`;
  return errorText(error);
}

/** client-go's error texts for unsuccessful responses (apimachinery, NewGenericServerResponse). */
function responseError(code: number, body: string): string {
  const message = statusMessage(body) ?? body.trim().slice(0, MAX_TOLD_CHARACTERS);
  if (code === 403 && message !== "") return message;
  const words = STATUS_WORDS.get(code);
  if (words !== undefined) return words;
  if (code >= 500)
    return `an error on the server (${JSON.stringify(message || "unknown")}) has prevented the request from succeeding`;
  return `the server responded with the status code ${code} but did not return more information`;
}

/** The message, if the body is a Status. */
function statusMessage(body: string): string | undefined {
  try {
    const { kind, message } = JSON.parse(limitJsonDepth(body)) as {
      kind?: unknown;
      message?: unknown;
    };
    return kind === "Status" && typeof message === "string" ? message : undefined;
  } catch {
    return undefined; // Usually the body is plain text.
  }
}
