/**
 * The common part of the `oci` and the `process` runtime, which both run the containers of this machine
 * themselves. Subclasses create and start the containers. Owns these parts of the root folder:
 *
 *   sandboxes/<id>/    resources that a pod's containers share, mainly the network
 *   containers/<id>/   one container, with everything that the next agent needs to find it
 */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import type { Duplex } from "node:stream";
import { type Clock, type Logger, type Random, type Timer, untilNextPeriod } from "@sagong/base";
import { removeTreeSync } from "@sagong/base/real";
import { type PodCgroups, readGroup } from "./cgroups/pod-cgroups.ts";
import { ContainerTable, newRuntimeId } from "./container-table.ts";
import type { LocalContainer } from "./local-container.ts";
import type { ContainerChange } from "./model/container-config.ts";
import type { ContainerState } from "./model/container-state.ts";
import type { AttachRequest, ContainerStreams } from "./model/container-streams.ts";
import type { PodSandbox } from "./model/pod-sandbox.ts";
import type { ResourceLimits } from "./model/resource-limits.ts";
import type { PodNetwork } from "./network/pod-network.ts";
import { connectToPod } from "./process/connect-to-pod.ts";
import { portFinders, type SandboxProcesses } from "./process/ports/port-holders.ts";
import { type ContainerRuntime, type PodAdmission, RuntimeError } from "./runtime.ts";
import { PodSandboxes } from "./sandboxes/pod-sandboxes.ts";
import type { PodNetworkSettings } from "./network/cni-config.ts";

export interface LocalRuntimeOptions {
  /** Absolute path. */
  readonly rootDir: string;
  readonly network: PodNetwork;
  /** The process runtime's folder. The node's other runtime gets the same path. */
  readonly processDir: string;
  /** Interval at which to poll for container exits that are not reported in another way. */
  readonly relistMs: number;
}

export interface LocalRuntimeDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

export abstract class LocalRuntime<C extends LocalContainer> {
  readonly findPortHolders?: NonNullable<ContainerRuntime["findPortHolders"]>;
  readonly findListeners?: NonNullable<ContainerRuntime["findListeners"]>;
  protected readonly containers: ContainerTable<C> = new ContainerTable<C>();
  protected readonly sandboxes: PodSandboxes;
  protected readonly closing: AbortController = new AbortController();
  /** Control groups, or the reason why there are none. Undefined until they are opened. */
  protected groups: PodCgroups | string | undefined;
  readonly #options: LocalRuntimeOptions;
  readonly #clock: Clock;
  #nextRelist: Timer | undefined;

  constructor(options: LocalRuntimeOptions, { clock, random }: LocalRuntimeDependencies) {
    const { rootDir, network, processDir } = options;
    this.#options = options;
    this.#clock = clock;
    this.sandboxes = new PodSandboxes(join(rootDir, "sandboxes"), {
      clock,
      network,
      groups: () => this.podGroups,
      newId: () => newRuntimeId(random),
    });
    const sandbox = (id: string): SandboxProcesses | undefined => this.#processesOf(id);
    Object.assign(this, portFinders(processDir, network, sandbox));
  }

  /** Refreshes the container's state. Never rejects: errors are logged. */
  protected abstract check(container: C): Promise<void>;
  /**
   * Recovers a previous agent's container from its folder. Returns undefined if the container was
   * never fully created.
   */
  protected abstract recoverContainer(folder: string): Promise<C | undefined>;
  /** Cleans up any remains of a container whose sandbox no longer exists. */
  protected abstract endAbandoned(id: string, container: C | undefined): Promise<void>;

  networkNotReadyReason(): string | undefined {
    return this.#options.network.obstacle;
  }

  onPodAddresses(admit: PodAdmission): void {
    this.sandboxes.admit = admit;
  }

  async updateRuntimeConfig(settings: PodNetworkSettings): Promise<void> {
    this.#options.network.useRanges(settings);
  }

  async updatePodSandbox(sandboxId: string, limits: ResourceLimits): Promise<void> {
    readGroup(this.sandboxes.folder(sandboxId))?.limit(limits);
    this.sandboxes.update(sandboxId, { limits });
  }

  async stopPodSandbox(sandboxId: string): Promise<void> {
    await Promise.all(this.containers.inSandbox(sandboxId).map((container) => container.stop(0)));
    await this.sandboxes.stop(sandboxId);
  }

