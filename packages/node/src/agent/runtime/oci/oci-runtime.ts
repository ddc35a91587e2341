/**
 * The `oci` runtime: runs containers from images without a daemon. Needs Linux and root. Owns its
 * root folder:
 *
 *   sandboxes/<id>/   resources that a pod's containers share, mainly the network
 *   containers/<id>/  see oci-container.ts
 *   layers/<digest>/  unpacked image layers that containers use
 *   new-volumes/      see volumes/new-volumes.ts
 *   exits/<id>        exit codes, written by the containers' monitor
 *   monitor           the monitor's socket
 *   monitor.pid       process id of the monitor
 *
 * The containers have a small monitor process, which survives the agent. runc stores its state in
 * /run. A restart of the machine ends the containers and also empties this folder.
 */
import { createHash } from "node:crypto";
import { existsSync, type FSWatcher, mkdirSync, watch } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { errorText, Mutex } from "@sagong/base";
import { readIdMaps } from "@sagong/base/real";
import type { RegistrySettings } from "../../../images/registry-client/registry-settings.ts";
import { usesCgroupV2, readCgroupFacts } from "../cgroups/find-cgroups.ts";
import {
  addContainerGroup,
  PodCgroups,
  readGroup,
  removeRuncGroups,
} from "../cgroups/pod-cgroups.ts";
import { newRuntimeId } from "../container-table.ts";
import { LocalRuntime, type LocalRuntimeDependencies } from "../local-runtime.ts";
import type { ContainerConfig } from "../model/container-config.ts";
import type { ContainerUsage } from "../model/container-state.ts";
import type { ExecRequest, ExecResult, RemoteProcess } from "../model/container-streams.ts";
import type { PodSandboxConfig } from "../model/pod-sandbox.ts";
import { podInterfaces } from "../network-stats.ts";
import type { PodNetwork } from "../network/pod-network.ts";
import {
  type ContainerRuntime,
  type FolderCopy,
  RuntimeError,
  type RuntimeFeatures,
} from "../runtime.ts";
import { loadDefaultProfile, readAppArmor } from "./app-armor.ts";
import { execInOci, type ExecTarget, execSyncInOci } from "./exec-oci.ts";
import { EMPTY_IMAGE, prepareEmptyImage } from "./images/empty-image.ts";
import { OciImages } from "./images/oci-images.ts";
import { makeBundle } from "./make-bundle.ts";
import { Conmon } from "./monitor/conmon.ts";
import type { ContainerMonitor } from "./monitor/container-monitor.ts";
import { NodeMonitor } from "./monitor/node-monitor.ts";
import { withRootMountPrefix } from "./mount-root.ts";
import { OciContainer, type OciContainerDependencies } from "./oci-container.ts";
import { supportsRecursiveReadOnly, supportsUserNamespaces } from "./requirements.ts";
import { adaptToAgentNamespace } from "./rootless/own-namespace.ts";
import { Runc } from "./runc.ts";
import { killSharedInitProcess, createSharedNamespaces } from "./shared-processes.ts";
import { VolumePopulator } from "./volumes/new-volumes.ts";

export interface OciRuntimeOptions {
  readonly rootDir: string;
  /** The machine's image store (`ImageStore`), which other programs may use too. */
  readonly imageDir: string;
  readonly registries?: RegistrySettings | undefined;
  readonly network: PodNetwork;
  /** Absolute path of runc or crun. Default: the one that is installed. */
  readonly program?: string | undefined;
  /**
   * Whether to use conmon. By default, conmon is only used if the machine does not support our own
   * monitor.
   */
  readonly usesConmon?: boolean | undefined;
  /** Whether to leave /run and the kernel's AppArmor profiles unchanged. */
  readonly isTrial?: boolean | undefined;
}

/** Fields of a securityContext that this runtime applies. */
const SECURITY_FIELDS: readonly string[] = [
  "runAsUser",
  "runAsGroup",
  "runAsNonRoot",
  "fsGroup",
  "fsGroupChangePolicy",
  "supplementalGroups",
  "supplementalGroupsPolicy",
  "privileged",
  "capabilities",
  "readOnlyRootFilesystem",
  "allowPrivilegeEscalation",
  "seccompProfile",
  "procMount",
  "sysctls",
  "ulimits",
];
/**
 * Interval at which to rotate full logs, and to poll for exited containers whose monitor was
 * killed.
 */
const RELIST_MS = 1_000;

export async function openOciRuntime(
  options: OciRuntimeOptions,
  dependencies: LocalRuntimeDependencies,
): Promise<ContainerRuntime> {
  const runtime = new OciRuntime({ ...options, rootDir: resolve(options.rootDir) }, dependencies);
  await runtime.recover();
  return runtime;
}

class OciRuntime extends LocalRuntime<OciContainer> implements ContainerRuntime {
  readonly features: RuntimeFeatures;
  readonly images: OciImages;
  readonly #options: OciRuntimeOptions;
  readonly #dependencies: LocalRuntimeDependencies;
  #opening: Promise<void> | undefined;
  readonly #runc: Runc;
  readonly #newVolumes: VolumePopulator;
  readonly #conmon: ContainerMonitor;
  readonly #monitor: ContainerMonitor;
  /** Serializes starting and stopping the init process of pods with a shared PID namespace. */
  readonly #sharedPidMutex = new Mutex();
  #exits: FSWatcher | undefined;

