/**
 * The node agent: registers its node, runs the pods that are assigned to it, and serves their logs.
 * This file starts the parts of this folder and closes them again; open-parts.ts connects them.
 *
 *   Informer ▶ pods (all of the node) ▶ pod (a worker for each) ▶ runtime (containers)
 *                   ▲                       ├▶ storage, devices, network
 *   pressure ───────┘                       └▶ status manager ▶ API
 *
 *   node-status ▶ API         API ▶ server ▶ logs, streams, stats
 *
 * An agent may die at any point and be started again on the same data directory. Containers keep
 * running, and the new agent finds them by the pod's uid.
 */
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { PODS, type Stored } from "@sagong/api";
import type { PodCheckResult } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import { errorText, MetricsRegistry, reportSlowWait, TaskGroup } from "@sagong/base";
import type { NodeAgentDependencies, NodeAgentOptions } from "./agent-options.ts";
import { closeToOtherAccounts } from "./folder-access.ts";
import { Heartbeat } from "./node-status/heartbeat.ts";
import { readNodeFacts } from "./node-status/node-facts.ts";
import { type AgentParts, openParts } from "./open-parts.ts";
import { PodCheck } from "./pod-check/pod-check.ts";
import { DriverResources } from "./pods/driver-resources.ts";
import type { NodePods } from "./pods/node-pods.ts";
import { openPods } from "./pods/open-pods.ts";
import { unmountVolumes } from "./pods/unmount-volumes.ts";
import type { AgentServer, AgentServerOptions } from "./server/agent-server.ts";
import { openServer } from "./server/open-server.ts";
import { abandonRequestsOn } from "./shutdown/abandon-requests.ts";
import { announceShutdown } from "./shutdown/announce-shutdown.ts";
import { shutDownContainers } from "./shutdown/shut-down-containers.ts";
import { withRuntimeMetrics } from "./stats/measure-runtime.ts";

export interface NodeAgent {
  readonly port: number;
  /** Replaces the certificate of the agent's server. */
  renewCertificate(tls: AgentServerOptions["tls"]): void;
  /**
   * Returns the last result of the pod check. Runs the check if there is no result yet. Never
   * rejects.
   */
  checkPods(): Promise<PodCheckResult>;
  /**
   * Kills the pods whose objects are deleted by now, without their grace period. Resolves when they
   * are removed, and their events are written.
   */
  killDeletedPods(): Promise<void>;
  /** Leaves containers running unless `shutdownGraceMs` is set. */
  close(): Promise<void>;
}

/** Maximum share of the shutdown grace period that is spent on announcing the shutdown. */
const ANNOUNCEMENT_SHARE = 1 / 4;
/** Time for the last requests to the API server. It begins after the announcement. */
const REQUESTS_LIMIT_MS = 2_000;

export async function startNodeAgent(
  options: NodeAgentOptions,
  dependencies: NodeAgentDependencies,
): Promise<NodeAgent> {
  const { metrics = new MetricsRegistry(), clock } = dependencies;
  const runtime = withRuntimeMetrics(dependencies.runtime, { clock, registry: metrics });
  const agent = new Agent(
    { ...options, dataDir: resolve(options.dataDir) },
    { ...dependencies, runtime, metrics },
    dependencies.runtime,
  );
  await agent.start();
  return agent;
}

class Agent implements NodeAgent {
  readonly #options: NodeAgentOptions;
  readonly #dependencies: NodeAgentDependencies;
  readonly #parts: AgentParts;
  readonly #driverResources: DriverResources;
  readonly #podCheck: PodCheck;
  readonly #tasks: TaskGroup;
  readonly #closing = new AbortController();
  readonly #requests = new AbortController();
  #tls: AgentServerOptions["tls"];
  #pods: NodePods | undefined;
  #heartbeat: Heartbeat | undefined;
  #server: AgentServer | undefined;

