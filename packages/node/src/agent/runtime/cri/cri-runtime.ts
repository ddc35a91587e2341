/**
 * The `cri` runtime: runs pods on containerd, CRI-O or any other program that serves Kubernetes'
 * Container Runtime Interface on a socket. That program runs and stores the containers and writes
 * their logs. This module sends the requests and follows the changes.
 *
 * CR1 several agents may share a runtime: each one sees and ends only what it has created,
 * identified by the path of its folder.
 * CR2 all data that is needed to find pods again is stored by the runtime, not by the agent.
 */
import { mkdirSync } from "node:fs";
import { join, resolve } from "node:path";
import type { Duplex } from "node:stream";
import { type ContainerStats, RuntimeService } from "@sagong/api/gen/grpc/cri";
import { type Clock, delay, errorText, type Logger } from "@sagong/base";
import { StatusCode } from "@sagong/rpc";
import { type CgroupFacts, readCgroupFacts } from "../cgroups/find-cgroups.ts";
import type { ImageService } from "../image-service.ts";
import type { ContainerChange, ContainerConfig } from "../model/container-config.ts";
import type { ContainerState, ContainerUsage } from "../model/container-state.ts";
import type {
  AttachRequest,
  ContainerStreams,
  ExecRequest,
  ExecResult,
  RemoteProcess,
} from "../model/container-streams.ts";
import type { PodSandbox, PodSandboxConfig } from "../model/pod-sandbox.ts";
import type { ResourceLimits } from "../model/resource-limits.ts";
import {
  type NetworkList,
  writeCniConfig,
  type PodNetworkSettings,
} from "../network/cni-config.ts";
import {
  type ContainerRuntime,
  type PodAdmission,
  RuntimeError,
  type RuntimeFeatures,
  type RuntimeHandler,
} from "../runtime.ts";
import { CgroupParents } from "./cgroup-parents.ts";
import { chooseUser } from "./choose-user.ts";
import { ContainerAnnotations } from "./container-annotations.ts";
import { criContainerConfig, criResources } from "./container-config.ts";
import { ContainerStates, type KnownContainer } from "./container-states.ts";
import { CriConnection, hasStatusCode } from "./cri-connection.ts";
import { CriImageService } from "./cri-images.ts";
import { CriSandboxes } from "./cri-sandboxes.ts";
import { rotateLogs } from "./log-rotation.ts";
import { agentLabelSelector } from "./pod-labels.ts";
import { findUnmetCondition, readRuntimeStatus, type RuntimeStatus } from "./runtime-status.ts";
import { RuntimeWatch } from "./runtime-watch.ts";
import { openCommand, openPort, type StreamDialler } from "./streaming-client.ts";

export interface CriRuntimeOptions {
  /** The agent's data folder. Its path also distinguishes the agent's pods from those of other agents. */
  readonly rootDir: string;
  /** For example `unix:///run/containerd/containerd.sock`. */
  readonly endpoint: string;
  /**
   * Folder with the pull records of the runtime's images, shared by all nodes on this runtime.
   * Default: a folder in `rootDir`.
   */
  readonly pullsDir?: string | undefined;
  /**
   * Opens connections to the runtime's stream server if the agent cannot reach its address
   * directly. Default: a direct connection.
   */
  readonly dialStreams?: StreamDialler | undefined;
  /**
   * Returns the network configuration for the node's pod address ranges. The configuration is
   * written to the runtime's network folder, unless that folder already has one. If undefined, the
   * network is configured outside of Sagong.
   */
  readonly nodeNetwork?: ((settings: PodNetworkSettings) => NetworkList) | undefined;
  /** Control groups that the runtime sees. Default: those of the agent. */
  readonly cgroups?: CgroupFacts | undefined;
}

export interface CriRuntimeDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
}

const { methods } = RuntimeService;
const NETWORK_MS = 10_000;
const NETWORK_POLL_MS = 50;
const API_VERSION = "v1";
const MAX_OUTPUT_BYTES = 16 * 1024;
/** Time that a runtime needs to stop a container, in addition to the grace period. */
const STOP_MS = 120_000;

const TIMED_OUT: ExecResult = { exitCode: 137, stdout: "", stderr: "", timedOut: true };
/** CRI-O reports a timeout with this text in the command's output. */
const CONMON_TIMED_OUT = "command timed out";

