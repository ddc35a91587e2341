/**
 * Plain HTTP on the client port: health, version and metrics with etcd's paths, statuses and
 * headers, and the JSON gateway below `/v3`. The handler has no state except its counters. All
 * responses come from `HttpSource`, the metrics registry and the gateway.
 */
import {
  type Counter,
  encodeUtf8,
  errorText,
  type Logger,
  type MetricsRegistry,
  PROMETHEUS_TEXT,
} from "@sagong/base";
import type { HttpHandler, HttpRequest, HttpResponse, JsonGateway } from "@sagong/rpc";
import type { Caller } from "../authentication/authenticator.ts";
import { StoreError } from "../errors/store-error.ts";
import {
  checkHealth,
  type HealthSource,
  type Probe,
  probeCheckNames,
  runProbe,
} from "./health-checks.ts";
import { type AcceptSocket, answerOverSocket, isWebSocketUpgrade } from "./gateway-socket.ts";
import type { LoadReport } from "./load-report.ts";
import type { Profiles } from "./profiles.ts";
import type { WebAccess } from "./cors-and-host-whitelist.ts";

export interface HttpSource extends HealthSource {
  /** Rejects with `StoreError` if the caller may not see it. */
  load(caller: Caller): Promise<LoadReport>;
  version(): {
    readonly etcdserver: string;
    readonly etcdcluster: string;
    readonly storage: string;
  };
}

export interface HttpHandlerOptions {
  readonly source: HttpSource;
  readonly metrics: MetricsRegistry;
  readonly logger: Logger;
  /** Values for `/debug/vars`. */
  readonly variables?: () => Readonly<Record<string, unknown>>;
  /** Defined for a metrics listener. */
  readonly metricsAccess?: WebAccess;
  /** Undefined for a metrics listener, which serves nothing else (etcd's --listen-metrics-urls). */
  readonly client?: {
    /** Undefined if the gateway is disabled (`--enable-grpc-gateway=false`). */
    readonly gateway?: JsonGateway | undefined;
    /** Allows the gateway's clients to use WebSockets. Without it, they can use only HTTP. */
    readonly sockets?: {
      readonly accept: AcceptSocket;
      readonly maxMessageBytes: number;
    };
    readonly access: WebAccess;
    /** Defined if profiles are enabled (`--enable-pprof`). */
    readonly profiles?: Profiles | undefined;
  };
}

export function createHttpHandler(options: HttpHandlerOptions): HttpHandler {
  const routes = new Routes(options);
  return (request, response) => {
    routes.answer(request, response).then(
      (answer) => answer && send(request, response, answer),
      (error: unknown) => {
        options.logger.error("HTTP request failed", { error: errorText(error) });
        send(request, response, textReply(500, "Internal Server Error\n"));
      },
    );
  };
}

interface HttpReply {
  readonly status: number;
  readonly contentType: string;
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>>;
}

/**
 * All served routes. Each route includes its subpaths, and needs a row in docs/operate/access.md.
 */
export const HTTP_ROUTES: readonly string[] = [
  "/v3",
  "/v3beta",
  "/debug/load",
  "/debug/pprof",
  "/debug/vars",
  "/version",
  "/health",
  "/metrics",
  "/livez",
  "/readyz",
];

const TEXT = "text/plain; charset=utf-8";
const NO_SNIFF = { "x-content-type-options": "nosniff" };
const PROFILES_PATH = "/debug/pprof/";
const PROFILE_SECONDS = { usual: 30, most: 300 } as const;
/** The gateway's paths, including those of etcd 3.3. */
const GATEWAY_PATH = /^\/v3(?:beta)?(?=\/)/;

class Routes {
  readonly #options: HttpHandlerOptions;
  readonly #successes: Counter;
  readonly #failures: Counter;
  /** The failure reason last logged for each health check path. */
  readonly #reported = new Map<string, string>();