  constructor(
    options: NodeAgentOptions,
    given: NodeAgentDependencies & { readonly metrics: MetricsRegistry },
    /** The runtime without the wrapper that records metrics. */
    plainRuntime: NodeAgentDependencies["runtime"],
  ) {
    const client = abandonRequestsOn(this.#requests.signal, given.client);
    const dependencies = { ...given, client };
    this.#options = options;
    this.#dependencies = dependencies;
    this.#tls = options.tls;
    prepareDataDir(options.dataDir);
    this.#parts = openParts(options, {
      ...dependencies,
      signal: this.#closing.signal,
      pods: () => this.#pods,
      readNodeClient: () => ({
        ...this.#tls,
        ...options.readClientCertificate?.(),
        ca: this.#tls.ca,
      }),
      onNodeChange: () => this.#heartbeat?.wake(),
    });
    this.#parts.metrics.trackCertificateExpiry(options.tls.cert);
    this.#driverResources = new DriverResources({ ...dependencies, ...this.#parts });
    this.#podCheck = new PodCheck(options, {
      ...dependencies,
      runtime: plainRuntime,
      node: () => this.#parts.nodes.get(options.nodeName),
      services: () => this.#parts.services.list(),
      onChange: () => this.#heartbeat?.wake(),
    });
    this.#tasks = new TaskGroup((error, name) =>
      dependencies.logger.error("agent task failed", { task: name, error: errorText(error) }),
    );
  }

  get port(): number {
    return this.#server?.port ?? this.#options.port;
  }

  async start(): Promise<void> {
    const { runtime } = this.#dependencies;
    const { devices, evictions, images, network, nodeEvents, stats } = this.#parts;
    const connected = { ...this.#dependencies, parts: this.#parts };
    const server = await openServer(this.#options, {
      ...connected,
      pods: () => this.#currentPods,
      podCheck: this.#podCheck,
    });
    this.#server = server;
    const facts = await readNodeFacts(this.#options, { runtime, port: server.port });
    this.#heartbeat = new Heartbeat(facts, {
      ...this.#dependencies,
      readPlugged: () => devices.resources,
      readPressure: () => evictions.pressure,
      readNetworkNotReadyReason: () => runtime.networkNotReadyReason?.(),
      readCheckFailure: () => this.#podCheck.failure,
      readImages: () => images.list,
      onCondition: (reason) => nodeEvents.recordConditionChange(reason),
    });
    await devices.start();
    evictions.start();
    images.start();
    this.#heartbeat.start();
    network?.start();
    stats.start();
    this.#parts.keptLogs.start();
    const { signal } = this.#closing;
    const driverResources = this.#driverResources;
    this.#pods = openPods(facts, this.#options, { ...connected, driverResources, signal });
    await this.#podCheck.removeLeftoverPods();
    await this.#pods.recover();
    this.#tasks.run("pods", () => this.#startPods());
  }

  checkPods(): Promise<PodCheckResult> {
    return this.#podCheck.result({ isFresh: false });
  }

  async killDeletedPods(): Promise<void> {
    const { assignedPods, events } = this.#parts;
    const fieldSelector = `spec.nodeName=${this.#options.nodeName}`;
    const { metadata } = await this.#dependencies.client.list(PODS, { fieldSelector, limit: 1 });
    await assignedPods.waitForVersion(metadata.resourceVersion ?? "0");
    await this.#pods?.killDeleted();
    await events.flush();
  }

  renewCertificate(tls: AgentServerOptions["tls"]): void {
    this.#tls = tls;
    this.#server?.renewCertificate(tls);
    this.#parts.metrics.trackCertificateExpiry(tls.cert);
  }

  async close(): Promise<void> {
    const { runtime, clock, logger } = this.#dependencies;
    const { shutdownGraceMs = 0, shutdownGraceCriticalMs: criticalMs, dataDir } = this.#options;
    const parts = this.#parts;
    this.#closing.abort(new Error("closed"));
    parts.stats.stop();
    // After this call, pods start nothing new. Running operations end when the runtime closes
    // below.
    const pods = this.#pods?.close();
    const podCheck = this.#podCheck.close();
    const endAtMs = clock.monotonicMs() + shutdownGraceMs;
    if (shutdownGraceMs > 0) await this.#announceShutdown(shutdownGraceMs);
    const giveUp = (): void => this.#requests.abort(new Error("the node agent is stopping"));
    const limit = clock.schedule(REQUESTS_LIMIT_MS, giveUp);
    const waitFor = <T>(step: string, work: Promise<T> | T): Promise<T> =>
      reportSlowWait(work, clock, (waitedMs) =>
        logger.warn("shutdown is still waiting", { step, waitedMs }),
      );
    const informers = [parts.assignedPods, parts.services, parts.nodes, parts.trustBundles];
    await waitFor("informers", Promise.all(informers.map((one) => one.close())));
    for (const [route, service] of parts.addedServices) await waitFor(route, service.close?.());
    await waitFor("storage", parts.storage.close());
    await waitFor("images", parts.images.close());
    await waitFor("evictions", parts.evictions.close());
    await waitFor("heartbeat", this.#heartbeat?.close());
    await waitFor("pod check", podCheck);
    if (shutdownGraceMs > 0) {
      const graceMs = Math.max(1, endAtMs - clock.monotonicMs());
      const options = { graceMs, criticalMs, dataDir };
      await waitFor(
        "containers",
        shutDownContainers(this.#currentPods, options, this.#dependencies),
      );
    }
    const containers = await waitFor("container list", runtime.listContainers());
    const isLeft = containers.some(({ phase }) => phase === "running");
    await waitFor("runtime", runtime.close());
    await waitFor("network", parts.network?.close({ isLeft }));
    await waitFor("pod workers", pods); // A running action may still mount a volume.
    if (!isLeft && shutdownGraceMs > 0) await waitFor("unmounts", unmountVolumes(dataDir, logger));
    await waitFor("kept logs", parts.keptLogs.close());
    await waitFor("devices", parts.devices.close());
    await waitFor("pod statuses", parts.statuses.close());
    await waitFor("events", parts.events.close());
    await waitFor("server", this.#server?.close());
    await waitFor("background tasks", this.#tasks.settled());
    limit.cancel();
  }

  /** The pods that are on this node now, the newest last. */
  get #currentPods(): readonly Stored<Pod>[] {
    return this.#pods?.list() ?? [];
  }

  async #announceShutdown(graceMs: number): Promise<void> {
    const { nodeName, address } = this.#options;
    const { statuses } = this.#parts;
    await announceShutdown(
      { nodeName, address, limitMs: graceMs * ANNOUNCEMENT_SHARE },
      { ...this.#dependencies, heartbeat: this.#heartbeat, statuses },
    );
  }

  /**
   * Starts the pods after the node and the services are known, because both affect whether and how
   * pods run.
   */
  async #startPods(): Promise<void> {
    const { signal } = this.#closing;
    const { assignedPods, network, nodes, nodeEvents, services, storage } = this.#parts;
    const pods = this.#pods;
    const closed = new Promise<void>((done) => signal.addEventListener("abort", () => done()));
    const ready = [nodes.start(), services.start()].map((one) => one.synced());
    if (network) ready.push(network.ready);
    await Promise.race([Promise.all(ready), closed]);
    if (signal.aborted || !pods) return;
    nodeEvents.reportStart(this.#dependencies.runtime.features);
    assignedPods.onChange((now, _before, latest) => pods.onPodChange(latest.metadata.uid, now));
    for (const service of this.#parts.addedServices.values())
      assignedPods.onChange((_now, _before, latest) => service.onPodChange?.(latest));
    assignedPods.start();
    await Promise.race([assignedPods.synced(), closed]);
    if (signal.aborted) return;
    services.onChange(() => pods.onServicesChanged());
    await pods.endOrphans();
    pods.watchHostProcesses();
    this.#podCheck.start();
    this.#tasks.run("devices", () =>
      this.#driverResources.releaseOthers(() => this.#currentPods, signal),
    );
    storage.local.start();
  }
}

/**
 * Creates the agent's data folder.
 *
 * Pods that run as other users must be able to traverse the folder, but must not read the logs.
 * Node.js takes a script's module type from the nearest package.json. This folder has its own, so
 * scripts in volumes do not pick up the package.json of an enclosing project.
 */
function prepareDataDir(dataDir: string): void {
  mkdirSync(join(dataDir, "logs"), { recursive: true, mode: 0o700 });
  const manifest = join(dataDir, "package.json");
  if (!existsSync(manifest)) writeFileSync(manifest, "{}\n"); // An existing one may be the user's.
  closeToOtherAccounts(dataDir);
}
