/**
 * Combines several runtimes into one. A pod's handler selects the runtime, and all later calls go
 * to that runtime. Pods without a handler go to the first runtime. Listed sandboxes always name the
 * handler that runs them, even if an older agent with a different first runtime created them.
 */
import type { Duplex } from "node:stream";
import type { ImageService } from "./image-service.ts";
import type { ContainerChange, ContainerConfig } from "./model/container-config.ts";
import type { ContainerState, ContainerUsage } from "./model/container-state.ts";
import type {
  AttachRequest,
  ContainerStreams,
  ExecRequest,
  ExecResult,
  RemoteProcess,
} from "./model/container-streams.ts";
import type { PodSandbox, PodSandboxConfig } from "./model/pod-sandbox.ts";
import type { Listener, PortOwner, PortAddress } from "./model/port-holders.ts";
import type { ResourceLimits } from "./model/resource-limits.ts";
import {
  type ContainerRuntime,
  type FolderCopy,
  type PodAdmission,
  RuntimeError,
  type RuntimeFeatures,
  type RuntimeHandler,
} from "./runtime.ts";
import type { PodNetworkSettings } from "./network/cni-config.ts";

export interface CombinedRuntime {
  /** Handler name for this runtime, in addition to the runtime's own handlers. */
  readonly handler: string;
  readonly runtime: ContainerRuntime;
}

/**
 * Returns the features and images that apply to a handler's pods. Falls back to the runtime's own
 * if no handler is named or there is only one handler.
 */
export function handlerOf(runtime: ContainerRuntime, name: string | undefined): RuntimeHandler {
  return (name ? runtime.handlers?.get(name) : undefined) ?? runtime;
}

/** Pods that name no handler use the first choice. */
export function chooseRuntime(choices: readonly CombinedRuntime[]): ContainerRuntime {
  return new DispatchingRuntime(choices);
}

class DispatchingRuntime implements ContainerRuntime {
  readonly features: RuntimeFeatures;
  readonly images?: ImageService;
  readonly handlers: ReadonlyMap<string, RuntimeHandler>;
  readonly #first: ContainerRuntime;
  readonly #choices: readonly CombinedRuntime[];
  readonly #all: readonly ContainerRuntime[];
  readonly #byHandler = new Map<string, ContainerRuntime>();
  /** Maps each sandbox id or container id to its runtime. */
  readonly #owners = new Map<string, ContainerRuntime>();
  readonly findPortHolders?: NonNullable<ContainerRuntime["findPortHolders"]>;

  constructor(choices: readonly CombinedRuntime[]) {
    const [first] = choices;
    if (!first)
      throw new RangeError("Cannot choose a runtime: there is none, expected one at least");
    this.#choices = choices;
    this.#first = first.runtime;
    this.#all = choices.map(({ runtime }) => runtime);
    const handlers = new Map<string, RuntimeHandler>();
    for (const { handler, runtime } of choices) {
      for (const [name, one] of [...(runtime.handlers ?? []), [handler, runtime] as const]) {
        if (handlers.has(name)) continue;
        handlers.set(name, one);
        this.#byHandler.set(name, runtime);
      }
    }
    this.handlers = handlers;
    this.features = first.runtime.features;
    if (first.runtime.images) this.images = first.runtime.images;
    if (this.#all.some((one) => "findPortHolders" in one && one.findPortHolders !== undefined)) {
      this.findPortHolders = (places) => this.#findPortHolders(places);
    }
  }

  async version(): Promise<{ readonly name: string; readonly version: string }> {
    return this.#first.version();
  }

  async runPodSandbox(config: PodSandboxConfig): Promise<string> {
    const { runtimeHandler } = config;
    const runtime = runtimeHandler ? this.#byHandler.get(runtimeHandler) : this.#first;
    if (!runtime) {
      // Use containerd's message, because people search for it.
      const known = [...this.handlers.keys()].join(", ");
      const message = `failed to get sandbox runtime: no runtime for "${runtimeHandler}" is configured, expected one of ${known}`;
      throw new RuntimeError("SandboxError", message);
    }
    // A handler name that only the combined runtime defines is not passed on.
    const isOwn = runtimeHandler !== undefined && runtime.handlers?.has(runtimeHandler) === true;
    const id = await runtime.runPodSandbox(
      isOwn ? config : { ...config, runtimeHandler: undefined },
    );
    this.#owners.set(id, runtime);
    return id;
  }

  async updatePodSandbox(sandboxId: string, limits: ResourceLimits): Promise<void> {
    await (await this.#ownerOf(sandboxId)).updatePodSandbox(sandboxId, limits);
  }

  async stopPodSandbox(sandboxId: string): Promise<void> {
    await (await this.#findOwner(sandboxId))?.stopPodSandbox(sandboxId);
  }

  async removePodSandbox(sandboxId: string): Promise<void> {
    const runtime = await this.#findOwner(sandboxId);
    if (!runtime) return;
    const containers = await runtime.listContainers();
    await runtime.removePodSandbox(sandboxId);
    const own = containers.filter((one) => one.sandboxId === sandboxId);
    for (const { id } of [...own, { id: sandboxId }]) this.#owners.delete(id);
  }

  async listPodSandboxes(): Promise<readonly PodSandbox[]> {
    return this.#listFromAllRuntimes(async (runtime) => {
      const name = this.#choices.find((one) => one.runtime === runtime)?.handler;
      return (await runtime.listPodSandboxes()).map(({ config, ...sandbox }) => ({
        ...sandbox,
        config: { ...config, runtimeHandler: config.runtimeHandler || name },
      }));
    });
  }

