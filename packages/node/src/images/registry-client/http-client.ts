/**
 * HTTP client for registries. Follows redirects without sending credentials to other hosts, ends
 * responses that stall, and reuses connections.
 */
import http, { type ClientRequest, type IncomingMessage } from "node:http";
import https from "node:https";
import type { Socket } from "node:net";
import { pipeline, type Readable } from "node:stream";
import { type Clock, errorText } from "@sagong/base";
import {
  CONNECT_OPTIONS,
  OutgoingAgent,
  type OutgoingSettings,
  outgoingSettings,
  readStream,
} from "@sagong/base/real";
import { ImageError, NoConnectionError } from "../image-error.ts";

export interface HttpRequest {
  readonly url: URL;
  readonly method?: "GET" | "HEAD" | "POST" | "PUT";
  readonly headers?: Readonly<Record<string, string>>;
  /** Pass a function to create a new stream for each redirect. */
  readonly body?: string | Uint8Array | (() => Readable);
  /** Whether http:// and certificates from unknown authorities are accepted. */
  readonly isInsecure: boolean;
  readonly signal?: AbortSignal | undefined;
}

export interface ConnectTimeout {
  readonly clock: Clock;
  /** Timeout for establishing a connection, including the name lookup. */
  readonly msMax: number;
}

export interface HttpClientOptions {
  /** Without a limit, the system decides when a connection has failed, often after minutes. */
  readonly connectLimit?: ConnectTimeout;
  /** Certificate authorities and proxies. Default: this machine's settings. */
  readonly settings?: OutgoingSettings;
}

const REDIRECTS_MAX = 5;
const SILENCE_MS_MAX = 30_000;

export class HttpClient {
  readonly #settings: OutgoingSettings;
  readonly #agents: {
    readonly "http:": http.Agent;
    readonly "https:": https.Agent;
    readonly insecure: https.Agent;
  };

  /** Origins that have responded before. Later failures to connect to them count as temporary. */
  readonly #answered = new Set<string>();
  readonly #connectLimit: ConnectTimeout | undefined;

  constructor({ connectLimit, settings = outgoingSettings() }: HttpClientOptions = {}) {
    this.#connectLimit = connectLimit;
    this.#settings = settings;
    const limits = { proxyMsMax: connectLimit?.msMax };
    this.#agents = {
      "http:": new http.Agent({ keepAlive: true, ...CONNECT_OPTIONS }),
      "https:": new OutgoingAgent({ keepAlive: true, ...limits }, settings),
      insecure: new OutgoingAgent(
        { keepAlive: true, rejectUnauthorized: false, ...limits },
        settings,
      ),
    };
  }

  /**
   * Returns the response, whatever its status. Rejects with `unreachable` if there is no response.
   * The error is a `NoConnectionError` if the host was never reached.
   */
  async request(request: HttpRequest): Promise<IncomingMessage> {
    let { url, headers = {} } = request;
    for (let redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
      const answer = await this.#send({ ...request, url, headers });
      const { statusCode = 0, headers: answered } = answer;
      if (![301, 302, 303, 307, 308].includes(statusCode) || answered.location === undefined) {
        return answer;
      }
      answer.resume();
      const target = new URL(answered.location, url);
      if (target.protocol !== "https:" && !(target.protocol === "http:" && request.isInsecure)) {
        throw new ImageError(
          "refused",
          `${url.host} redirects to ${target.origin}, which is not https://`,
        );
      }
      if (target.origin !== url.origin) {
        headers = Object.fromEntries(
          Object.entries(headers).filter(([name]) => name.toLowerCase() !== "authorization"),
        );
      }
      url = target;
    }
    throw new ImageError(
      "unreachable",
      `${request.url.host} redirects more than ${REDIRECTS_MAX} times`,
    );
  }

  close(): void {
    for (const agent of Object.values(this.#agents)) agent.destroy();
  }

  #send(request: HttpRequest): Promise<IncomingMessage> {
    const { url, method = "GET", headers = {}, body, isInsecure, signal } = request;
    return new Promise((resolve, reject) => {
      const options = { method, headers: { "user-agent": "sagong", ...headers }, signal };
      const sent =
        url.protocol === "http:"
          ? this.#requestPlain(url, options)
          : https.request(url, {
              ...options,
              agent: isInsecure ? this.#agents.insecure : this.#agents["https:"],
            });
      sent.on("response", (answer) => {
        this.#answered.add(url.origin);
        resolve(answer);
      });
      sent.setTimeout(SILENCE_MS_MAX, () =>
        sent.destroy(new Error(`ETIMEDOUT: nothing came for ${SILENCE_MS_MAX / 1000} s`)),
      );
      sent.on("socket", (socket) => setConnectTimeout(socket, this.#connectLimit));
      sent.on("error", (error) =>
        reject(signal?.aborted ? signal.reason : this.#unreachableError(url, error)),
      );
      // If the pipeline fails, it destroys `sent` with the same error.
      if (typeof body !== "function") sent.end(body);
      else pipeline(body(), sent, () => undefined);
    });
  }

  #requestPlain(
    url: URL,
    { headers, ...options }: Pick<HttpRequest, "method" | "headers" | "signal">,
  ): ClientRequest {
    const target = this.#settings.plainHttpTarget(url);
    return http.request({
      ...options,
      ...target,
      headers: { ...target.headers, ...headers },
      agent: this.#agents["http:"],
    });
  }

  #unreachableError(url: URL, error: Error): ImageError {
    // An AggregateError (all addresses of a name failed) has no message of its own.
    const code = "code" in error ? String(error.code) : "";
    const message = `Cannot reach ${url.origin}: ${error.message || code}`;
    return isConnectError(error) && !this.#answered.has(url.origin)
      ? new NoConnectionError(message)
      : new ImageError("unreachable", message);
  }
}

function setConnectTimeout(socket: Socket, limit: ConnectTimeout | undefined): void {
  if (!limit || !socket.connecting) return;
  const { clock, msMax } = limit;
  const timer = clock.schedule(msMax, () => {
    const error = new Error(`no connection within ${msMax / 1000} s`);
    socket.destroy(Object.assign(error, { syscall: "connect" }));
  });
  for (const event of ["connect", "close"]) socket.once(event, () => timer.cancel());
}

/** Reads a whole small response. Rejects if it has more than `bytesMax` bytes. */
export async function readResponseBody(
  answer: IncomingMessage,
  bytesMax: number,
  from: string,
): Promise<Buffer> {
  try {
    return await readStream(
      answer,
      bytesMax,
      () => new ImageError("refused", `${from} answers with more than ${bytesMax} bytes`),
    );
  } catch (error) {
    throw error instanceof ImageError
      ? error
      : new ImageError("unreachable", `${from}: ${errorText(error)}`);
  }
}

/** Whether the error occurred while connecting, which includes the DNS lookup. */
function isConnectError(error: unknown): boolean {
  if (error instanceof AggregateError) return error.errors.every(isConnectError);
  const { syscall } = error as NodeJS.ErrnoException;
  return syscall === "connect" || syscall === "getaddrinfo";
}