  async removePodSandbox(sandboxId: string): Promise<void> {
    if (!this.sandboxes.get(sandboxId)) return;
    const containers = this.containers.inSandbox(sandboxId);
    await Promise.all(containers.map(({ state }) => this.removeContainer(state.id)));
    this.releasePod(this.sandboxes.folder(sandboxId));
    await this.sandboxes.remove(sandboxId);
  }

  /** Called with the sandbox's folder when a pod's last container is removed. */
  protected releasePod(_folder: string): void {}

  listPodSandboxes(): Promise<readonly PodSandbox[]> {
    return Promise.resolve(this.sandboxes.list());
  }

  async stopContainer(containerId: string, graceMs: number): Promise<void> {
    await this.containers.find(containerId)?.stop(graceMs);
  }

  async removeContainer(containerId: string): Promise<void> {
    const container = this.containers.find(containerId);
    if (!container) return;
    await container.stop(0);
    await container.remove();
    this.containers.delete(containerId);
  }

  async updateContainer(containerId: string, change: ContainerChange): Promise<void> {
    this.containers.get(containerId).update(change);
  }

  async listContainers(): Promise<readonly ContainerState[]> {
    return this.containers.all.map(({ state }) => state);
  }

  async attach(containerId: string, request: AttachRequest): Promise<ContainerStreams> {
    return this.containers.get(containerId).attach(request);
  }

  async portForward(sandboxId: string, port: number): Promise<Duplex> {
    const { findPortHolders } = this;
    const sandbox = this.sandboxes.get(sandboxId);
    if (!sandbox) throw new RuntimeError("NotFound", `No pod sandbox "${sandboxId}"`);
    return (
      this.sandboxes.connect(sandbox, port) ?? connectToPod({ sandbox, port, findPortHolders })
    );
  }

  onChange(listener: (sandboxId: string) => void): () => void {
    return this.containers.onChange(listener);
  }

  protected get containersDir(): string {
    return join(this.#options.rootDir, "containers");
  }

  /** Undefined while limits are not enforced. */
  protected get podGroups(): PodCgroups | undefined {
    return typeof this.groups === "object" ? this.groups : undefined;
  }

  /** Throws `RuntimeError` if the sandbox does not exist. */
  protected sandboxOf(id: string): PodSandbox {
    const sandbox = this.sandboxes.get(id);
    if (sandbox) return sandbox;
    throw new RuntimeError("CreateContainerError", `Cannot create container: no sandbox "${id}"`);
  }

  /** Finds the containers that the previous agent left running. Their sandboxes must be recovered already. */
  protected async recoverContainers(): Promise<void> {
    for (const id of readdirSync(this.containersDir)) {
      const folder = join(this.containersDir, id);
      const container = await this.recoverContainer(folder);
      const sandbox = container && this.sandboxes.get(container.state.sandboxId);
      if (container && sandbox) {
        // The container's network is lost, so nobody can reach it. It is restarted in the pod's
        // next network.
        if (sandbox.isReady === false) await container.stop(0);
        this.containers.set(id, container);
      } else {
        await this.endAbandoned(id, container);
        removeTreeSync(folder);
      }
    }
  }

  /** Ends processes in control groups of pods that no longer exist. */
  protected async endOtherGroups(): Promise<void> {
    const uids = this.sandboxes.list().map(({ config }) => config.uid);
    await this.podGroups?.killOrphanedPods(new Set(uids), this.#clock);
  }

  protected async checkAll(): Promise<void> {
    await Promise.all(this.containers.all.map((container) => this.check(container)));
  }

  /** Polls the containers for as long as there are any. */
  protected scheduleRelist(): void {
    if (this.closing.signal.aborted || this.#nextRelist || this.containers.all.length === 0) return;
    const delayMs = untilNextPeriod(this.#clock, this.#options.relistMs);
    this.#nextRelist = this.#clock.schedule(delayMs, () => {
      void this.checkAll().finally(() => {
        this.#nextRelist = undefined;
        this.scheduleRelist();
      });
    });
  }

  /** Rejects running stops and commands, and starts nothing new. */
  protected beginClose(): void {
    this.closing.abort(new RuntimeError("Closed", "The runtime is closed"));
    this.#nextRelist?.cancel();
  }

  #processesOf(sandboxId: string): SandboxProcesses | undefined {
    const pod = this.sandboxes.get(sandboxId)?.config;
    const wrappers = this.containers.inSandbox(sandboxId).flatMap(({ firstPid }) => firstPid ?? []);
    return pod && { pod, wrappers };
  }
}