  constructor(options: OciRuntimeOptions, dependencies: LocalRuntimeDependencies) {
    const { rootDir, network, program, usesConmon = !NodeMonitor.isSupported } = options;
    const place = { rootDir, network, processDir: dirname(rootDir), relistMs: RELIST_MS };
    super(place, dependencies);
    this.#options = options;
    this.#dependencies = dependencies;
    this.images = new OciImages(
      {
        storeDir: options.imageDir,
        layersDir: join(rootDir, "layers"),
        registries: options.registries,
        layersInUse: () => new Set(this.containers.all.flatMap(({ layers }) => layers)),
      },
      dependencies,
    );
    const mark = createHash("sha256").update(rootDir).digest("hex").slice(0, 12);
    const lifetime = { clock: dependencies.clock, signal: this.closing.signal };
    this.#newVolumes = new VolumePopulator(join(rootDir, "new-volumes"), lifetime);
    const isMachineRoot = readIdMaps() === undefined; // Other users cannot write to /run.
    // Groups of version 2 may be delegated to a user, as systemd does.
    if (!isMachineRoot && !usesCgroupV2()) {
      this.groups = "this node's user may not make control groups";
    }
    const stateDir =
      isMachineRoot && !options.isTrial ? `/run/sagong/${mark}` : join(rootDir, "runc");
    const runc = new Runc(stateDir, program);
    this.#runc = runc;
    this.#conmon = new Conmon({ clock: dependencies.clock, runc, exitDir: this.#exitDir });
    this.#monitor = usesConmon
      ? this.#conmon
      : new NodeMonitor(rootDir, runc, () => void this.checkAll());
    const readGroups = (): PodCgroups | string | undefined => this.groups;
    this.features = {
      unpacksImages: true,
      scheme: "oci",
      securityFields: [...SECURITY_FIELDS, ...(readAppArmor() ? ["appArmorProfile"] : [])],
      hasOwnNames: true,
      fillsVolumes: true,
      hasUserNamespaces: supportsUserNamespaces(),
      hasRecursiveReadOnlyMounts: supportsRecursiveReadOnly(program),
      get unlimited() {
        const groups = readGroups();
        return typeof groups === "string" ? groups : undefined;
      },
    };
  }

  /** Recovers existing containers. Nothing is created on the machine before the first pod needs it. */
  async recover(): Promise<void> {
    if (existsSync(this.containersDir)) await this.#open();
    else await this.#options.network.endOthers(new Set());
  }

