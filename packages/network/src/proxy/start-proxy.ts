/**
 * Starts the service proxy of a node. Does the work of kube-proxy, including the ports for health
 * checks and metrics.
 */
import type { SocketAddress } from "@sagong/api/meta";
import { type Clock, errorText, MetricsRegistry, PROMETHEUS_TEXT } from "@sagong/base";
import { registerBuildInfo, registerProcessMetrics } from "@sagong/base/real";
import {
  type ComponentDependencies,
  ControllerContext,
  type FlagTexts,
  type ListeningServer,
  type RunningComponent,
  ZPages,
} from "@sagong/client/controller";
import { HealthCheckPorts } from "./health/health-check-ports.ts";
import { type HttpResponse, startHttpServer } from "./health/http-responses.ts";
import { ProxyHealth } from "./health/proxy-health.ts";
import type { NftablesProxyOptions } from "./nftables/nftables-proxy.ts";
import { OnDemandTraffic } from "./on-demand-traffic.ts";
import { openServiceProxy, type ProxyMode } from "./open-service-proxy.ts";
import { LocalNodes } from "./own-nodes.ts";
import { ProxyLoop } from "./proxy-loop.ts";
import { ProxyMetrics } from "./proxy-metrics.ts";
import { hostsOfNodePorts } from "./userspace/node-port-hosts.ts";
import type { UserspaceProxyOptions } from "./userspace/userspace-proxy.ts";

type ModeOptions = NftablesProxyOptions & UserspaceProxyOptions;

export const PROXY_DEFAULTS: Omit<ModeOptions, "entrance"> & { readonly mode: ProxyMode } = {
  mode: "auto",
  tableName: "sagong-proxy",
  nodePortAddresses: "all",
  clusterRanges: [],
  ownRanges: [],
  masqueradeAll: false,
  cleanupOnExit: false,
};

export interface ProxyOptions extends Partial<ModeOptions> {
  readonly nodeName: string;
  /** Other nodes on the same machine. Their pods also count as local. */
  readonly otherNodes?: readonly string[] | undefined;
  readonly mode?: ProxyMode | undefined;
  /** Address for /healthz and /livez. Default: none. */
  readonly health?: SocketAddress | undefined;
  /** Address for /metrics, /proxyMode, /statusz and /flagz. Default: none. */
  readonly figures?: SocketAddress | undefined;
  /** Further addresses for both. If one cannot be opened, the proxy warns and starts without it. */
  readonly optional?: Readonly<Record<"figures" | "health", readonly SocketAddress[]>> | undefined;
  /** The flags that /flagz shows. Default: none. */
  readonly flags?: FlagTexts | undefined;
}

export interface RunningProxy extends RunningComponent {
  /** The selected mode. Useful if `auto` was configured. */
  readonly mode: string;
  /** Resolves when all existing services work. */
  readonly synced: Promise<void>;
  /** Undefined if the port is not open. */
  readonly healthPort: number | undefined;
  readonly figuresPort: number | undefined;
}

/** Starts the proxy. Rejects if no proxy mode works on this machine, or if an address is in use. */
export async function startProxy(
  {
    nodeName,
    otherNodes = [],
    mode = PROXY_DEFAULTS.mode,
    health: healthAt,
    figures: figuresAt,
    optional,
    flags,
    ...given
  }: ProxyOptions,
  dependencies: ComponentDependencies,
): Promise<RunningProxy> {
  const { clock, metrics: registry = new MetricsRegistry() } = dependencies;
  registerProcessMetrics(registry, clock);
  registerBuildInfo(registry);
  const options = { ...PROXY_DEFAULTS, ...given };
  const traffic = new OnDemandTraffic(clock);
  const proxy = await openServiceProxy(mode, options, { ...dependencies, traffic });
  const context = new ControllerContext(dependencies);
  const nodes = new LocalNodes(context, [nodeName, ...otherNodes]);
  const health = new ProxyHealth(clock, () => nodes.first);
  const ports = new HealthCheckPorts({
    hosts: () => healthCheckHosts(options.nodePortAddresses, nodes),
    isHealthy: () => health.isHealthy,
    onFault: (service, message) => loop.warn(service, "FailedToStartServiceHealthcheck", message),
  });
  const loop = new ProxyLoop(context, {
    nodeName,
    nodes,
    proxy,
    health,
    traffic,
    metrics: new ProxyMetrics(registry, clock),
    setHealthCheck: (service, check) => ports.set(service, check),
  });
  const servers: ListeningServer[] = [];
  const close = async (): Promise<void> => {
    await loop.close();
    await ports.close();
    await Promise.all(servers.map((server) => server.close()));
    await context.close();
    await proxy.close();
  };
  const serve = async (
    at: SocketAddress | undefined,
    answer: Parameters<typeof startHttpServer>[1],
  ): Promise<number | undefined> => {
    if (!at) return undefined;
    const server = await startHttpServer(at, answer);
    servers.push(server);
    return server.port;
  };
  const figures = createFiguresHandler({ registry, mode: proxy.name, flags, clock });
  const answers = { health: (path: string) => answerHealth(health, registry, path), figures };
  try {
    const healthPort = await serve(healthAt, answers.health);
    const figuresPort = await serve(figuresAt, figures);
    for (const purpose of ["health", "figures"] as const)
      for (const at of optional?.[purpose] ?? [])
        await serve(at, answers[purpose]).catch((error: unknown) =>
          dependencies.logger.warn("the proxy starts without a port", { error: errorText(error) }),
        );
    loop.start();
    return { mode: proxy.name, synced: loop.synced, healthPort, figuresPort, close };
  } catch (error) {
    await close();
    throw error;
  }
}

function createFiguresHandler({
  registry,
  mode,
  flags,
  clock,
}: {
  readonly registry: MetricsRegistry;
  readonly mode: string;
  readonly flags: FlagTexts | undefined;
  readonly clock: Clock;
}): (path: string, accept: string | undefined) => HttpResponse | undefined {
  const paths = ["/metrics", "/proxyMode"];
  const zpages = new ZPages({ component: "kube-proxy", paths, flags, clock });
  return (path, accept) => {
    if (path === "/statusz") return zpages.statusz(accept);
    if (path === "/flagz") return zpages.flagz(accept);
    if (path === "/metrics") return { type: PROMETHEUS_TEXT, body: registry.render() };
    if (path === "/proxyMode") return { type: "text/plain; charset=utf-8", body: mode };
    return undefined;
  };
}

/** Answers a health check, and counts the answer. */
function answerHealth(
  health: ProxyHealth,
  registry: MetricsRegistry,
  path: string,
): HttpResponse | undefined {
  const answer = health.answer(path);
  if (!answer) return undefined;
  const { status = 200 } = answer;
  const name = `kubeproxy_proxy_${path.slice(1)}_total`;
  registry.counter({ name, help: `Answers of ${path}.` }, { code: String(status) }).increment();
  return answer;
}

/** Addresses for health checks. They are the same as for node ports. */
function healthCheckHosts(
  at: NftablesProxyOptions["nodePortAddresses"],
  nodes: LocalNodes,
): readonly (string | undefined)[] {
  if (at === "all") return [undefined];
  return hostsOfNodePorts(at, { addresses: nodes.addresses("InternalIP") });
}
