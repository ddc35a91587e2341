/** Handles a request: finds its route, sends it to the service, and forwards the response. */
import { errorText, type Random, randomFraction, TaskGroup } from "@sagong/base";
import type { Backend, ForwardAction, Login, Mirror, Route } from "../routes/route.ts";
import { choosesCanary } from "../routes/choose-canary.ts";
import { EXPRESSION_PATH_MAX } from "../routes/expression-match.ts";
import { expandUrl, rewriteRequest } from "../routes/rewrite-path.ts";
import { admitsClient } from "../routes/protect-route.ts";
import type { RouteTable } from "../routes/route-table.ts";
import { applyPathChange, type PortPair, redirectTarget } from "../routes/change-path.ts";
import type { UpstreamResponse, UpstreamRequest } from "./endpoint-response.ts";
import { ServiceClient, type ServiceClientParts } from "./service-client.ts";
import { Cancellation } from "./cancellation.ts";
import { BasicAuth, challengeOf } from "./basic-auth.ts";
import { limitBody } from "./limit-body.ts";
import { copyRequest } from "./mirror-request.ts";
import type { Exchange } from "./exchange.ts";
import { applyHeaderChange, fieldLine, requestLines } from "./forwarded-headers.ts";
import { type ErrorResponse, RequestHead } from "./request-head.ts";
import {
  respondWithBody,
  respondWithRedirect,
  respondWithText,
  pipeUpgradedStreams,
} from "./write-response.ts";

export interface RequestHandlerParts extends ServiceClientParts {
  /** Undefined until the informers have synced. */
  readonly table: () => RouteTable | undefined;
  /** The ports that clients connect to, in addition to 80 and 443. */
  readonly doors: () => readonly PortPair[];
  readonly reserved: ReservedPaths | undefined;
  readonly random: Random;
}

/** Paths that prove the ownership of a host. An add-on sees their GET requests before any route. */
export interface ReservedPaths {
  readonly prefix: string;
  /** `rest` is the path after the prefix. Undefined if the host has no owner. */
  find(host: string, rest: string): Promise<Reservation | undefined>;
}

export interface Reservation {
  /** The host's owner. */
  readonly namespace: string;
  /** The add-on's own response. */
  readonly body: string | undefined;
}

interface Forwarding {
  readonly route: Route;
  readonly action: ForwardAction;
  /** The rewritten path with its query. */
  readonly target?: string;
}

/** Maximum number of concurrent copies for mirrors. Each may contain a body. */
const COPIES_MAX = 256;
/** Timeout for the response of a mirror. */
const COPY_MS = 60_000;

const NO_MIRRORS: readonly Mirror[] = [];

const NOT_FOUND = "no ingress or route matches this host and path";
const NO_CHALLENGE = "there is no such challenge";
const NOT_LISTED = "the ingress does not accept requests from your address";
const NOWHERE = "the route has no existing service that it may use";
const LATE = "the service did not respond within the timeout of its route";
const TOO_LARGE = { status: 413, text: "the body is larger than the ingress allows" };
const TOO_LONG = { status: 414, text: "the path is too long for a regular expression" };
const NO_LOGIN = { status: 401, text: "the ingress needs a user and a password" };
const BUSY = { status: 429, text: "too many passwords wait for their check" };

export class RequestHandler {
  readonly #parts: RequestHandlerParts;
  readonly #asker: ServiceClient;
  readonly #copies: TaskGroup;
  readonly #basicAuth = new BasicAuth();