  #open(): Promise<void> {
    this.#opening ??= this.#openNow();
    return this.#opening;
  }

  async #openNow(): Promise<void> {
    mkdirSync(this.#options.rootDir, { recursive: true, mode: 0o711 });
    if (!this.#options.isTrial) await loadDefaultProfile(this.#dependencies.logger);
    this.groups ??= PodCgroups.open(this.#options.rootDir, readCgroupFacts());
    await this.sandboxes.recover();
    mkdirSync(this.#exitDir, { recursive: true });
    mkdirSync(this.containersDir, { recursive: true, mode: 0o711 });
    await this.recoverContainers();
    await this.endOtherGroups();
    this.#exits = watch(this.#exitDir, (_event, id) => {
      void this.containers
        .find(id ?? "")
        ?.checkExit()
        .catch(this.#warn);
    });
    this.scheduleRelist();
  }

  protected override recoverContainer(folder: string): Promise<OciContainer | undefined> {
    return OciContainer.recover(folder, this.#containerDependencies());
  }

  protected override async endAbandoned(id: string): Promise<void> {
    await this.#runc.delete(id);
  }

  protected override releasePod(folder: string): void {
    killSharedInitProcess(folder);
    removeRuncGroups(folder, readCgroupFacts());
  }

  protected override async check(container: OciContainer): Promise<void> {
    try {
      await container.checkExit();
      await container.rotateLogIfFull();
    } catch (error) {
      this.#warn(error);
    }
  }

  version(): Promise<{ name: string; version: string }> {
    return this.#runc.version();
  }

  async runPodSandbox(config: PodSandboxConfig): Promise<string> {
    await this.#open();
    const id = await this.sandboxes.run(config);
    this.podGroups?.addPod(this.sandboxes.folder(id), config);
    return id;
  }

  override async stopPodSandbox(sandboxId: string): Promise<void> {
    await super.stopPodSandbox(sandboxId);
    await this.#sharedPidMutex.run(async () =>
      killSharedInitProcess(this.sandboxes.folder(sandboxId)),
    );
  }

  async createContainer(
    sandboxId: string,
    config: ContainerConfig,
    signal?: AbortSignal,
  ): Promise<string> {
    const sandbox = this.sandboxOf(sandboxId);
    const id = newRuntimeId(this.#dependencies.random);
    const folder = join(this.containersDir, id);
    const podFolder = this.sandboxes.folder(sandboxId);
    const image =
      config.imageId === EMPTY_IMAGE
        ? prepareEmptyImage(this.#options.rootDir)
        : await this.images.prepare(config.imageId ?? config.image);
    const mounts = await this.#newVolumes.prepare(config, image, podFolder, signal);
    const userNamespace = await this.sandboxes.userNamespace(sandbox);
    if (sandbox.config.sharedPid) await this.#ensureSharedNamespaces(podFolder, userNamespace);
    const { targetContainerId: target } = config;
    const complete = { ...config, mounts };
    const bundle = makeBundle(complete, {
      id,
      sandbox,
      podFolder,
      image,
      folder,
      networkNamespace: this.sandboxes.networkNamespace(sandboxId),
      userNamespace,
      pidNamespace: target === undefined ? undefined : this.containers.get(target).pidNamespace(),
      createdAtMs: this.#dependencies.clock.wallMs(),
    });
    const spec = await this.#runc.adaptSpec(adaptToAgentNamespace(bundle.spec));
    // After the close, nothing would remove the container's groups.
    this.closing.signal.throwIfAborted();
    const mounted = withRootMountPrefix({ ...bundle, spec }, folder);
    const container = OciContainer.create(folder, mounted, this.#containerDependencies());
    addContainerGroup(folder, { podFolder, id, limits: config.limits });
    this.containers.set(id, container);
    this.scheduleRelist();
    return id;
  }

  async startContainer(containerId: string): Promise<void> {
    this.closing.signal.throwIfAborted(); // After the close, nothing would release the container.
    await this.containers.get(containerId).start();
  }

  async listContainerUsage(): Promise<readonly ContainerUsage[]> {
    return this.containers.all.flatMap(({ state: { id, startedAtMs, phase }, folder }) => {
      const group = phase === "running" ? readGroup(folder) : undefined;
      const usage = group?.usage;
      if (!usage || startedAtMs === undefined) return [];
      return { id, startedAtMs, ...usage, interfaces: podInterfaces(group?.anyProcess) };
    });
  }

  copyContainerFolder(containerId: string, copy: FolderCopy): Promise<void> {
    const { config, layers, state } = this.containers.get(containerId);
    const all = [state.writableFolder ?? [], layers].flat();
    return this.#newVolumes.copyFolder(all, config.mounts, copy);
  }

  async execSync(
    containerId: string,
    command: readonly string[],
    timeoutMs: number,
  ): Promise<ExecResult> {
    return execSyncInOci(this.#execTargetOf(containerId), command, {
      timeoutMs,
      signal: this.closing.signal,
    });
  }

  async exec(containerId: string, request: ExecRequest): Promise<RemoteProcess> {
    const process = await execInOci(this.#execTargetOf(containerId), request);
    this.containers.addCommand(containerId, process);
    return process;
  }

  async close(): Promise<void> {
    this.beginClose();
    this.images.close();
    await this.#opening?.catch(() => {}); // The caller that requested a pod gets the error.
    this.containers.closeCommands();
    this.#exits?.close();
    await Promise.all(this.containers.all.map((container) => container.detach().catch(this.#warn)));
    const { running } = this.containers;
    const inUse = new Set(running.map(({ state }) => state.sandboxId));
    await this.#sharedPidMutex.waitUntilIdle();
    for (const { id } of this.sandboxes.list()) {
      if (!inUse.has(id)) killSharedInitProcess(this.sandboxes.folder(id));
    }
    await this.sandboxes.close(inUse);
    this.podGroups?.close();
    removeRuncGroups(this.#options.rootDir, readCgroupFacts());
    await this.#monitor.close();
    this.#runc.close();
  }

  /** Runs for each container, because the pod's first process ends when the node or machine stops. */
  #ensureSharedNamespaces(podFolder: string, userNamespace: string | undefined): Promise<void> {
    return this.#sharedPidMutex.run(async () => {
      this.closing.signal.throwIfAborted(); // After the close, nothing would end the process.
      await createSharedNamespaces(podFolder, { clock: this.#dependencies.clock, userNamespace });
    });
  }

  #execTargetOf(containerId: string): ExecTarget {
    const { state, folder, config, layers } = this.containers.get(containerId);
    if (state.phase !== "running") {
      throw new RuntimeError("NotRunning", `container ${config.name} is not running`);
    }
    const { clock } = this.#dependencies;
    return { id: containerId, folder, runc: this.#runc, user: state.user, layers, clock };
  }

  readonly #warn = (error: unknown): void => {
    const { logger } = this.#dependencies;
    logger.warn("container state could not be read", { error: errorText(error) });
  };

  #containerDependencies(): OciContainerDependencies {
    const { clock, logger } = this.#dependencies;
    return {
      clock,
      logger,
      runc: this.#runc,
      monitor: this.#monitor,
      conmon: this.#conmon,
      exitDir: this.#exitDir,
      onChange: (sandboxId) => this.containers.notifyChange(sandboxId),
    };
  }

  get #exitDir(): string {
    return join(this.#options.rootDir, "exits");
  }
}
