/** Handles a request: finds its route, sends it to the service, and forwards the response. */
import { errorText, type Random, randomFraction, TaskGroup } from "@sagong/base";
import type { Backend, ForwardAction, Mirror, Route } from "../routes/route.js";
import { admitsClient } from "../routes/protect-route.js";
import type { RouteTable } from "../routes/route-table.js";
import { applyPathChange, type PortPair, redirectTarget } from "../routes/change-path.js";
import type { UpstreamResponse, UpstreamRequest } from "./endpoint-response.js";
import { ServiceClient, type ServiceClientParts } from "./service-client.js";
import { type AcmeChallenges, CHALLENGE_PATH } from "./acme-challenges.js";
import { Cancellation } from "./cancellation.js";
import { copyRequest } from "./mirror-request.js";
import type { Exchange } from "./exchange.js";
import { applyHeaderChange, fieldLine, requestLines } from "./forwarded-headers.js";
import { type ErrorResponse, RequestHead } from "./request-head.js";
import { respondWithBody, respondWithText, pipeUpgradedStreams } from "./write-response.js";

export interface RequestHandlerParts extends ServiceClientParts {
  /** Undefined until the informers have synced. */
  readonly table: () => RouteTable | undefined;
  /** The ports that clients connect to, in addition to 80 and 443. */
  readonly doors: () => readonly PortPair[];
  readonly challenges: Pick<AcmeChallenges, "find">;
  readonly random: Random;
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

export class RequestHandler {
  readonly #parts: RequestHandlerParts;
  readonly #asker: ServiceClient;
  readonly #copies: TaskGroup;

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
    if (!head.path.startsWith(CHALLENGE_PATH) || head.method !== "GET")
      return this.#route(exchange, head);
    this.#answerChallenge(exchange, head).catch((error: unknown) => {
      this.#parts.logger.error("cannot answer a challenge", { error: errorText(error) });
      respondWithText(exchange, { status: 500, text: "the ingress cannot answer the challenge" });
    });
  }

  /**
   * Answers the challenges of Sagong's orders, whatever protects the host's routes. Only the
   * namespace that owns the host may answer other challenges.
   */
  async #answerChallenge(exchange: Exchange, head: RequestHead): Promise<void> {
    const host = await this.#parts.challenges.find(head.host);
    const token = head.path.slice(CHALLENGE_PATH.length);
    const answer = host?.answers.find((one) => one.startsWith(`${token}.`));
    if (answer !== undefined) return respondWithBody(exchange, 200, answer);
    if (host && this.#parts.table()?.find(head)?.origin.namespace !== host.namespace)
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
    const { action, clients } = route;
    if (clients && !admitsClient(clients, exchange.peer))
      return respondWithText(exchange, { status: 403, text: NOT_LISTED });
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
        const refusal = { status: action.status, text: "redirected" };
        return respondWithText(exchange, refusal, fieldLine("location", location));
      }
      case "forward":
        return this.#forward(exchange, head, { route, action });
    }
  }

  #forward(
    exchange: Exchange,
    head: RequestHead,
    { route, action }: { readonly route: Route; readonly action: ForwardAction },
  ): void {
    const backend = this.#pickBackend(action.backends);
    if (!backend?.service) return respondWithText(exchange, { status: 500, text: NOWHERE });
    const { requestMs = 0, attemptMs = 0 } = action.timeouts ?? {};
    const cancellation = new Cancellation();
    let isLate = false;
    const expire = (): void => {
      isLate = true;
      cancellation.cancel();
    };
    const timer = requestMs === 0 ? undefined : this.#parts.clock.schedule(requestMs, expire);
    exchange.onEnd = (isWhole) => {
      timer?.cancel();
      if (!isWhole) cancellation.cancel();
    };
    const path = backend.rewrite?.path ?? action.rewrite?.path;
    const host = backend.rewrite?.host ?? action.rewrite?.host;
    const lines = applyHeaderChange(requestLines(exchange, head, host), action.requestHeaders);
    const asked: UpstreamRequest = {
      method: head.method,
      path: applyPathChange(head.path, path, route.match.path.value) + head.search,
      lines: applyHeaderChange(lines, backend.requestHeaders),
      length: exchange.length,
      body: exchange.body,
      trailers: exchange.trailers,
      upgrade: exchange.upgrade,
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
      if (exchange.upgrade !== undefined && answer.upgraded)
        return pipeUpgradedStreams(answer, exchange.takeConnection(), exchange.upgrade);
      if (!action.responseHeaders && !backend.responseHeaders) return exchange.respond(answer);
      const changed = applyHeaderChange(answer.lines, action.responseHeaders);
      exchange.respond({ ...answer, lines: applyHeaderChange(changed, backend.responseHeaders) });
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

  #pickBackend(backends: readonly Backend[]): Backend | undefined {
    if (backends.length === 1 && backends[0]?.weight !== 0) return backends[0];
    const all = backends.reduce((sum, { weight }) => sum + weight, 0);
    let at = randomFraction(this.#parts.random) * all;
    return backends.find(({ weight }) => (at -= weight) < 0);
  }
}