const SECURITY_FIELDS: readonly string[] = [
  "allowPrivilegeEscalation",
  "appArmorProfile",
  "capabilities",
  "fsGroup",
  "fsGroupChangePolicy",
  "privileged",
  "procMount",
  "readOnlyRootFilesystem",
  "runAsGroup",
  "runAsNonRoot",
  "runAsUser",
  "seccompProfile",
  "supplementalGroups",
  "supplementalGroupsPolicy",
  "sysctls",
];

/**
 * Connects to a runtime. Rejects with `RuntimeError` if the runtime does not respond or speaks a
 * different CRI version. Rejects with `TypeError` if the endpoint is invalid.
 */
export async function openCriRuntime(
  options: CriRuntimeOptions,
  dependencies: CriRuntimeDependencies,
): Promise<ContainerRuntime> {
  const connection = new CriConnection(options.endpoint);
  try {
    const version = await connection.call(methods.version, { version: API_VERSION });
    const answer = await connection.call(methods.status, { verbose: true });
    const status = readRuntimeStatus(answer, await cgroupDriver(connection));
    const { runtimeName: name, runtimeVersion } = version;
    return new CriRuntime(options, {
      ...dependencies,
      connection,
      status,
      version: { name, version: runtimeVersion.replace(/^v/, "") },
    });
  } catch (error) {
    await connection.close();
    if (!hasStatusCode(error, StatusCode.unimplemented)) throw error;
    // Docker installs a containerd whose CRI plug-in is disabled.
    const message = `The program at ${options.endpoint} does not run pods: ${errorText(error)}; expected CRI-O, or containerd without "cri" in disabled_plugins`;
    throw new RuntimeError("RuntimeUnavailable", message, { cause: error });
  }
}

/** Returns undefined if the runtime does not report its driver. */
async function cgroupDriver(connection: CriConnection): Promise<number | undefined> {
  try {
    return (await connection.call(methods.runtimeConfig, {})).linux?.cgroupDriver;
  } catch (error) {
    if (hasStatusCode(error, StatusCode.unimplemented)) return undefined;
    throw error;
  }
}

interface OpenedRuntime extends CriRuntimeDependencies {
  readonly connection: CriConnection;
  readonly status: RuntimeStatus;
  readonly version: { readonly name: string; readonly version: string };
}

class CriRuntime implements ContainerRuntime {
  readonly features: RuntimeFeatures;
  readonly images: ImageService;
  readonly handlers: ReadonlyMap<string, RuntimeHandler>;
  readonly #options: CriRuntimeOptions;
  readonly #opened: OpenedRuntime;
  readonly #connection: CriConnection;
  readonly #parents: CgroupParents;
  readonly #sandboxes: CriSandboxes;
  readonly #containers: ContainerStates;
  readonly #annotations: ContainerAnnotations;
  readonly #watch: RuntimeWatch;
  readonly #listeners = new Set<(sandboxId: string) => void>();
  readonly #closing = new AbortController();
  /** Containers in their last reported phase, keyed by id. */
  #reported = new Map<string, KnownContainer>();
  #obstacle: string | undefined;