  constructor(parts: RequestHandlerParts) {
    this.#parts = parts;
    this.#asker = new ServiceClient(parts);
    this.#copies = new TaskGroup((error) => {
      parts.logger.error("request was not mirrored", { error: errorText(error) });
    });
  }

  /** Answers a request, now or later. */
  handle(exchange: Exchange): void {
    const head = RequestHead.read(exchange);
    if ("text" in head) return respondWithText(exchange, head);
    const { reserved, logger } = this.#parts;
    if (!reserved || !head.path.startsWith(reserved.prefix) || head.method !== "GET")
      return this.#route(exchange, head);
    this.#answerChallenge(exchange, head, reserved).catch((error: unknown) => {
      logger.error("cannot answer a challenge", { error: errorText(error) });
      respondWithText(exchange, { status: 500, text: "the ingress cannot answer the challenge" });
    });
  }

  /**
   * Gives the add-on's response, whatever protects the host's routes. Without one, only the namespace
   * that owns the host may answer.
   */
  async #answerChallenge(
    exchange: Exchange,
    head: RequestHead,
    paths: ReservedPaths,
  ): Promise<void> {
    const found = await paths.find(head.host, head.path.slice(paths.prefix.length));
    if (found?.body !== undefined) return respondWithBody(exchange, 200, found.body);
    if (found && this.#parts.table()?.find(head)?.origin.namespace !== found.namespace)
      return respondWithText(exchange, { status: 404, text: NO_CHALLENGE });
    this.#route(exchange, head);
  }

  #route(exchange: Exchange, head: RequestHead): void {
    const table = this.#parts.table();
    if (!table)
      return respondWithText(exchange, {
        status: 503,
        text: "the ingress is starting: ingresses and routes are not loaded yet",
      });
    const route = table.find(head);
    if (!route) return respondWithText(exchange, { status: 404, text: NOT_FOUND });
    const { action, clients, login, bodyBytes, cors } = route;
    if (clients && !admitsClient(clients, exchange.peer))
      return respondWithText(exchange, { status: 403, text: NOT_LISTED });
    if (cors && action.type !== "refuse") {
      const { headers, isPreflight } = cors(head);
      exchange.responseHeaders = headers;
      // Browsers send no password with a preflight request.
      if (isPreflight) return respondWithBody(exchange, 204, "");
    }
    // These answers need no password. A browser must not send one before the redirect to HTTPS.
    if (action.type === "refuse" || action.type === "redirect")
      return this.#act(exchange, head, route);
    if (route.match.path.expression && head.path.length > EXPRESSION_PATH_MAX)
      return respondWithText(exchange, TOO_LONG);
    if (bodyBytes !== undefined && (exchange.length ?? 0) > bodyBytes)
      return respondWithText(exchange, TOO_LARGE);
    if (!login) return this.#act(exchange, head, route);
    this.#actAfterLogin(exchange, head, { route, login }).catch((error: unknown) => {
      this.#parts.logger.error("cannot check a password", { error: errorText(error) });
      respondWithText(exchange, { status: 500, text: "the ingress cannot check the password" });
    });
  }

  async #actAfterLogin(
    exchange: Exchange,
    head: RequestHead,
    { route, login }: { readonly route: Route; readonly login: Login },
  ): Promise<void> {
    const client = new Cancellation();
    exchange.onEnd = () => client.cancel();
    const { namespace = "" } = route.origin;
    const result = await this.#basicAuth.check(
      head.header("authorization"),
      login.users,
      namespace,
    );
    if (client.isCancelled) return;
    if (result === "accepted") return this.#act(exchange, head, route);
    if (result === "busy") return respondWithText(exchange, BUSY, fieldLine("retry-after", "1"));
    respondWithText(exchange, NO_LOGIN, fieldLine("www-authenticate", challengeOf(login.realm)));
  }

  #act(exchange: Exchange, head: RequestHead, route: Route): void {
    const { action } = route;
    switch (action.type) {
      case "refuse":
        return respondWithText(exchange, action);
      case "fail":
        return respondWithText(exchange, { status: 500, text: NOWHERE });
      case "redirect": {
        const location = redirectTarget(head, action, {
          prefix: route.match.path.value,
          doors: this.#parts.doors(),
        });
        return respondWithRedirect(
          exchange,
          { status: action.status, location },
          action.responseHeaders,
        );
      }
      case "redirectToUrl": {
        const location = expandUrl(head, action.url, route.match.path);
        return respondWithRedirect(exchange, { status: action.status, location });
      }
      case "forward": {
        if (action.rewriteTarget === undefined)
          return this.#forward(exchange, head, { route, action });
        const result = rewriteRequest(head, action.rewriteTarget, route.match.path);
        if (result.type === "refuse") return respondWithText(exchange, result);
        if (result.type === "url")
          return respondWithRedirect(exchange, { status: 302, location: result.value });
        return this.#forward(exchange, head, { route, action, target: result.value });
      }
    }
  }

  #forward(exchange: Exchange, head: RequestHead, { route, action, target }: Forwarding): void {
    const backend = this.#pickCanary(action, head) ?? this.#pickBackend(action.backends);
    if (!backend?.service) return respondWithText(exchange, { status: 500, text: NOWHERE });
    const { requestMs = 0, attemptMs = 0 } = action.timeouts ?? {};
    const cancellation = new Cancellation();
    let isLate = false;
    const expire = (): void => {
      isLate = true;
      cancellation.cancel();
    };
    const body = bodyOf(exchange, route, cancellation);
    const timer = requestMs === 0 ? undefined : this.#parts.clock.schedule(requestMs, expire);
    exchange.onEnd = (isWhole) => {
      timer?.cancel();
      if (!isWhole) cancellation.cancel();
      // The connection drops the unread rest of a body. A counted body must not hold that up.
      else if (body !== exchange.body && !Buffer.isBuffer(body)) body?.resume();
    };
    const path = backend.rewrite?.path ?? action.rewrite?.path;
    const host = backend.rewrite?.host ?? action.rewrite?.host;
    let lines = applyHeaderChange(requestLines(exchange, head, host), action.requestHeaders);
    const prefix =
      action.forwardedPrefix && expandUrl(head, action.forwardedPrefix, route.match.path);
    if (prefix) lines += fieldLine("x-forwarded-prefix", prefix);
    const asked: UpstreamRequest = {
      method: head.method,
      path: target ?? applyPathChange(head.path, path, route.match.path.value) + head.search,
      lines: applyHeaderChange(lines, backend.requestHeaders),
      length: exchange.length,
      body,
      trailers: exchange.trailers,
      upgrade: exchange.upgrade,
      timeouts: action.endpointTimeouts,
      cancellation,
    };
    for (const mirror of action.mirrors ?? NO_MIRRORS) this.#sendToMirror(asked, mirror);
    for (const mirror of backend.mirrors ?? NO_MIRRORS) this.#sendToMirror(asked, mirror);
    const onResult = (result: ErrorResponse | UpstreamResponse): void => {
      if ("text" in result) {
        if (isLate) respondWithText(exchange, { status: 504, text: LATE });
        else if (!cancellation.isCancelled) respondWithText(exchange, result);
        return;
      }
      if (result.upgraded) timer?.cancel();
      this.#respond(exchange, result, { action, backend });
    };
    this.#asker.ask({ service: backend.service, request: asked, attemptMs, onResult });
  }

  #respond(
    exchange: Exchange,
    answer: UpstreamResponse,
    { action, backend }: { readonly action: ForwardAction; readonly backend: Backend },
  ): void {
    try {
      const changed = applyHeaderChange(answer.lines, action.responseHeaders);
      const lines = applyHeaderChange(changed, backend.responseHeaders);
      const response = lines === answer.lines ? answer : { ...answer, lines };
      if (exchange.upgrade !== undefined && answer.upgraded)
        return pipeUpgradedStreams(
          response,
          exchange.takeConnection(),
          exchange.upgrade,
          action.endpointTimeouts?.readMs,
        );
      exchange.respond(response);
    } catch (error) {
      this.#parts.logger.error("cannot forward a response", { error: errorText(error) });
      respondWithText(exchange, { status: 500, text: "the ingress cannot forward the response" });
    }
  }

  #sendToMirror(request: UpstreamRequest, { service, share }: Mirror): void {
    if (request.upgrade !== undefined || this.#copies.size >= COPIES_MAX) return;
    if (share < 1 && randomFraction(this.#parts.random) >= share) return;
    this.#copies.run("copy", async () => {
      const copy = await copyRequest(request);
      if (!copy) return;
      await new Promise<void>((resolve) => {
        const onResult = (result: ErrorResponse | UpstreamResponse): void => {
          if ("body" in result && !Buffer.isBuffer(result.body)) result.body.resume();
          resolve();
        };
        this.#asker.ask({ service, request: copy, attemptMs: COPY_MS, onResult });
      });
    });
  }

  /** A canary without ready pods gets no requests, as in ingress-nginx. */
  #pickCanary({ canary }: ForwardAction, head: RequestHead): Backend | undefined {
    if (!canary?.backend.service || !choosesCanary(canary, head, this.#parts.random))
      return undefined;
    return this.#parts.endpointsOf(canary.backend.service).endpoints.length > 0
      ? canary.backend
      : undefined;
  }

  #pickBackend(backends: readonly Backend[]): Backend | undefined {
    if (backends.length === 1 && backends[0]?.weight !== 0) return backends[0];
    const all = backends.reduce((sum, { weight }) => sum + weight, 0);
    let at = randomFraction(this.#parts.random) * all;
    return backends.find(({ weight }) => (at -= weight) < 0);
  }
}

/** The body for the endpoint. A body of unknown length is counted while it is sent. */
function bodyOf(
  exchange: Exchange,
  { bodyBytes }: Route,
  cancellation: Cancellation,
): Exchange["body"] {
  const { body, length } = exchange;
  if (bodyBytes === undefined || length !== undefined || !body || Buffer.isBuffer(body))
    return body;
  return limitBody(body, bodyBytes, () => {
    respondWithText(exchange, TOO_LARGE);
    cancellation.cancel();
  });
}