  async createContainer(
    sandboxId: string,
    config: ContainerConfig,
    signal?: AbortSignal,
  ): Promise<string> {
    const runtime = await this.#ownerOf(sandboxId);
    const id = await runtime.createContainer(sandboxId, config, signal);
    this.#owners.set(id, runtime);
    return id;
  }

  async startContainer(containerId: string): Promise<void> {
    await (await this.#ownerOf(containerId)).startContainer(containerId);
  }

  async stopContainer(containerId: string, graceMs: number): Promise<void> {
    await (await this.#findOwner(containerId))?.stopContainer(containerId, graceMs);
  }

  async removeContainer(containerId: string): Promise<void> {
    await (await this.#findOwner(containerId))?.removeContainer(containerId);
    this.#owners.delete(containerId);
  }

  async updateContainer(containerId: string, change: ContainerChange): Promise<void> {
    await (await this.#ownerOf(containerId)).updateContainer(containerId, change);
  }

  async listContainers(): Promise<readonly ContainerState[]> {
    return this.#listFromAllRuntimes((runtime) => runtime.listContainers());
  }

  async listContainerUsage(): Promise<readonly ContainerUsage[]> {
    return this.#listFromAllRuntimes(
      async (runtime) => (await runtime.listContainerUsage?.()) ?? [],
    );
  }

  async copyContainerFolder(containerId: string, copy: FolderCopy): Promise<void> {
    const runtime = await this.#ownerOf(containerId);
    if (!runtime.copyContainerFolder)
      throw new Error(`the runtime of container ${containerId} cannot read its files`);
    await runtime.copyContainerFolder(containerId, copy);
  }

  async execSync(
    containerId: string,
    command: readonly string[],
    timeoutMs: number,
  ): Promise<ExecResult> {
    return (await this.#ownerOf(containerId)).execSync(containerId, command, timeoutMs);
  }

  async exec(containerId: string, request: ExecRequest): Promise<RemoteProcess> {
    return (await this.#ownerOf(containerId)).exec(containerId, request);
  }

  async attach(containerId: string, request: AttachRequest): Promise<ContainerStreams> {
    return (await this.#ownerOf(containerId)).attach(containerId, request);
  }

  async portForward(sandboxId: string, port: number): Promise<Duplex> {
    return (await this.#ownerOf(sandboxId)).portForward(sandboxId, port);
  }

  async findListeners(sandboxId: string): Promise<readonly Listener[]> {
    return (await (await this.#ownerOf(sandboxId)).findListeners?.(sandboxId)) ?? [];
  }

  networkNotReadyReason(): string | undefined {
    return this.#all
      .map((runtime) => runtime.networkNotReadyReason?.())
      .find((why) => why !== undefined);
  }

  async updateRuntimeConfig(config: PodNetworkSettings): Promise<void> {
    for (const runtime of this.#all) await runtime.updateRuntimeConfig?.(config);
  }

  onPodAddresses(admit: PodAdmission): void {
    for (const runtime of this.#all) runtime.onPodAddresses?.(admit);
  }

  onChange(listener: (sandboxId: string) => void): () => void {
    const stops = this.#all.map((runtime) => runtime.onChange(listener));
    return () => {
      for (const stop of stops) stop();
    };
  }

  async close(): Promise<void> {
    await Promise.all(this.#all.map((runtime) => runtime.close()));
  }

  /**
   * Finds the owners of ports. If a runtime gives each pod its own network, each pod is assumed to
   * answer on its own ports.
   */
  async #findPortHolders(
    places: readonly PortAddress[],
  ): Promise<readonly (readonly PortOwner[])[]> {
    const found: (readonly PortOwner[])[] = places.map(() => []);
    const sandboxes = await this.listPodSandboxes();
    for (const runtime of this.#all) {
      const own = [...places.entries()].filter(
        ([, { sandboxId }]) => this.#owners.get(sandboxId) === runtime,
      );
      const holders = own.length > 0 && (await runtime.findPortHolders?.(own.map(([, at]) => at)));
      for (const [i, [at, { sandboxId, address = "0.0.0.0" }]] of own.entries()) {
        const pod = sandboxes.find(({ id }) => id === sandboxId)?.config;
        found[at] = holders ? (holders[i] ?? []) : [{ address, pod, isPresumed: true }];
      }
    }
    return found;
  }

  async #listFromAllRuntimes<T extends { readonly id: string }>(
    list: (runtime: ContainerRuntime) => Promise<readonly T[]>,
  ): Promise<readonly T[]> {
    const lists = await Promise.all(
      this.#all.map(async (runtime) => {
        const items = await list(runtime);
        for (const { id } of items) this.#owners.set(id, runtime);
        return items;
      }),
    );
    return lists.flat();
  }

  /**
   * Returns the runtime that owns a sandbox or container, even one that a previous agent left
   * behind.
   */
  async #findOwner(id: string): Promise<ContainerRuntime | undefined> {
    if (!this.#owners.has(id)) await Promise.all([this.listPodSandboxes(), this.listContainers()]);
    return this.#owners.get(id);
  }

  async #ownerOf(id: string): Promise<ContainerRuntime> {
    const runtime = await this.#findOwner(id);
    if (runtime) return runtime;
    throw new RuntimeError("NotFound", `No pod sandbox or container "${id}"`);
  }
}