  constructor(options: CriRuntimeOptions, opened: OpenedRuntime) {
    const rootDir = resolve(options.rootDir);
    const { connection, status, version } = opened;
    mkdirSync(rootDir, { recursive: true });
    this.#options = options;
    this.#opened = opened;
    this.#connection = connection;
    this.#obstacle = status.obstacle;
    this.#containers = new ContainerStates(connection, rootDir);
    this.#annotations = new ContainerAnnotations(join(rootDir, "notes"));
    this.#parents = new CgroupParents({
      rootDir,
      driver: status.cgroupDriver,
      facts: options.cgroups ?? readCgroupFacts(),
    });
    this.#sandboxes = new CriSandboxes(connection, { agent: rootDir, parents: this.#parents });
    this.images = new CriImageService(connection, options.pullsDir ?? join(rootDir, "pulls"));
    this.features = {
      unpacksImages: true,
      scheme: version.name,
      securityFields: SECURITY_FIELDS,
      hasOwnNames: true,
      hasUserNamespaces: status.hasUserNamespaces,
    };
    this.handlers = new Map(status.handlers.map((name) => [name, this]));
    this.#watch = new RuntimeWatch({
      ...opened,
      relist: () => this.#relist(),
      onReachable: (failure) => {
        if (failure !== undefined) this.#obstacle = failure;
      },
    });
    this.#watch.start();
    void rotateLogs({ ...opened, containers: this.#containers }, this.#closing.signal);
  }

  version(): Promise<{ readonly name: string; readonly version: string }> {
    return Promise.resolve(this.#opened.version);
  }

  networkNotReadyReason(): string | undefined {
    return this.#obstacle;
  }

  onPodAddresses(admit: PodAdmission): void {
    this.#sandboxes.admit = admit;
  }

  async updateRuntimeConfig(settings: PodNetworkSettings): Promise<void> {
    const runtimeConfig = { networkConfig: { podCidr: settings.podCidrs.join(",") } };
    await this.#connection.call(methods.updateRuntimeConfig, { runtimeConfig });
    const { nodeNetwork } = this.#options;
    if (!nodeNetwork) return;
    const { clock, logger, status } = this.#opened;
    if (!writeCniConfig(status.networkDir, nodeNetwork(settings))) return;
    logger.info("configured the pod network of the container runtime", { in: status.networkDir });
    // The runtime reads the folder after a delay, and would refuse pods that start earlier.
    const untilMs = clock.monotonicMs() + NETWORK_MS;
    while (clock.monotonicMs() < untilMs && !this.#closing.signal.aborted) {
      this.#obstacle = findUnmetCondition(await this.#connection.call(methods.status, {}));
      if (this.#obstacle === undefined) return;
      await delay(clock, NETWORK_POLL_MS);
    }
  }

  runPodSandbox(config: PodSandboxConfig): Promise<string> {
    return this.#sandboxes.run(config);
  }

  async updatePodSandbox(sandboxId: string, limits: ResourceLimits): Promise<void> {
    this.#parents.limit(sandboxId, limits);
  }

  async stopPodSandbox(sandboxId: string): Promise<void> {
    await this.#sandboxes.stop(sandboxId);
  }

  async removePodSandbox(sandboxId: string): Promise<void> {
    await this.#sandboxes.remove(sandboxId);
  }

  listPodSandboxes(): Promise<readonly PodSandbox[]> {
    return this.#sandboxes.list();
  }

  async createContainer(sandboxId: string, config: ContainerConfig): Promise<string> {
    const sandbox = await this.#sandboxes.current(sandboxId);
    const { user, userName } = await chooseUser(config, this.images);
    const place = { agent: resolve(this.#options.rootDir), sandbox: sandbox.config, userName };
    const request = {
      podSandboxId: sandbox.id,
      config: criContainerConfig({ ...config, user }, place),
      sandboxConfig: sandbox.given,
    };
    const options = { reason: "CreateContainerError" };
    return (await this.#connection.call(methods.createContainer, request, options)).containerId;
  }

  async startContainer(containerId: string): Promise<void> {
    const reason = "RunContainerError";
    await this.#connection.call(methods.startContainer, { containerId }, { reason });
  }

  async stopContainer(containerId: string, graceMs: number): Promise<void> {
    const timeout = Math.ceil(graceMs / 1000);
    const options = { timeoutMs: timeout * 1000 + STOP_MS };
    await this.#connection.callIfExists(methods.stopContainer, { containerId, timeout }, options);
  }

  async removeContainer(containerId: string): Promise<void> {
    await this.#connection.callIfExists(methods.removeContainer, { containerId });
  }

  async updateContainer(
    containerId: string,
    { limits, annotations }: ContainerChange,
  ): Promise<void> {
    if (limits) {
      await this.#checkMemory(containerId, limits);
      const linux = criResources(limits);
      await this.#connection.call(methods.updateContainerResources, { containerId, linux });
    }
    this.#annotations.add(containerId, annotations);
  }

  async listContainers(): Promise<readonly ContainerState[]> {
    const all = await this.#containers.list();
    return all.map(({ state }) => {
      const more = this.#annotations.of(state.id);
      return more ? { ...state, annotations: { ...state.annotations, ...more } } : state;
    });
  }

  async listContainerUsage(): Promise<readonly ContainerUsage[]> {
    const filter = { labelSelector: agentLabelSelector(resolve(this.#options.rootDir)) };
    const [{ stats }, containers] = await Promise.all([
      this.#connection.call(methods.listContainerStats, { filter }),
      this.#containers.list(),
    ]);
    const started = new Map(containers.map(({ state }) => [state.id, state.startedAtMs]));
    return stats.flatMap((one) => usageOf(one, started) ?? []);
  }

  async execSync(
    containerId: string,
    command: readonly string[],
    timeoutMs: number,
  ): Promise<ExecResult> {
    // The runtime's timeout is in whole seconds. The agent's own timeout comes first.
    const timeout = Math.ceil(timeoutMs / 1000) + 1;
    const request = { containerId, cmd: command, timeout };
    try {
      const { exitCode, stdout, stderr } = await this.#connection.call(methods.execSync, request, {
        reason: "ExecError",
        timeoutMs,
      });
      const output = { stdout: textOf(stdout), stderr: textOf(stderr) };
      if (exitCode < 0 && output.stderr === CONMON_TIMED_OUT) return TIMED_OUT;
      return { exitCode, ...output, timedOut: false };
    } catch (error) {
      if (!isTimeoutError(error)) throw error;
      return TIMED_OUT;
    }
  }

  async exec(containerId: string, wanted: ExecRequest): Promise<RemoteProcess> {
    const { command, user, stdin, tty } = wanted;
    if (user !== undefined)
      throw new RuntimeError("ExecError", "a CRI runtime does not support --user");
    const streams = { stdin, tty, stdout: true, stderr: !tty };
    const request = { containerId, cmd: command, ...streams };
    const { url } = await this.#connection.call(methods.exec, request, { reason: "ExecError" });
    return openCommand({ url, stdin, tty, dial: this.#options.dialStreams }, this.#opened.clock);
  }

  async attach(containerId: string, wanted: AttachRequest): Promise<ContainerStreams> {
    const known = (await this.#containers.list()).find(({ state }) => state.id === containerId);
    if (!known) throw new RuntimeError("NotFound", `No container "${containerId}"`);
    const { tty } = known.facts;
    const stdin = wanted.stdin && known.facts.stdin;
    const request = { containerId, stdin, tty, stdout: true, stderr: !tty };
    const { url } = await this.#connection.call(methods.attach, request, {
      reason: "AttachError",
    });
    return openCommand({ url, stdin, tty, dial: this.#options.dialStreams }, this.#opened.clock);
  }

  async portForward(sandboxId: string, port: number): Promise<Duplex> {
    const { id: podSandboxId } = await this.#sandboxes.current(sandboxId);
    const { url } = await this.#connection.call(
      methods.portForward,
      { podSandboxId, port: [port] },
      { reason: "ConnectError" },
    );
    return openPort(url, { port, dial: this.#options.dialStreams });
  }

  onChange(listener: (sandboxId: string) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  async close(): Promise<void> {
    this.#closing.abort(new RuntimeError("Closed", "The runtime is closed"));
    await Promise.all([this.#watch.close(), this.#connection.close()]);
    this.#parents.close();
  }

  /**
   * Throws `RuntimeError` with the kubelet's message if the container uses more memory than the new
   * limit. Under cgroup v2, the kernel would kill the container.
   */
  async #checkMemory(
    containerId: string,
    { memoryBytes = Infinity }: ResourceLimits,
  ): Promise<void> {
    const usage = (await this.listContainerUsage()).find(({ id }) => id === containerId);
    if (!usage || usage.memoryBytes <= memoryBytes) return;
    const message = `attempting to set container memory limit (${memoryBytes}) below current usage (${usage.memoryBytes})`;
    throw new RuntimeError("ResizeError", message);
  }

  /** Notifies the listeners about each pod whose containers or container phases have changed. */
  async #relist(): Promise<void> {
    this.#obstacle = findUnmetCondition(await this.#connection.call(methods.status, {}));
    const now = new Map((await this.#containers.list()).map((one) => [one.state.id, one]));
    const before = this.#reported;
    const changed = new Set<string>();
    for (const [from, to] of [
      [now, before],
      [before, now],
    ] as const) {
      for (const [id, { state, phase }] of from) {
        if (to.get(id)?.phase !== phase) changed.add(state.sandboxId);
      }
    }
    this.#reported = now;
    this.#annotations.prune(new Set(now.keys()));
    for (const id of changed) for (const listener of this.#listeners) listener(id);
  }
}

function usageOf(
  { attributes, cpu, memory }: ContainerStats,
  started: ReadonlyMap<string, number | undefined>,
): ContainerUsage | undefined {
  const id = attributes?.id ?? "";
  const startedAtMs = started.get(id);
  if (startedAtMs === undefined || !cpu || !memory) return undefined;
  return {
    id,
    startedAtMs,
    cpuSeconds: (cpu.usageCoreNanoSeconds?.value ?? 0) / 1e9,
    memoryBytes: memory.workingSetBytes?.value ?? 0,
  };
}

/**
 * Whether the request timed out. The runtime knows the deadline too and may report the timeout
 * first, with Go's text and any status.
 */
function isTimeoutError(error: unknown): boolean {
  const isReported =
    error instanceof RuntimeError && error.message.includes("context deadline exceeded");
  return isReported || hasStatusCode(error, StatusCode.deadlineExceeded);
}

function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes.subarray(0, MAX_OUTPUT_BYTES)).toString("utf8");
}
