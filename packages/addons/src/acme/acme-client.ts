/**
 * Signed requests to an ACME server (RFC 8555). The client repeats a request only if its nonce was
 * refused. Its caller decides about all other retries.
 */
import { createPublicKey, type KeyObject } from "node:crypto";
import { once } from "node:events";
import type { IncomingHttpHeaders, IncomingMessage } from "node:http";
import { request } from "node:https";
import { type Clock, errorText, isRecord, recordOrEmpty, tryParseJson } from "@sagong/base";
import { OutgoingAgent, readStream } from "@sagong/base/real";
import { calculateJwkThumbprint, exportJWK, FlattenedSign } from "jose";
import type { AcmeSettings } from "../annotations/index.ts";

export interface AcmeResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
  /** Empty if the body is not a JSON object. */
  readonly json: Readonly<Record<string, unknown>>;
}

/** A failure of the authority, or of the connection to it. */
export class AcmeError extends Error {
  override readonly name: string = "AcmeError";
  /** Whether the same request may succeed later. */
  readonly isTransient: boolean;
  /** End of the wait that the authority asks for. */
  readonly retryAtMs: number | undefined;
  /** The type of the authority's problem document, without its prefix: `rateLimited`. */
  readonly problemType: string | undefined;
  /** The HTTP status, if the authority has refused a request. */
  readonly status: number | undefined;

  constructor(
    message: string,
    more: Partial<Pick<AcmeError, "isTransient" | "retryAtMs" | "problemType" | "status">> = {},
  ) {
    super(message.slice(0, MESSAGE_LENGTH_MAX));
    this.isTransient = more.isTransient ?? false;
    this.retryAtMs = more.retryAtMs;
    this.problemType = more.problemType;
    this.status = more.status;
  }
}

export interface AcmeClientDependencies {
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

const MESSAGE_LENGTH_MAX = 600;
const REQUEST_MS = 20_000;
/** Idle connections close before the server would close them under a request. */
const IDLE_MS = 3_000;
const RESPONSE_BYTES_MAX = 1024 * 1024;
const NONCE_TRIES_MAX = 20;
/** The wait after a rate limit without Retry-After, and the longest wait that is accepted. */
const LIMITED_MS = 3_600_000;
const LIMITED_MS_MAX = 7 * 86_400_000;

export class AcmeClient {
  readonly #settings: AcmeSettings;
  readonly #key: KeyObject;
  readonly #dependencies: AcmeClientDependencies;
  readonly #agent: OutgoingAgent;
  #directory: AcmeResponse["json"] = {};
  #accountUrl: string | undefined;
  #nonce: string | undefined;

  constructor(settings: AcmeSettings, key: KeyObject, dependencies: AcmeClientDependencies) {
    this.#settings = settings;
    this.#key = key;
    this.#dependencies = dependencies;
    this.#agent = new OutgoingAgent({ keepAlive: true, timeout: IDLE_MS, ca: settings.ca });
  }

