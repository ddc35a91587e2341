/**
 * The HTTPS server. Every request passes through the same steps:
 *
 *   parse URL ▶ count in flight ▶ authenticate ▶ audit log ▶ fair queue ▶ authorize
 *     ▶ document (discovery, OpenAPI, metrics)
 *     ▶ resource: read body ▶ registry ▶ response
 *
 * Every error is sent as a Status. Every request except watches and logs ends within the request
 * timeout. HTTP/1.1 and HTTP/2 share one port.
 */
import { randomUUID } from "node:crypto";
import { setMaxListeners } from "node:events";
import {
  ApiError,
  certificateRevoked,
  isApiError,
  methodNotAllowed,
  resourceNotKnownYetError,
  notServedError,
  type User,
} from "@sagong/api";
import { errorText, HealthMetrics, hostAndPort, MetricsRegistry } from "@sagong/base";
import { registerBuildInfo, registerProcessMetrics } from "@sagong/base/real";
import { type FlagTexts, ZPages } from "@sagong/client/controller";
import type { KeyPair } from "@sagong/client/pki";
import {
  createHttpServer,
  type HttpHandler,
  type HttpRequest,
  type HttpResponse,
  type RpcServer,
  type Transport,
} from "@sagong/rpc";
import type { RequestAudit } from "../audit/request-audit.ts";
import { ANONYMOUS } from "../authentication/anonymous.ts";
import type { AuthenticatorChain } from "../authentication/authenticator.ts";
import { dropExpiredCertificate } from "../authentication/client-certificate.ts";
import { defaultAuthentication } from "../authentication/default-authentication.ts";
import { impersonate } from "../authentication/impersonation.ts";
import { REQUEST_TIMEOUT_MS } from "../registry/write-queues.ts";
import { authorize, buildAttributes } from "./authorize.ts";
import { type AuditableRequest, beginAudit } from "./begin-audit.ts";
import { DiscoveryDocuments } from "./discovery-documents.ts";
import { handleDocument, handleHealth, sendVersion } from "./handle-document.ts";
import { sendResolvedMoment, handleHistoryRequest, noHistoryError } from "./handle-past.ts";
import { sendBodyParts } from "./http-exchange.ts";
import { DEFAULT_LIMITS, FAIR_LIMITS, InFlightLimiter, type InFlightLimits } from "./in-flight.ts";
import { joinControlPlane } from "./join-control-plane.ts";
import { RequestMetrics } from "./metrics/request-metrics.ts";
import { sendRecentChanges } from "./recent-changes.ts";
import { OWN_PATHS } from "./own-paths.ts";
import { RequestContext } from "./request-context.ts";
import { requestTimeoutMs, withDeadline } from "./request-deadline.ts";
import { metricLabelsOf, type RequestRoute, requestRoute } from "./request-route.ts";
import { RequestSignal } from "./request-signal.ts";
import { handleResource } from "./resource-handler.ts";
import { errorMedia, encodeValue } from "./send-response.ts";
import type { ApiServerDependencies, HandlerDependencies } from "./server-parts.ts";
import { SharedDelay } from "./shared-delay.ts";
import { acquireRequestSeats } from "./take-seat.ts";
import { handleTransaction } from "./transaction/handle-transaction.ts";

export interface ApiServerListenOptions {
  readonly host: string;
  /** A second address of this machine to listen on, with the same port. */
  readonly secondHost?: string | undefined;
  /** Address at which clients elsewhere reach the server. Default: `host`. */
  readonly advertised?: string | undefined;
  readonly port: number;
  /**
   * A second port on `host`. If another program has taken this port, the server runs without it.
   */
  readonly extraPort?: number | undefined;
  /** `current` is called for each handshake, so that a renewed certificate is used. */
  readonly tls: KeyPair & { readonly ca: string; readonly current?: () => KeyPair };
  readonly tlsMinVersion?: "TLSv1.2" | "TLSv1.3" | undefined;
  readonly version: string;
  readonly emulatedVersion?: string | undefined;
  /** The flags that /flagz shows. Default: none. */
  readonly flags?: FlagTexts | undefined;
  /** Transport for HTTP/2. Default: `DEFAULT_TRANSPORT`. */
  readonly transport?: Transport | undefined;
  /** Default: the limits of kube-apiserver. */
  readonly limits?: InFlightLimits | undefined;
  readonly requestTimeoutMs?: number | undefined;
}

