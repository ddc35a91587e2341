/**
 * Manages pod sandboxes. If a sandbox has lost its network, the runtime never makes it ready again.
 * The pod then gets a new sandbox, while its ended containers stay in the old one. The agent sees
 * all of a pod's sandboxes as a single sandbox, whose id is the pod's uid.
 */
import {
  type PodSandbox as CriSandbox,
  type PodSandboxConfig as CriSandboxConfig,
  PodSandboxState,
  RuntimeService,
} from "@sagong/api/gen/grpc/cri";
import type { PodSandbox, PodSandboxConfig } from "../model/pod-sandbox.ts";
import { type PodAdmission, RuntimeError } from "../runtime.ts";
import type { CgroupParents } from "./cgroup-parents.ts";
import type { CriConnection } from "./cri-connection.ts";
import { agentLabelSelector } from "./pod-labels.ts";
import { criSandboxConfig, sandboxConfigOf } from "./sandbox-config.ts";

export interface CriSandboxesOptions {
  /** The agent's data folder. */
  readonly agent: string;
  readonly parents: CgroupParents;
}

/** The latest sandbox of a pod, in which new containers are created. */
export interface CurrentSandbox {
  readonly id: string;
  readonly config: PodSandboxConfig;
  /** The configuration that the runtime has received. */
  readonly given: CriSandboxConfig;
}

const OWN_HANDLER = "cri";
/** Timeout for starting a sandbox, as in the kubelet. Networks of pods can be slow. */
const RUN_MS = 240_000;

export class CriSandboxes {
  /** See `ContainerRuntime.onPodAddresses`. */
  admit: PodAdmission | undefined;
  readonly #connection: CriConnection;
  readonly #options: CriSandboxesOptions;
  /** Keyed by the CRI's sandbox id. The addresses of a sandbox never change. */
  #addresses = new Map<string, readonly string[]>();

  constructor(connection: CriConnection, options: CriSandboxesOptions) {
    this.#connection = connection;
    this.#options = options;
  }

  /** Starts a sandbox. Returns the existing one if it is ready. */
  async run(config: PodSandboxConfig): Promise<string> {
    const { uid, runtimeHandler: asked = "" } = config;
    // This handler name selects the runtime itself. The runtime then uses its default handler.
    const runtimeHandler = asked === OWN_HANDLER ? "" : asked;
    const all = await this.#listAgentSandboxes();
    const newest = all.find(({ metadata }) => metadata?.uid === uid);
    if (newest?.state === PodSandboxState.SANDBOX_READY) return uid;
    // The new sandbox may need the address of the old one.
    if (newest) await this.#stop(newest.id);
    const { parents } = this.#options;
    parents.add(config);
    parents.updateCpuWeights([...all.filter((one) => one !== newest).map(sandboxConfigOf), config]);
    const attempt = (newest?.metadata?.attempt ?? -1) + 1;
    const given = this.#criConfig(config, attempt);
    const { runPodSandbox } = RuntimeService.methods;
    const { podSandboxId: id } = await this.#connection.call(
      runPodSandbox,
      { config: given, runtimeHandler },
      { reason: "CreatePodSandboxError", timeoutMs: RUN_MS },
    );
    try {
      const ips = await this.#addressesOf(id);
      if (ips.length > 0) await this.admit?.(config, ips);
    } catch (error) {
      await this.#remove(id);
      throw error;
    }
    return uid;
  }

  async list(): Promise<readonly PodSandbox[]> {
    const all = await this.#listAgentSandboxes();
    const newest = new Map<string, CriSandbox>();
    for (const one of all) newest.getOrInsert(one.metadata?.uid ?? "", one);
    const there = new Set(all.map(({ id }) => id));
    this.#addresses = new Map([...this.#addresses].filter(([id]) => there.has(id)));
    return Promise.all([...newest.values()].map((one) => this.#podSandbox(one)));
  }

  /** Rejects with `RuntimeError` if the pod has no sandbox. */
  async current(uid: string): Promise<CurrentSandbox> {
    const [newest] = await this.#listSandboxesOfPod(uid);
    if (!newest) throw new RuntimeError("NotFound", `No pod sandbox "${uid}"`);
    const config = sandboxConfigOf(newest);
    const { id, metadata } = newest;
    return { id, config, given: this.#criConfig(config, metadata?.attempt ?? 0) };
  }

  async stop(uid: string): Promise<void> {
    for (const { id } of await this.#listSandboxesOfPod(uid)) await this.#stop(id);
  }

  async remove(uid: string): Promise<void> {
    const all = await this.#listSandboxesOfPod(uid);
    for (const { id } of all) await this.#remove(id);
    const [newest] = all;
    if (newest) this.#options.parents.remove(sandboxConfigOf(newest));
  }

  #criConfig(config: PodSandboxConfig, attempt: number): CriSandboxConfig {
    const { agent, parents } = this.#options;
    return criSandboxConfig(config, { agent, attempt, cgroupParent: parents.pathOf(config) });
  }

  /** Returns all sandboxes of this agent, the latest first. */
  async #listAgentSandboxes(): Promise<readonly CriSandbox[]> {
    const filter = { labelSelector: agentLabelSelector(this.#options.agent) };
    const { listPodSandbox } = RuntimeService.methods;
    const { items } = await this.#connection.call(listPodSandbox, { filter });
    const attemptOf = ({ metadata }: CriSandbox): number => metadata?.attempt ?? 0;
    return items.toSorted((a, b) => attemptOf(b) - attemptOf(a));
  }

  async #listSandboxesOfPod(uid: string): Promise<readonly CriSandbox[]> {
    return (await this.#listAgentSandboxes()).filter(({ metadata }) => metadata?.uid === uid);
  }

  async #podSandbox(sandbox: CriSandbox): Promise<PodSandbox> {
    const isReady = sandbox.state === PodSandboxState.SANDBOX_READY;
    const ips = isReady ? await this.#addressesOf(sandbox.id) : [];
    return {
      id: sandbox.metadata?.uid ?? "",
      config: sandboxConfigOf(sandbox),
      createdAtMs: Math.floor(sandbox.createdAt / 1e6),
      ip: ips[0] ?? "",
      ips,
      isReady,
    };
  }

  async #addressesOf(podSandboxId: string): Promise<readonly string[]> {
    const known = this.#addresses.get(podSandboxId);
    if (known) return known;
    const { podSandboxStatus } = RuntimeService.methods;
    const answer = await this.#connection.callIfExists(podSandboxStatus, { podSandboxId });
    const { ip = "", additionalIps = [] } = answer?.status?.network ?? {};
    const ips = [ip, ...additionalIps.map((one) => one.ip)].filter((one) => one !== "");
    this.#addresses.set(podSandboxId, ips);
    return ips;
  }

  async #stop(podSandboxId: string): Promise<void> {
    const { stopPodSandbox } = RuntimeService.methods;
    await this.#connection.callIfExists(stopPodSandbox, { podSandboxId });
  }

  async #remove(podSandboxId: string): Promise<void> {
    await this.#stop(podSandboxId); // Runtimes refuse to remove a sandbox that is ready.
    const { removePodSandbox } = RuntimeService.methods;
    await this.#connection.callIfExists(removePodSandbox, { podSandboxId });
  }
}