  constructor(options: HttpHandlerOptions) {
    this.#options = options;
    this.#successes = options.metrics.counter({
      name: "etcd_server_health_success",
      help: "The total number of successful health checks",
    });
    this.#failures = options.metrics.counter({
      name: "etcd_server_health_failures",
      help: "The total number of failed health checks",
    });
  }

  /** Returns undefined if another component has already taken over the response. */
  async answer(request: HttpRequest, response: HttpResponse): Promise<HttpReply | undefined> {
    const url = parseUrl(request.url);
    if (!url) return textReply(400, "400 Bad Request\n");
    const [, first = "", check] = url.pathname.split("/");
    const { client, metricsAccess } = this.#options;
    const isListed = HTTP_ROUTES.some((route) => `${url.pathname}/`.startsWith(`${route}/`));
    const website = (client?.access ?? metricsAccess)?.checkWebsiteRequest(request);
    if (website !== undefined) return textReply(403, `${website}\n`);
    if (client) {
      const refusal = client.access.admit(request, response);
      if (refusal !== undefined) return textReply(421, refusal);
      if (request.method === "OPTIONS") return { status: 200, contentType: TEXT, body: "" };
    }
    if (!isListed) return textReply(404, "404 page not found\n");
    if (client) {
      if (client.gateway && GATEWAY_PATH.test(url.pathname)) {
        const path = url.pathname.replace(GATEWAY_PATH, "/v3");
        const { gateway, sockets } = client;
        if (sockets && isWebSocketUpgrade(request)) {
          await answerOverSocket(path, request, { gateway, ...sockets });
          return undefined;
        }
        await client.gateway.answer(path, request, response);
        return undefined;
      }
      if (client.profiles && url.pathname.startsWith(PROFILES_PATH)) {
        if (!client.access.mayProfile(request)) {
          return textReply(
            403,
            "Profiles of a store with guarded keys need a client certificate\n",
          );
        }
        return rejectUnlessGet(request) ?? (await profile(client.profiles, url));
      }
      // Without the gateway, no names of keys are served over HTTP.
      if (client.gateway && url.pathname === "/debug/load") {
        return rejectUnlessGet(request) ?? this.#load(request);
      }
      if (url.pathname === "/version") {
        return rejectUnlessGet(request) ?? jsonReply(this.#options.source.version());
      }
      if (url.pathname === "/debug/vars") {
        return rejectUnlessGet(request) ?? jsonReply(this.#options.variables?.() ?? {});
      }
    }
    if (url.pathname === "/health") return rejectUnlessGet(request) ?? this.#health(url);
    if (url.pathname === "/metrics") return rejectUnlessGet(request) ?? this.#metrics();
    if (first === "livez" || first === "readyz") {
      const known = check === undefined || probeCheckNames(first).includes(check);
      if (known && url.pathname.split("/").length <= 3) {
        return rejectUnlessGet(request) ?? this.#probe(first, url, check);
      }
    }
    return textReply(404, "404 page not found\n");
  }

  async #load({ headers: { authorization }, peerIdentity }: HttpRequest): Promise<HttpReply> {
    const metadata = authorization === undefined ? {} : { authorization };
    try {
      return jsonReply(await this.#options.source.load({ metadata, peerIdentity }));
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      return textReply(error.status === "unavailable" ? 503 : 403, `${error.message}\n`);
    }
  }

  async #health(url: URL): Promise<HttpReply> {
    const excluded = new Set(url.searchParams.getAll("exclude").filter((name) => name !== ""));
    const serializable = url.searchParams.get("serializable") === "true";
    const health = await checkHealth(this.#options.source, { excluded, serializable });
    const isComplete = excluded.size === 0 && !serializable;
    if (isComplete || !health.healthy) this.#logFailureOnce(url.pathname, health.reason);
    const body = JSON.stringify({ health: String(health.healthy), reason: health.reason });
    if (health.healthy) {
      this.#successes.increment();
      return { status: 200, contentType: TEXT, body };
    }
    this.#failures.increment();
    return textReply(503, `${body}\n`);
  }

  async #probe(probe: Probe, url: URL, check: string | undefined): Promise<HttpReply> {
    const excluded = check === undefined ? url.searchParams.getAll("exclude") : [];
    const names = new Set(check === undefined ? probeCheckNames(probe) : [check]);
    for (const name of excluded) names.delete(name);
    const result = await runProbe(probe, this.#options.source, names);
    for (const { name, ok } of result.outcomes) this.#recordCheck(probe, name, ok);
    const isComplete = excluded.length === 0;
    if (isComplete || !result.healthy)
      this.#logFailureOnce(url.pathname, result.healthy ? "" : result.lines);
    if (!result.healthy) {
      return textReply(503, `${result.lines}\n`);
    }
    const verbose = url.searchParams.has("verbose") ? result.lines : "";
    return textReply(200, `${verbose}ok\n`);
  }

  /**
   * Logs why checks of this path fail. Each reason is logged once until the result changes, because
   * probes may arrive many times per second. The reason is empty if all checks succeed.
   */
  #logFailureOnce(path: string, reason: string): void {
    if (reason === (this.#reported.get(path) ?? "")) return;
    this.#reported.set(path, reason);
    if (reason !== "") this.#options.logger.warn("health check failed", { path, reason });
  }

  #recordCheck(type: Probe, name: string, ok: boolean): void {
    const { metrics } = this.#options;
    const status = ok ? "success" : "error";
    metrics
      .gauge(
        { name: "etcd_server_healthcheck", help: "The result of each kind of healthcheck." },
        { type, name },
      )
      .set(ok ? 1 : 0);
    metrics
      .counter(
        {
          name: "etcd_server_healthchecks_total",
          help: "The total number of each kind of healthcheck.",
        },
        { type, name, status },
      )
      .increment();
  }

  #metrics(): HttpReply {
    const scrapes = {
      name: "promhttp_metric_handler_requests_total",
      help: "Scrapes by HTTP status.",
    };
    this.#options.metrics.counter(scrapes, { code: "200" }).increment();
    return {
      status: 200,
      contentType: PROMETHEUS_TEXT,
      body: this.#options.metrics.render(),
    };
  }
}

