/**
 * The agent's HTTPS server, with the kubelet's paths. The API server reads logs and opens streams
 * into pods through it. Clients need a certificate of the cluster's CA or a token of the cluster, and
 * permission for their request (`agent-access.ts`).
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import type { Duplex } from "node:stream";
import { isApiError } from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import { POD_CHECK_PATH } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import { type Clock, errorText, HealthMetrics, type Logger, PROMETHEUS_TEXT } from "@sagong/base";
import { trustIntermediateCas } from "@sagong/base/real";
import type { KubeletConfiguration, RunIdentity, StatsSummary } from "@sagong/client/agent";
import { type FlagTexts, listen, type ListeningServer, ZPages } from "@sagong/client/controller";
import { closeIfNotYetValid, UPGRADE_HEAD_BYTES_MAX } from "@sagong/rpc";
import type { NodeService } from "../add-ons.ts";
import type { PodRequest } from "../find-pod.ts";
import { parseLogQuery, parseRunQuery } from "../logs/log-query.ts";
import type { PodCheck } from "../pod-check/pod-check.ts";
import { resourceMetrics } from "../stats/agent-metrics.ts";
import type { FoundListeners } from "../stats/pod-listeners.ts";
import type { DriverRelay } from "../storage/csi/driver-relay.ts";
import type { AgentAccess } from "./agent-access.ts";
import type { ContainerLog, LogRequest } from "./container-logs.ts";
import { sendLog } from "./send-log.ts";
import type { StreamServer } from "./streams/stream-server.ts";
import { refuse } from "./streams/upgrade.ts";

export interface AgentServerOptions {
  readonly host: string;
  readonly port: number;
  readonly tls: { readonly ca: string; readonly cert: string; readonly key: string };
  /** The flags that /flagz shows. Default: none. */
  readonly flags?: FlagTexts | undefined;
}

export interface AgentServerDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly streams: StreamServer;
  readonly access: Pick<AgentAccess, "refusalOf">;
  readonly drivers: Pick<DriverRelay, "handle">;
  /** By route. */
  readonly addedServices?: ReadonlyMap<string, Pick<NodeService, "serve">>;
  /** Returns the pods that are on this node now. */
  readonly pods: () => readonly Pod[];
  readonly runningPods?: () => Promise<readonly Pod[]>;
  readonly podCheck?: Pick<PodCheck, "result">;
  readonly serveLogs?: (request: IncomingMessage, response: ServerResponse) => Promise<void>;
  readonly stats: () => Promise<StatsSummary>;
  readonly pastUsage: (query: URLSearchParams) => object;
  readonly configuration: () => KubeletConfiguration;
  readonly findListeners: (request: PodRequest) => Promise<FoundListeners>;
  /** Returns the agent's metrics in Prometheus' format. */
  readonly metrics: () => Promise<string>;
  /** Returns the resource usage of containers, with cAdvisor's metric names. */
  readonly cadvisorMetrics: () => Promise<string>;
  readonly probeMetrics: () => string;
  /** Resolves with an error message if there is no log. */
  readonly findLog: (request: LogRequest) => Promise<ContainerLog | { readonly error: string }>;
  readonly findRunLog: (run: RunIdentity) => Promise<ContainerLog | { readonly error: string }>;
}

/**
 * All routes except streams and those of add-ons. Each route includes the paths below it, and needs a row in
 * docs/operate/access.md.
 */
export const AGENT_ROUTES: readonly string[] = [
  "/configz",
  "/containerLogs/NAMESPACE/POD/CONTAINER",
  "/csi/DRIVER/METHOD",
  "/flagz",
  "/healthz",
  "/logs",
  "/metrics",
  "/metrics/cadvisor",
  "/metrics/probes",
  "/metrics/resource",
  "/metrics/slis",
  "/podcheck",
  "/pods",
  "/runLogs/NAMESPACE/UID/CONTAINER",
  "/runningpods",
  "/stats/listeners/NAMESPACE/POD",
  "/stats/summary",
  "/stats/usage",
  "/statusz",
];

export class AgentServer {
  readonly #server: Server;
  readonly #dependencies: AgentServerDependencies;
  readonly #health = new HealthMetrics();
  readonly #zpages: ZPages;
  #listening: ListeningServer | undefined;

