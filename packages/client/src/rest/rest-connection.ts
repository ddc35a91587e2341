/**
 * HTTPS connection to a Kubernetes API server: JSON requests and responses, errors as `ApiError`,
 * and streams for watches and logs. Independent of specific resources.
 */
import { once, setMaxListeners } from "node:events";
import { readFileSync } from "node:fs";
import {
  type Agent as HttpAgent,
  type ClientRequest,
  type IncomingMessage,
  request as httpRequest,
} from "node:http";
import { Agent as HttpsAgent, request as httpsRequest } from "node:https";
import { type Duplex, pipeline, type Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { ApiError } from "@sagong/api";
import { readJson, writeJson } from "@sagong/api/codec";
import type { Status } from "@sagong/api/gen/meta-v1";
import { delay, errorText, hasCode, untilAborted } from "@sagong/base";
import { readStream, realClock } from "@sagong/base/real";
import type { WebSocket } from "ws";
import type { ServingKeyPair } from "../current-certificate.ts";
import { waitForUpgrade } from "../streaming/upgrade-response.ts";
import { openChannels } from "../streaming/websocket-channels.ts";
import { ConnectionError } from "./connection-error.ts";
import { createAgent, tlsOptionsOf } from "./create-agent.ts";
import { type ExecCredential, ExecPlugin, type ExecPluginOptions } from "./exec-plugin.ts";
import type { Kubeconfig } from "./kubeconfig.ts";
import { userHeaders } from "./user-headers.ts";
import { warningsOf } from "./warnings.ts";

export interface RestConnectionOptions extends ExecPluginOptions {
  /** Called for each request. Returns the certificate for new connections. */
  readonly currentCertificate?: (() => ServingKeyPair) | undefined;
}

export interface RestRequest {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  /** The path, including the query. */
  readonly path: string;
  readonly body?: unknown;
  /** Bytes of any length, instead of `body`. Such a request is never repeated. */
  readonly bodyStream?: Readable | undefined;
  readonly contentType?: string;
  readonly accept?: string;
  /** Whether the server may compress the response. Only `readAnswer()` unpacks it. */
  readonly acceptsGzip?: boolean;
  readonly signal?: AbortSignal | undefined;
  /** Called with each warning in the response. */
  readonly onWarning?: ((text: string) => void) | undefined;
}

export interface UpgradeRequest {
  readonly path: string;
  /** Headers that request the other protocol. */
  readonly headers: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
}

export interface ChannelRequest {
  /** The path, including the query. */
  readonly path: string;
  readonly count: number;
  readonly signal: AbortSignal;
}

export interface Channels {
  /** Streams by channel number. */
  readonly channels: readonly Duplex[];
  readonly closed: Promise<void>;
  /**
   * Sends a ping, so that proxies do not close an idle connection. Ends the connection after
   * several unanswered pings. Do not use it with large input: the server does not see pings that
   * are queued behind data.
   */
  readonly ping: () => void;
}

type Headers = Record<string, string | string[]>;

/** Number of pings without an answer after which a connection counts as lost. */
const MAX_UNANSWERED_PINGS = 3;
/** Maximum size of a response. Clients read larger lists in pages with limit and continue. */
const MAX_ANSWER_BYTES = 256 * 1024 * 1024;
/** The limit of client-go. */
const MAX_RETRIES = 10;
/** A longer wait would look like a hang, so the caller gets the refusal. */
const MAX_RETRY_AFTER_SECONDS = 60;

export class RestConnection {
  #config: Kubeconfig;
  readonly #url: URL;
  readonly #agent: HttpAgent;
  readonly #closing = new AbortController();
  readonly #plugin: ExecPlugin | undefined;

  readonly #currentCertificate: (() => ServingKeyPair) | undefined;
  /** The last result of `#currentCertificate`. */
  #lastCertificate: ServingKeyPair | undefined;

  constructor(config: Kubeconfig, options: RestConnectionOptions = {}) {
    const { signal } = this.#closing;
    setMaxListeners(0, signal);
    this.#currentCertificate = options.currentCertificate;
    this.#config = config;
    this.#url = new URL(config.server);
    this.#agent = createAgent(config, signal);
    this.#plugin = config.exec && new ExecPlugin(config.exec, signal, options);
  }

  /** Resolves with the parsed JSON response. Rejects with `ApiError` or `ConnectionError`. */
  async json(request: RestRequest): Promise<unknown> {
    const text = await readAnswer(await this.stream({ ...request, acceptsGzip: true }), request);
    if (text === "") return undefined;
    return parseAnswer(text, request);
  }

  /** Resolves with the response body as a stream, after a successful status. Waits for a busy server. */
  async stream(request: RestRequest): Promise<IncomingMessage> {
    const credential = this.#plugin && (await this.#signIn(this.#plugin, request.signal));
    const response = await this.#sendUntilAdmitted(request);
    const status = response.statusCode ?? 0;
    if (status < 200 || status >= 300) throw await this.#readError(response, credential);
    for (const text of warningsOf(response.headers["warning"])) request.onWarning?.(text);
    return response;
  }

  /**
   * Opens Kubernetes' channels over a WebSocket. With version 5 of the protocol, the client can
   * close each channel separately. Aborting `signal` cuts all channels. Rejects with `ApiError` or
   * `ConnectionError`.
   */
  async connectChannels({ path, count, signal }: ChannelRequest): Promise<Channels> {
    this.#refreshCertificate();
    const credential = this.#plugin && (await this.#signIn(this.#plugin, signal));
    // Loaded on demand, because few commands need it.
    const { WebSocket } = await import("ws");
    const url = `${this.#config.server.replace(/^http/, "ws").replace(/\/$/, "")}${path}`;
    const socket = new WebSocket(url, "v5.channel.k8s.io", {
      // A separate agent has no idle connection that the server may just be closing.
      agent: createAgent(this.#config, signal),
      perMessageDeflate: false,
      headers: this.#headers({ method: "GET", path }, undefined),
    });
    signal.addEventListener("abort", () => socket.terminate());
    const closed = new Promise<void>((resolve) => void socket.once("close", () => resolve()));
    // Opens the channels before the connection is established, because the server may send data
    // immediately.
    const channels = openChannels(socket, { count, encoding: "binary", tellsEnds: true });
    return new Promise((resolve, reject) => {
      socket.once("open", () => resolve({ channels, closed, ping: createPinger(socket) }));
      socket.once("error", (cause) => reject(this.#unreachableError(cause)));
      socket.once("unexpected-response", (_request, response) => {
        this.#readError(response, credential).then(reject, reject);
      });
    });
  }

  /**
   * Resolves with the connection after the server has switched to another protocol (RFC 9110 §7.8).
   * Rejects like `connectChannels()`.
   */
  async upgrade({ path, headers, signal }: UpgradeRequest): Promise<Duplex> {
    const credential = this.#plugin && (await this.#signIn(this.#plugin, signal));
    const request: RestRequest = { method: "POST", path, signal };
    const call = this.#startRequest(request, { ...this.#headers(request, undefined), ...headers });
    const { answer, connection } = await waitForUpgrade(call.end()).catch((error: unknown) => {
      throw this.#unreachableError(error);
    });
    if (!connection) throw await this.#readError(answer, credential);
    return connection;
  }

  [Symbol.dispose](): void {
    this.close();
  }

  close(): void {
    this.#closing.abort();
    this.#agent.destroy();
  }

  async #signIn(plugin: ExecPlugin, signal: AbortSignal | undefined): Promise<ExecCredential> {
    if (signal) setMaxListeners(0, signal);
    const credential = await untilAborted(plugin.getCredential(), signal);
    const { token, cert: certData, key: keyData } = credential;
    this.#setCredentials({ token, certData, keyData });
    return credential;
  }

  /** New requests use them, because the agent has one pool per certificate. Open requests continue. */
  #setCredentials(changed: Partial<Kubeconfig>): void {
    this.#config = { ...this.#config, ...changed };
    if (this.#agent instanceof HttpsAgent)
      Object.assign(this.#agent.options, tlsOptionsOf(this.#config));
  }

  #refreshCertificate(): void {
    const current = this.#currentCertificate?.();
    if (current === undefined || current === this.#lastCertificate) return;
    this.#lastCertificate = current;
    this.#setCredentials({ caData: current.ca, certData: current.cert, keyData: current.key });
  }

  #startRequest(request: RestRequest, headers: Headers): ClientRequest {
    this.#refreshCertificate();
    if (request.signal) setMaxListeners(0, request.signal); // A signal may end any number of requests.
    const send = this.#url.protocol === "https:" ? httpsRequest : httpRequest;
    return send({
      agent: this.#agent,
      host: this.#url.hostname.replace(/^\[|\]$/g, ""),
      port: this.#url.port,
      path: `${this.#url.pathname.replace(/\/$/, "")}${request.path}`,
      method: request.method,
      headers,
      ...(request.signal ? { signal: request.signal } : {}),
      ...mockableOption(this.#url),
    });
  }

  async #readError(response: IncomingMessage, sent: ExecCredential | undefined): Promise<ApiError> {
    if (response.statusCode === 401) this.#plugin?.forget(sent);
    const body = await readStream(unpack(response), MAX_ANSWER_BYTES);
    return errorOf(response.statusCode ?? 0, body.toString("utf8"));
  }

  #unreachableError(cause: unknown): ConnectionError {
    const why = errorText(cause);
    return new ConnectionError(`Cannot reach the API server at ${this.#config.server}: ${why}`, {
      cause,
    });
  }

  async #sendUntilAdmitted(request: RestRequest): Promise<IncomingMessage> {
    for (let retries = 0; ; retries++) {
      const response = await this.#send(request);
      const waitMs = retries < MAX_RETRIES ? retryDelayMs(request, response) : undefined;
      if (waitMs === undefined) return response;
      response.resume();
      const signal = AbortSignal.any([
        this.#closing.signal,
        ...(request.signal ? [request.signal] : []),
      ]);
      await delay(realClock(), waitMs, signal);
    }
  }

  async #send(request: RestRequest, isRepeated = false): Promise<IncomingMessage> {
    const body = request.body === undefined ? undefined : writeJson(request.body);
    const call = this.#startRequest(request, this.#headers(request, body));
    const isUnsent = watchHandshake(call);
    // If the pipeline fails, it destroys `call` with the same error.
    if (request.bodyStream) pipeline(request.bodyStream, call, () => {});
    // With a string, Node.js would send the headers in UTF-8 too, and so encode a user's name twice.
    else call.end(body === undefined ? undefined : Buffer.from(body));
    try {
      // node:http emits "response" with an IncomingMessage.
      const answered = once(call, "response") as Promise<[IncomingMessage]>;
      // A call that waits for its proxy reports an abort only afterwards.
      const [response] = await (this.#config.proxyUrl
        ? untilAborted(answered, request.signal)
        : answered);
      return response;
    } catch (error) {
      if (request.signal?.aborted) throw request.signal.reason;
      if (request.bodyStream || !hasCode(error, "ECONNRESET")) throw this.#unreachableError(error);
      // The server closed the idle connection just as it was reused. Requests without side effects
      // are retried.
      if (request.method === "GET" && call.reusedSocket) return this.#send(request, isRepeated);
      // A server that is shutting down also closes new connections. A load balancer sends the retry
      // to another server.
      if (isUnsent() && !isRepeated) return this.#send(request, true);
      throw this.#unreachableError(error);
    }
  }

  #headers(request: RestRequest, body: string | undefined): Headers {
    const authorization = authorizationOf(this.#config);
    return {
      accept: request.accept ?? "application/json",
      "user-agent": "sagong",
      ...(request.acceptsGzip ? { "accept-encoding": "gzip" } : {}),
      ...(body === undefined
        ? {}
        : {
            "content-type": request.contentType ?? "application/json",
            "content-length": String(Buffer.byteLength(body)),
          }),
      ...(authorization ? { authorization } : {}),
      ...(this.#config.impersonated ? userHeaders(this.#config.impersonated, "impersonate-") : {}),
    };
  }
}

/** Reads the whole body of a response. Rejects with `ConnectionError` if it is too large. */
export async function readAnswer(body: IncomingMessage, { path }: RestRequest): Promise<string> {
  const tooLarge = (): Error =>
    new ConnectionError(`Cannot read ${path}: the answer is over ${MAX_ANSWER_BYTES} bytes`);
  return (await readStream(unpack(body), MAX_ANSWER_BYTES, tooLarge)).toString("utf8");
}

function unpack(body: IncomingMessage): Readable {
  if (body.headers["content-encoding"] !== "gzip") return body;
  // If the pipeline fails, its reader gets the error.
  return pipeline(body, createGunzip(), () => {});
}

/** The wait that a busy server asks for. Undefined if the request must not be repeated. */
function retryDelayMs(
  { path, bodyStream }: RestRequest,
  { statusCode, headers }: IncomingMessage,
): number | undefined {
  // A disruption budget refuses an eviction with the same status. A drain has its own deadline.
  if (statusCode !== 429 || bodyStream || /\/pods\/[^/]+\/eviction(?:\?|$)/.test(path))
    return undefined;
  const seconds = headers["retry-after"] ?? "";
  const isShort = /^\d+$/.test(seconds) && Number(seconds) <= MAX_RETRY_AFTER_SECONDS;
  return isShort ? Number(seconds) * 1_000 : undefined;
}

export function parseAnswer(text: string, { path }: RestRequest): unknown {
  try {
    return readJson(text);
  } catch {
    throw new ConnectionError(`Cannot read ${path}: the answer is not JSON: ${text.slice(0, 200)}`);
  }
}

/**
 * Returns a function that tells whether the call is still waiting for the TLS handshake. If it is,
 * no server has seen the call.
 */
function watchHandshake(call: ClientRequest): () => boolean {
  let isWaiting = false;
  call.once("socket", (socket) => {
    if (call.reusedSocket || call.protocol !== "https:") return;
    isWaiting = true;
    socket.once("secureConnect", () => (isWaiting = false));
  });
  return () => isWaiting;
}

function createPinger(socket: WebSocket): () => void {
  let unanswered = 0;
  socket.on("pong", () => {
    unanswered = 0;
  });
  return () => {
    if (socket.isPaused) return; // A slow reader does not see the answers either.
    if (unanswered++ < MAX_UNANSWERED_PINGS) socket.ping();
    else socket.terminate();
  };
}

function authorizationOf({ token, tokenFile, basicAuth }: Kubeconfig): string | undefined {
  const bearer = tokenFile === undefined ? token : readToken(tokenFile, token);
  if (bearer) return `Bearer ${bearer}`;
  return basicAuth && `Basic ${Buffer.from(basicAuth).toString("base64")}`;
}

/** Reads the token file. Like in client-go, it has priority over a token in the kubeconfig. */
function readToken(path: string, fallback: string | undefined): string | undefined {
  try {
    return readFileSync(path, "utf8").trim() || fallback;
  } catch (error) {
    if (fallback) return fallback;
    throw new ConnectionError(`Cannot read the token of the user: ${errorText(error)}`);
  }
}

function errorOf(status: number, text: string): ApiError {
  try {
    const value: unknown = readJson(text);
    if (typeof value === "object" && value !== null && "kind" in value && value.kind === "Status") {
      return ApiError.fromStatus(value as Status); // Its kind was checked.
    }
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  return new ApiError("InternalError", text.trim() || `HTTP status ${status}`, undefined, {
    code: status,
  });
}

/**
 * The package keeps its requests from nock and msw (base/src/real/unfaked/network.ts). A test that
 * mocks another API server than one in its own process must not reach the real one.
 */
function mockableOption({ hostname }: URL): { readonly isMockable: boolean } {
  return { isMockable: hostname !== "127.0.0.1" };
}