async function profile(profiles: Profiles, url: URL): Promise<HttpReply> {
  const name = url.pathname.slice(PROFILES_PATH.length);
  if (name === "")
    return textReply(200, "profile?seconds=30  (.cpuprofile)\nheap  (.heapprofile)\n");
  if (name !== "profile" && name !== "heap") return textReply(404, `Unknown profile: ${name}\n`);
  const text = url.searchParams.get("seconds") ?? String(PROFILE_SECONDS.usual);
  const seconds = Number(text);
  if (!(seconds > 0 && seconds <= PROFILE_SECONDS.most)) {
    return textReply(400, `seconds is ${text}, expected a number up to ${PROFILE_SECONDS.most}\n`);
  }
  const found = name === "heap" ? await profiles.heap() : await profiles.processor(seconds * 1_000);
  if (found === undefined) return textReply(503, "Another profile is being taken\n");
  const file = name === "heap" ? "store.heapprofile" : "store.cpuprofile";
  const headers = { "content-disposition": `attachment; filename="${file}"` };
  return { status: 200, contentType: "application/json", body: found, headers };
}

function jsonReply(value: unknown): HttpReply {
  return { status: 200, contentType: "application/json", body: JSON.stringify(value) };
}

function rejectUnlessGet(request: HttpRequest): HttpReply | undefined {
  if (request.method === "GET" || request.method === "HEAD") return undefined;
  return { ...textReply(405, "Method Not Allowed\n"), headers: { ...NO_SNIFF, allow: "GET" } };
}

function textReply(status: number, body: string): HttpReply {
  return { status, contentType: TEXT, body, headers: NO_SNIFF };
}

function parseUrl(text: string): URL | undefined {
  try {
    return new URL(text, "http://store");
  } catch {
    return undefined; // The request line is not a valid URL. The caller answers with 400.
  }
}

function send(request: HttpRequest, response: HttpResponse, answer: HttpReply): void {
  const body = encodeUtf8(answer.body);
  response.statusCode = answer.status;
  for (const [name, value] of Object.entries(answer.headers ?? {})) response.setHeader(name, value);
  response.setHeader("content-type", answer.contentType);
  response.setHeader("content-length", String(body.length));
  response.end(request.method === "HEAD" ? undefined : body);
}