/**
 * The time that short requests get to finish when the server stops. Clients then receive their
 * write results and need not retry. The supervisor waits longer than this before it kills the
 * server.
 */
const FINISH_MS = 5_000;
/** Time that cancelled requests get to send their response before the server closes. */
const CLOSE_GRACE_MS = 500;
/**
 * Pause after each write of a watch response, to collect more events. Allows at most 100 writes per
 * second.
 */
const WATCH_PAUSE_MS = 10;
/** Maximum length of a client's audit id. Longer ones are truncated. */
const MAX_AUDIT_ID_CHARACTERS = 1_024;

export class ApiServer {
  /** One server per address. */
  readonly #servers: readonly RpcServer[];
  readonly #options: Omit<ApiServerListenOptions, "tls">;
  readonly #dependencies: HandlerDependencies;
  readonly #documents: DiscoveryDocuments;
  readonly #authenticator: AuthenticatorChain;
  readonly #inFlight: InFlightLimiter;
  readonly #metrics: RequestMetrics;
  /** Ends watches and other long requests. */
  readonly #longRequestsAbort = new AbortController();
  /** Cancels all requests. */
  readonly #closing = new AbortController();

  private constructor(
    servers: readonly RpcServer[],
    options: Omit<ApiServerListenOptions, "tls">,
    dependencies: ApiServerDependencies,
  ) {
    this.#servers = servers;
    this.#options = options;
    const { metrics = new MetricsRegistry() } = dependencies;
    this.#dependencies = {
      ...dependencies,
      metrics,
      healthMetrics: new HealthMetrics(),
      zpages: new ZPages({
        component: "apiserver",
        paths: ["/healthz", "/livez", "/metrics", "/readyz", "/version"],
        flags: options.flags,
        emulatedVersion: options.emulatedVersion,
        clock: dependencies.clock,
      }),
      watchPause: new SharedDelay(dependencies.clock, WATCH_PAUSE_MS),
    };
    const { authenticator, tokens } = dependencies;
    this.#authenticator = authenticator ?? defaultAuthentication(tokens);
    // Each running request adds a listener, and removes it when it ends.
    setMaxListeners(0, this.#longRequestsAbort.signal, this.#closing.signal);
    this.#metrics = new RequestMetrics(metrics);
    this.#inFlight = new InFlightLimiter(
      dependencies.fairness ? FAIR_LIMITS : (options.limits ?? DEFAULT_LIMITS),
      metrics,
    );
    registerProcessMetrics(metrics, dependencies.clock);
    registerBuildInfo(metrics);
    const { advertised = options.host, port } = options;
    this.#documents = new DiscoveryDocuments({
      catalogue: dependencies.registry.catalogue,
      schema: dependencies.schema,
      aggregated: dependencies.aggregation?.apis,
      openId: dependencies.openId,
      address: hostAndPort(advertised, port),
    });
  }

  static async listen(
    options: ApiServerListenOptions,
    dependencies: ApiServerDependencies,
  ): Promise<ApiServer> {
    const {
      host,
      secondHost,
      port,
      extraPort,
      tls,
      tlsMinVersion: minVersion,
      transport,
    } = options;
    // Set before the server can accept its first connection.
    let self: ApiServer | undefined;
    const create = (): RpcServer =>
      createHttpServer({
        transport,
        upgrades: true,
        handler: (request, response) => {
          if (self !== undefined) void self.#handle(request, response);
        },
        // Certificates are optional, because health checks work without one. Each request is
        // authenticated separately.
        tls: {
          key: tls.key,
          cert: tls.cert,
          ...(tls.current ? { current: tls.current } : {}),
          protocol: minVersion && { minVersion },
          clientCa: tls.ca,
          clientCertificate: "optional",
        },
      });
    const servers = [create()];
    const bound = await servers[0]?.listen({ host, port });
    if (secondHost !== undefined) {
      const second = create();
      await second.listen({ host: secondHost, port: bound?.port ?? port }).catch(async (error) => {
        await servers[0]?.close(0);
        throw error;
      });
      servers.push(second);
    }
    if (extraPort !== undefined) {
      const extra = create();
      await extra.listen({ host, port: extraPort }).then(
        () => servers.push(extra),
        (error: unknown) =>
          dependencies.logger.warn("cannot listen on the extra port", { error: errorText(error) }),
      );
    }
    self = new ApiServer(servers, { ...options, port: bound?.port ?? port }, dependencies);
    return self;
  }

  /** A server without a port, for simulations. */
  static inProcess(dependencies: ApiServerDependencies): {
    readonly handle: HttpHandler;
    close(): Promise<void>;
  } {
    const self = new ApiServer([], { host: "127.0.0.1", port: 0, version: "test" }, dependencies);
    return {
      handle: (request, response) => void self.#handle(request, response),
      close: () => self.close(),
    };
  }

  get port(): number {
    return this.#options.port;
  }

  async close(): Promise<void> {
    const reason = new Error("the server is shutting down");
    this.#longRequestsAbort.abort(reason);
    const { clock } = this.#dependencies;
    const limit = clock.schedule(FINISH_MS, () => this.#closing.abort(reason));
    const graceMs = FINISH_MS + CLOSE_GRACE_MS;
    await Promise.all(this.#servers.map((server) => server.close(graceMs)));
    limit.cancel();
    this.#closing.abort(reason);
    this.#documents.close();
  }

  /** Never rejects: errors are sent as a Status. */
  async #handle(request: HttpRequest, response: HttpResponse): Promise<void> {
    const { clock, registry } = this.#dependencies;
    const startMs = clock.monotonicMs();
    let end = new RequestSignal(request, this.#closing.signal);
    let route: RequestRoute | undefined;
    let exchange: RequestExchange | undefined;
    let leave: (() => void) | undefined;
    try {
      const auditId = (request.headers["audit-id"] ?? randomUUID()).slice(
        0,
        MAX_AUDIT_ID_CHARACTERS,
      );
      response.setHeader("audit-id", auditId);
      response.setHeader("cache-control", "no-cache, private");
      route = requestRoute(request, registry);
      if (route.kind === "long") end = new RequestSignal(request, this.#longRequestsAbort.signal);
      leave = this.#inFlight.enter(route.kind);
      exchange = {
        request,
        response,
        route,
        end,
        auditId,
        audit: undefined,
        leaveSeat: undefined,
        queuedMs: undefined,
      };
      const handled = this.#route(exchange);
      if (route.kind === "long") await handled;
      else {
        const maxMs = this.#options.requestTimeoutMs ?? REQUEST_TIMEOUT_MS;
        await withDeadline(handled, {
          clock,
          abort: end,
          timeoutMs: requestTimeoutMs(route.url, maxMs),
        });
      }
    } catch (error) {
      await this.#sendError(request, response, error, exchange?.audit);
    } finally {
      leave?.();
      exchange?.leaveSeat?.();
      exchange?.audit?.recordResponseEnd(response.statusCode);
      end.release();
      const seconds = route?.kind === "long" ? undefined : (clock.monotonicMs() - startMs) / 1_000;
      this.#metrics.record({
        ...metricLabelsOf(request, route),
        code: response.statusCode,
        seconds,
        queuedSeconds: exchange?.queuedMs === undefined ? undefined : exchange.queuedMs / 1_000,
      });
    }
  }

  async #sendError(
    request: HttpRequest,
    response: HttpResponse,
    error: unknown,
    audit: RequestAudit | undefined,
  ): Promise<void> {
    if (response.headersSent) {
      response.destroy();
      return;
    }
    const known = isApiError(error)
      ? error
      : new ApiError("InternalError", `Internal error occurred: ${errorText(error)}`);
    if (!isApiError(error)) {
      this.#dependencies.logger.error("request failed unexpectedly", {
        path: request.url,
        error: error instanceof Error ? (error.stack ?? error.message) : String(error),
      });
    }
    const retry = known.details?.retryAfterSeconds;
    if (retry !== undefined) response.setHeader("retry-after", String(retry));
    const media = errorMedia(request.headers["accept"], this.#dependencies.schema);
    response.setHeader("content-type", media.contentType);
    const status = known.toStatus();
    audit?.recordResponse(status);
    const parts = encodeValue(media, status);
    await sendBodyParts(response, { code: known.code, parts, request });
  }

  /**
   * Authenticates the request and starts its audit entry. Rejects with `ApiError` Unauthorized, and
   * records that rejection in the audit log too.
   */
  async #authenticate(exchange: RequestExchange): Promise<User> {
    let sender: User | undefined;
    const { expiresMs } = exchange.request.peerIdentity ?? {};
    const nowMs = this.#dependencies.clock.wallMs();
    const request = dropExpiredCertificate(exchange.request, nowMs);
    try {
      sender = await this.#authenticator.authenticate(request);
      if (expiresMs !== undefined)
        this.#metrics.recordCertificateLifetime((expiresMs - nowMs) / 1_000);
      return sender;
    } finally {
      exchange.audit = beginAudit(this.#dependencies.audit, sender, exchange);
      exchange.audit?.recordReceived();
    }
  }

  async #route(exchange: RequestExchange): Promise<void> {
    const { request, response, route, end } = exchange;
    const { url, info, verb } = route;
    const { isRevoked } = this.#dependencies;
    if (isRevoked?.(request.peerIdentity?.serialNumber ?? "")) throw certificateRevoked();
    const sender = await this.#authenticate(exchange);
    const { audit, auditId } = exchange;
    if (!info && (await handleHealth(exchange, this.#dependencies))) return;
    if (url.path === OWN_PATHS.join && !route.past) {
      return joinControlPlane(this.#dependencies.keySharing, { request, response, user: sender });
    }
    const { authorizer } = this.#dependencies.registry;
    const acting = impersonate(sender, request, () => ({
      authorizer,
      attributes: buildAttributes(request, route),
    }));
    const { user, constraint } = acting ? await acting : { user: sender };
    if (acting) audit?.recordImpersonation(user, constraint);
    const { clock, fairness, registry } = this.#dependencies;
    // Long-running requests other than watches need no seat, because they cost the API server
    // little.
    if (fairness && (route.kind !== "long" || verb === "watch")) {
      const { method } = request;
      const leave = acquireRequestSeats(fairness, registry, { method, response, route, end, user });
      const sinceMs = leave instanceof Promise ? clock.monotonicMs() : undefined;
      exchange.leaveSeat = leave instanceof Promise ? await leave : leave;
      if (sinceMs !== undefined) exchange.queuedMs = clock.monotonicMs() - sinceMs;
    }
    exchange.queuedMs ??= 0;
    if (url.path === "/version" || url.path === "/version/")
      return sendVersion(exchange, this.#options.version, this.#options.emulatedVersion);
    if (route.past && url.path === "" && user !== ANONYMOUS) {
      return sendResolvedMoment(route.past, { request, response, past: this.#dependencies.past });
    }
    if (url.path === OWN_PATHS.changes && !route.past && user !== ANONYMOUS) {
      const { signal } = end;
      return sendRecentChanges({ request, response, url, user, signal }, this.#dependencies);
    }
    if (url.path === OWN_PATHS.transaction && !route.past && user !== ANONYMOUS) {
      const server = this.#dependencies;
      const { signal } = end;
      return handleTransaction({ request, response, url, user, server, signal, auditId });
    }
    const refusal = authorize(authorizer, user, { request, route, audit });
    if (refusal) await refusal;
    const { aggregation } = this.#dependencies;
    const remote = aggregation?.apis.findAt(url.path);
    if (remote) {
      if (route.past && info) throw noHistoryError(info.resource);
      const { signal } = end;
      return aggregation?.forward({ request, response, url, user, signal }, remote);
    }
    if (!info && (await handleDocument(exchange, this.#documents, this.#dependencies))) return;
    if (!info || !route.resource) {
      if (info && route.isStarting) throw resourceNotKnownYetError();
      throw notServedError();
    }
    if (!verb) throw methodNotAllowed();
    const preparing = this.#dependencies.prepareGroup?.(info.group);
    if (preparing) await preparing;
    const { resource } = route;
    const server = this.#dependencies;
    const call = new RequestContext(
      { request, response, url, info, user, resource, server, audit },
      exchange,
    );
    audit?.setAnnotationSource(call.notes);
    await (route.past ? handleHistoryRequest(call, verb, route.past) : handleResource(call, verb));
  }
}

interface RequestExchange extends AuditableRequest {
  readonly response: HttpResponse;
  readonly end: RequestSignal;
  /** Set when the sender is known. */
  audit: RequestAudit | undefined;
  leaveSeat: (() => void) | undefined;
  /** Time that the request has waited for its priority level. Undefined until it has a seat. */
  queuedMs: number | undefined;
}