  /** Finds or creates the key's account. Must be called before the other methods. */
  async register(): Promise<void> {
    const { server, email } = this.#settings;
    this.#directory = this.#requireSuccess(await this.#send("GET", server)).json;
    const contact = email === undefined ? [] : [`mailto:${email}`];
    const account = await this.post(this.urlOf("newAccount"), {
      termsOfServiceAgreed: true,
      contact,
    });
    this.#accountUrl = locationOf(account);
    const known = account.json["contact"];
    // Status 200 means that the account exists. The authority then ignores the request's contact.
    if (account.status === 200 && JSON.stringify(known ?? []) !== JSON.stringify(contact))
      await this.post(this.#accountUrl, { contact });
  }

  urlOf(name: "newAccount" | "newNonce" | "newOrder" | "renewalInfo"): string {
    const url = this.#directory[name];
    if (typeof url === "string") return url;
    throw new AcmeError(`${this.#settings.server} has no ${name}, expected an ACME directory`);
  }

  /** Whether the authority supports ARI (RFC 9773). */
  get hasRenewalInfo(): boolean {
    return "renewalInfo" in this.#directory;
  }

  async getRenewalInfo(id: string): Promise<AcmeResponse> {
    const url = `${this.urlOf("renewalInfo").replace(/\/$/, "")}/${id}`;
    return this.#requireSuccess(await this.#send("GET", url));
  }

  /** The text that the ingress must serve for a challenge. */
  async answerFor(token: string): Promise<string> {
    return `${token}.${await calculateJwkThumbprint(createPublicKey(this.#key))}`;
  }

  /** Without a payload, this reads a resource (POST-as-GET). Rejects with `AcmeError`. */
  async post(url: string, payload?: object): Promise<AcmeResponse> {
    const bytes = Buffer.from(payload === undefined ? "" : JSON.stringify(payload));
    const kid = this.#accountUrl;
    const signer = kid ? { kid } : { jwk: await exportJWK(createPublicKey(this.#key)) };
    for (let tries = 1; ; tries++) {
      if (this.#nonce === undefined)
        this.#requireSuccess(await this.#send("HEAD", this.urlOf("newNonce")));
      const header = { alg: "ES256", nonce: this.#nonce, url, ...signer };
      this.#nonce = undefined;
      const signed = await new FlattenedSign(bytes).setProtectedHeader(header).sign(this.#key);
      const response = await this.#send("POST", url, JSON.stringify(signed));
      if (problemTypeOf(response.json) !== "badNonce" || tries === NONCE_TRIES_MAX)
        return this.#requireSuccess(response);
    }
  }

  #requireSuccess(response: AcmeResponse): AcmeResponse {
    const { status, json } = response;
    if (status >= 200 && status < 300) return response;
    const message = `the authority answered ${describeProblem(json) ?? `with status ${status}`}`;
    const nowMs = this.#dependencies.clock.wallMs();
    const askedMs = retryAfterMs(response, nowMs) ?? 0;
    const problemType = problemTypeOf(json);
    const isLimited = status === 429 || problemType === "rateLimited";
    const waitMs = askedMs > 0 ? Math.min(askedMs, LIMITED_MS_MAX) : isLimited ? LIMITED_MS : 0;
    if (waitMs > 0)
      throw new AcmeError(message, { status, problemType, retryAtMs: nowMs + waitMs });
    throw new AcmeError(message, { status, problemType, isTransient: status >= 500 });
  }

  async #send(method: string, url: string, body?: string): Promise<AcmeResponse> {
    const { clock, signal: closing } = this.#dependencies;
    closing.throwIfAborted();
    const stop = new AbortController();
    const abort = (): void => stop.abort();
    const timer = clock.schedule(REQUEST_MS, abort);
    closing.addEventListener("abort", abort);
    try {
      const headers = { "user-agent": "sagong", "content-type": "application/jose+json" };
      const sent = request(url, { method, headers, agent: this.#agent, signal: stop.signal });
      sent.on("error", () => {}); // `once` and the response's stream report errors.
      sent.end(body);
      const [response] = (await once(sent, "response")) as [IncomingMessage];
      const text = (await readStream(response, RESPONSE_BYTES_MAX)).toString();
      this.#nonce = response.headers["replay-nonce"]?.toString() ?? this.#nonce;
      const { statusCode: status = 0 } = response;
      return { status, headers: response.headers, text, json: recordOrEmpty(tryParseJson(text)) };
    } catch (error) {
      closing.throwIfAborted();
      const why = stop.signal.aborted ? `no answer in ${REQUEST_MS / 1_000} s` : errorText(error);
      throw new AcmeError(`cannot reach ${url}: ${why}`, { isTransient: true });
    } finally {
      timer.cancel();
      closing.removeEventListener("abort", abort);
    }
  }
}

export function locationOf({ headers: { location } }: AcmeResponse): string {
  if (location) return location;
  throw new AcmeError("the authority's answer has no Location header");
}

/** Undefined if the response has no valid Retry-After header. */
export function retryAfterMs({ headers }: AcmeResponse, nowMs: number): number | undefined {
  const after = headers["retry-after"] ?? "";
  const waitMs = /^\d+$/.test(after) ? Number(after) * 1_000 : Date.parse(after) - nowMs;
  return Number.isNaN(waitMs) ? undefined : waitMs;
}

/** Formats a problem document (RFC 7807). Undefined if the value is none. */
export function describeProblem(problem: unknown): string | undefined {
  const type = problemTypeOf(problem);
  if (type === undefined || !isRecord(problem)) return undefined;
  return typeof problem["detail"] === "string" ? `${type}: ${problem["detail"]}` : type;
}

function problemTypeOf(problem: unknown): string | undefined {
  const type = isRecord(problem) ? problem["type"] : undefined;
  return typeof type === "string" ? /^urn:ietf:params:acme:error:(.*)/.exec(type)?.[1] : undefined;
}