  private constructor(
    server: Server,
    flags: FlagTexts | undefined,
    dependencies: AgentServerDependencies,
  ) {
    this.#server = server;
    this.#zpages = new ZPages({
      component: "kubelet",
      paths: ["/configz", "/containerLogs", "/healthz", "/metrics", "/pods", "/stats"],
      flags,
      clock: dependencies.clock,
    });
    this.#dependencies = dependencies;
  }

  static async listen(
    options: AgentServerOptions,
    dependencies: AgentServerDependencies,
  ): Promise<AgentServer> {
    const server = createServer({
      ...options.tls,
      requestCert: true,
      rejectUnauthorized: false,
      maxHeaderSize: UPGRADE_HEAD_BYTES_MAX,
    });
    trustIntermediateCas(server);
    const self = new AgentServer(server, options.flags, dependencies);
    server.on("secureConnection", (socket) => closeIfNotYetValid(socket, dependencies.clock));
    server.on("request", (request: IncomingMessage, response: ServerResponse) => {
      self.#handle(request, response).catch((error: unknown) => {
        if (isApiError(error)) return sendText(response, error.code, error.message);
        dependencies.logger.warn("agent request failed", { error: errorText(error) });
        response.destroy();
      });
    });
    server.on("upgrade", (request: IncomingMessage, socket: Duplex, head: Buffer) => {
      // A broken connection is not an error of the server.
      socket.on("error", () => socket.destroy());
      dependencies.access.refusalOf(request, true).then(
        (refusal) => {
          if (refusal) return refuse(socket, refusal.code, refusal.message);
          // No other code handles upgrades here, and `handle` answers unknown paths itself.
          void dependencies.streams.handle({ request, socket, head });
        },
        (error: unknown) => refuse(socket, 500, errorText(error)),
      );
    });
    self.#listening = await listen(server, options);
    return self;
  }

  get port(): number {
    // A listening TCP server's address is never a string or null.
    return (this.#server.address() as AddressInfo).port;
  }

  /** Sets the certificate for new connections. */
  renewCertificate(tls: AgentServerOptions["tls"]): void {
    this.#server.setSecureContext(tls);
    trustIntermediateCas(this.#server);
  }

  async close(): Promise<void> {
    this.#dependencies.streams.close();
    await this.#listening?.close();
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const refusal = await this.#dependencies.access.refusalOf(request, false);
    if (refusal) return sendText(response, refusal.code, refusal.message);
    const url = new URL(request.url ?? "/", "https://agent");
    const [, verb, namespace, pod, container] = url.pathname.split("/").map(decodeURIComponent);
    const isBelow = (route: string): boolean =>
      `${url.pathname}/`.startsWith(`${route.replace(/\/[A-Z].*/, "")}/`);
    const { addedServices = new Map<string, never>() } = this.#dependencies;
    for (const [route, service] of addedServices)
      if (isBelow(route)) return service.serve(request, response);
    const routes = [...AGENT_ROUTES, ...addedServices.keys()].toSorted();
    const notFound = `404 page not found: this agent serves ${routes.slice(0, -1).join(", ")} and ${routes.at(-1)}`;
    if (!AGENT_ROUTES.some(isBelow)) return sendText(response, 404, notFound);
    if (verb === "healthz") return sendText(response, 200, "ok");
    if (verb === "configz")
      return sendJson(response, { kubeletconfig: this.#dependencies.configuration() });
    if (verb === "statusz" || verb === "flagz") {
      const page = this.#zpages[verb](request.headers.accept);
      response.writeHead(200, { "content-type": page.type, ...page.headers }).end(page.body);
      return;
    }
    const { podCheck, runningPods, serveLogs } = this.#dependencies;
    if (verb === "logs" && serveLogs) return serveLogs(request, response);
    if (verb === POD_CHECK_PATH && podCheck) {
      const isFresh = url.searchParams.get("fresh") === "true";
      return sendJson(response, await podCheck.result({ isFresh }));
    }
    if (verb === "csi" && (await this.#dependencies.drivers.handle(request, response))) return;
    if (verb === "stats" && namespace === "summary")
      return sendJson(response, await this.#dependencies.stats());
    if (verb === "stats" && namespace === "usage")
      return sendJson(response, this.#dependencies.pastUsage(url.searchParams));
    if (verb === "stats" && namespace === "listeners" && pod && container) {
      const found = await this.#dependencies.findListeners({ namespace: pod, pod: container });
      if ("error" in found) return sendText(response, found.code, found.error);
      return sendJson(response, found);
    }
    const metrics = verb === "metrics" ? await this.#renderMetrics(namespace) : undefined;
    if (metrics !== undefined) return sendText(response, 200, metrics, PROMETHEUS_TEXT);
    if (verb === "pods") return sendPods(response, this.#dependencies.pods());
    if (verb === "runningpods" && runningPods) return sendPods(response, await runningPods());
    if (request.method !== "GET" || !namespace || !pod || !container)
      return sendText(response, 404, notFound);
    const run = { namespace, uid: pod, containerId: container };
    if (verb === "runLogs") return this.#sendRunLog(response, run, url.searchParams);
    if (verb !== "containerLogs") return sendText(response, 404, notFound);
    await this.#sendLog(response, { namespace, pod, container }, url.searchParams);
  }

  /** `name` is the part of the path after /metrics. Returns undefined if it is unknown. */
  async #renderMetrics(name: string | undefined): Promise<string | undefined> {
    const { metrics, stats, cadvisorMetrics, probeMetrics } = this.#dependencies;
    if (name === undefined) return metrics();
    if (name === "resource") return resourceMetrics(await stats());
    if (name === "cadvisor") return cadvisorMetrics();
    if (name === "probes") return probeMetrics();
    return name === "slis" ? this.#health.recordPingAndRender() : undefined;
  }

  async #sendLog(
    response: ServerResponse,
    target: Omit<LogRequest, "previous">,
    parameters: URLSearchParams,
  ): Promise<void> {
    const { clock, findLog } = this.#dependencies;
    const query = parseLogQuery(parameters, { pod: target.pod, nowMs: clock.wallMs() });
    const log = await findLog({ ...target, previous: query.previous });
    if ("error" in log) return sendText(response, 400, log.error);
    await sendLog(response, log, { query, clock });
  }

  async #sendRunLog(
    response: ServerResponse,
    run: RunIdentity,
    parameters: URLSearchParams,
  ): Promise<void> {
    const { clock, findRunLog } = this.#dependencies;
    const query = parseRunQuery(parameters, clock.wallMs());
    const log = await findRunLog(run);
    if ("error" in log) return sendText(response, 400, log.error);
    await sendLog(response, log, { query, clock });
  }
}

function sendPods(response: ServerResponse, items: readonly Pod[]): void {
  sendJson(response, { kind: "PodList", apiVersion: "v1", metadata: {}, items });
}

function sendJson(response: ServerResponse, value: object): void {
  response.writeHead(200, { "content-type": "application/json" });
  response.end(writeJson(value));
}

function sendText(
  response: ServerResponse,
  status: number,
  text: string,
  type = "text/plain; charset=utf-8",
): void {
  response.writeHead(status, { "content-type": type });
  response.end(text);
}
