/**
 * The `process` runtime: containers are processes of the machine, each in its own session and
 * process group. Needs neither root nor special kernel features. Owns its root folder:
 *
 *   sandboxes/<id>/sandbox.json     resources that a pod's containers share, mainly its address
 *   containers/<id>/…               see process-container.ts
 *
 * It does not unpack images or isolate file systems. Limits are enforced if the agent may create
 * control groups (cgroups/pod-cgroups.ts). A program finds its mounts below the container's own root
 * folder, not below `/`. This folder is in `$SAGONG_ROOT`, and is also the working folder unless
 * the spec sets one. A config map that is mounted at /etc/app is thus read as `etc/app/…` or
 * `$SAGONG_ROOT/etc/app/…`. runAsUser and runAsGroup need an agent that runs as root. Other agents
 * refuse them.
 */
import { chownSync, mkdirSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { ACCOUNT_FOLDER } from "@sagong/api";
import { errorText } from "@sagong/base";
import { makeTraversable, PODS_GROUP } from "../../folder-access.ts";
import { readCgroupFacts } from "../cgroups/find-cgroups.ts";
import { addContainerGroup, PodCgroups, readGroup } from "../cgroups/pod-cgroups.ts";
import { startExec } from "../commands/exec-process.ts";
import { runCommand } from "../commands/run-command.ts";
import {
  supportsTerminals,
  NO_TERMINAL,
  wrapInTerminal,
  terminalEnvironment,
} from "../commands/terminal.ts";
import { newRuntimeId } from "../container-table.ts";
import { LocalRuntime, type LocalRuntimeDependencies } from "../local-runtime.ts";
import type { ContainerConfig } from "../model/container-config.ts";
import type { ContainerUsage, ProcessUser } from "../model/container-state.ts";
import type { ExecRequest, ExecResult, RemoteProcess } from "../model/container-streams.ts";
import type { PodSandboxConfig } from "../model/pod-sandbox.ts";
import { podInterfaces } from "../network-stats.ts";
import { openPodNetwork, type PodNetworkOptions } from "../network/open-network.ts";
import type { PodNetwork } from "../network/pod-network.ts";
import { type ContainerRuntime, RuntimeError, type RuntimeFeatures } from "../runtime.ts";
import { resolvConfOf } from "../sandboxes/resolv-file.ts";
import { linkMounts, workingDirOf } from "./container-root.ts";
import { killOrphanedContainers } from "./end-strays.ts";
import { isProgram, requireProgram } from "./find-program.ts";
import { PodGuard } from "./pod-guard.ts";
import { POD_USER } from "./pod-user.ts";
import { ProcessContainer, type ProcessContainerDependencies } from "./process-container.ts";
import { hasProcessUsage, usageOf } from "./process-usage.ts";
import {
  appliesDroppedCapabilities,
  wrapAsUser,
  findSetpriv,
  processUser,
  refuseUserNames,
  readUserContext,
  withoutNewPrivileges,
} from "./process-user.ts";
import { withRestoredVariables } from "./shell-variables.ts";
import type { HostSecrets } from "./view/host-secrets.ts";
import { planMountAccess } from "./view/mount-access.ts";
import { canOverrideFiles, withFileOverrides } from "./view/own-files.ts";

export interface ProcessRuntimeOptions {
  readonly rootDir: string;
  /** A /16 range that no other agent on this machine uses. See network/loopback-addresses.ts. */
  readonly podCidr?: string;
  /**
   * The network that all runtimes of a node share. Default: a new one, created from `podCidr` and
   * `network`.
   */
  readonly podNetwork?: PodNetwork;
  /**
   * If set, pods have their own networks. Default: pods share the machine's network and get
   * addresses of `podCidr`.
   */
  readonly network?: PodNetworkOptions;
  /**
   * Whether no agent has used the folder before. If so, the search for a previous agent's leftovers
   * is skipped.
   */
  readonly isNew?: boolean;
  /** The user for containers if the agent is in a user namespace. Default: the agent's user. */
  readonly hostUser?: ProcessUser | undefined;
  /**
   * Files that containers must not use by accident. If set, containers also run as their own user
   * instead of root. By default, containers run as the agent's user and see its files.
   */
  readonly secrets?: HostSecrets | undefined;
  /** See `RuntimeFeatures`. */
  readonly whyOnlyHostImage?: string | undefined;
}

/** Interval at which to poll for the exit of processes that are not this agent's children. */
const RELIST_MS = 500;
/** The node's start waits for this time at most, so it is shorter than a pod's usual grace period. */
const LOCKED_OUT_GRACE_MS = 10_000;

const USER_FIELDS: readonly string[] = ["runAsUser", "runAsGroup", "runAsNonRoot"];
/**
 * Fields that need root. Only root can add processes to groups, or give files to a group that the
 * caller is not in.
 */
const GROUP_FIELDS: readonly string[] = [
  "fsGroup",
  "fsGroupChangePolicy",
  "supplementalGroups",
  "supplementalGroupsPolicy",
];

/** Opens the root folder and recovers containers that a previous agent left running. */
export async function openProcessRuntime(
  options: ProcessRuntimeOptions,
  dependencies: LocalRuntimeDependencies,
): Promise<ContainerRuntime> {
  const runtime = new ProcessRuntime(options, dependencies);
  await runtime.recover();
  return runtime;
}

class ProcessRuntime extends LocalRuntime<ProcessContainer> implements ContainerRuntime {
  readonly features: RuntimeFeatures;
  readonly #options: ProcessRuntimeOptions;
  readonly #dependencies: LocalRuntimeDependencies;
  readonly #guard: PodGuard | undefined;

  constructor(options: ProcessRuntimeOptions, dependencies: LocalRuntimeDependencies) {
    const rootDir = resolve(options.rootDir);
    const network = options.podNetwork ?? openPodNetwork({ ...options, rootDir }, dependencies);
    super({ rootDir, network, processDir: rootDir, relistMs: RELIST_MS }, dependencies);
    this.#options = { ...options, rootDir };
    this.#dependencies = dependencies;
    mkdirSync(this.#options.rootDir, { recursive: true });
    const groups = PodCgroups.open(this.#options.rootDir, readCgroupFacts());
    this.groups = groups;
    this.features = {
      unpacksImages: false,
      whyOnlyHostImage: options.whyOnlyHostImage,
      scheme: "process",
      securityFields: [
        ...USER_FIELDS,
        ...(findSetpriv() === undefined ? [] : ["allowPrivilegeEscalation"]),
        ...(appliesDroppedCapabilities(options.hostUser) ? ["capabilities"] : []),
        ...(this.#canChangeUser ? GROUP_FIELDS : []),
      ],
      hasOwnNames: canOverrideFiles(),
      ignoresReadOnly: !canOverrideFiles(),
      unlimited: typeof groups === "string" ? groups : undefined,
      hasPodUser: this.#canChangeUser && options.secrets !== undefined,
    };
    this.#guard =
      options.secrets &&
      new PodGuard({
        secrets: options.secrets,
        agentDir: dirname(this.#options.rootDir),
        canChangeUser: this.#canChangeUser,
        canMount: canOverrideFiles(),
      });
  }

  async recover(): Promise<void> {
    await this.sandboxes.recover();
    mkdirSync(this.containersDir, { recursive: true });
    if (this.#canChangeUser) {
      // Containers that run as other users must be able to reach their root folders.
      for (const folder of [".", "containers"])
        makeTraversable(join(this.#options.rootDir, folder));
    }
    await this.recoverContainers();
    await this.#stopLockedOutContainers();
    if (!this.#options.isNew) {
      const isKnown = (id: string): boolean => this.containers.find(id) !== undefined;
      await killOrphanedContainers(
        { containersDir: this.containersDir, isKnown },
        this.#dependencies,
      );
      await this.endOtherGroups();
    }
    this.scheduleRelist();
  }

  /**
   * Stops processes that Sagong 0.3 started without `PODS_GROUP`. They could no longer open their
   * volumes. Their pods' restart policy starts them again, with the group.
   */
  async #stopLockedOutContainers(): Promise<void> {
    const lockedOut = this.containers.running.filter(({ state: { user, sandboxId } }) => {
      if (!user?.uid || this.sandboxes.get(sandboxId)?.group === undefined) return false;
      return ![user.gid, ...user.groups].includes(PODS_GROUP);
    });
    await Promise.all(lockedOut.map((container) => container.stop(LOCKED_OUT_GRACE_MS)));
  }

  protected override recoverContainer(folder: string): Promise<ProcessContainer | undefined> {
    return ProcessContainer.recover(folder, this.#containerDependencies());
  }

  protected override async endAbandoned(
    _id: string,
    container: ProcessContainer | undefined,
  ): Promise<void> {
    await container?.stop(0);
  }

  protected override async check(container: ProcessContainer): Promise<void> {
    try {
      await container.checkExit();
    } catch (error) {
      const { logger } = this.#dependencies;
      logger.error("container state could not be read", { error: errorText(error) });
    }
  }

  version(): Promise<{ name: string; version: string }> {
    return Promise.resolve({ name: "process", version: process.version });
  }

  runPodSandbox(config: PodSandboxConfig): Promise<string> {
    return this.sandboxes.run(config);
  }

  async createContainer(sandboxId: string, config: ContainerConfig): Promise<string> {
    const sandbox = this.sandboxOf(sandboxId);
    const [program] = [...config.command, ...config.args];
    // Arguments alone can be a complete command for images without an entry point, such as shell
    // images.
    const hasCommand =
      config.command.length > 0 ||
      (program !== undefined && isProgram(program, { config, workingDir: "/" }));
    if (!hasCommand) {
      throw new RuntimeError(
        "CommandRequired",
        `Containers run as processes of this machine, so image "${config.image}" is not used: ` +
          "set `command` to a program of this machine, or run containers from their images with " +
          'startCluster({ containers: "images", network: "host" }) or --container-runtime=oci',
      );
    }
    const id = newRuntimeId(this.#dependencies.random);
    const container = ProcessContainer.create(
      `${this.containersDir}/${id}`,
      {
        id,
        sandboxId,
        config,
        logPath: join(sandbox.config.logDirectory, config.logPath),
        group: sandbox.group,
      },
      this.#containerDependencies(),
    );
    const podFolder = this.sandboxes.folder(sandboxId);
    this.podGroups?.addPod(podFolder, sandbox.config);
    addContainerGroup(container.folder, { podFolder, id, limits: config.limits });
    this.containers.set(id, container);
    this.scheduleRelist();
    return id;
  }

  async startContainer(containerId: string): Promise<void> {
    this.closing.signal.throwIfAborted(); // After the close, nothing would release the container.
    const container = this.containers.get(containerId);
    const { config, root } = container;
    // A refused user or mount is a configuration error, not a failed start.
    const group = this.sandboxes.get(container.state.sandboxId)?.group;
    refuseUserNames(config.user);
    const user = this.#guard?.admit(config, group) ?? this.#userOf(container);
    linkMounts(root, config.mounts);
    if (user) chownSync(root, user.uid, user.gid);
    try {
      await this.#startProgram(container, user);
    } catch (error) {
      if (container.state.phase === "created") await container.fail(errorText(error));
      throw error;
    }
  }

  async #startProgram(container: ProcessContainer, user: ProcessUser | undefined): Promise<void> {
    const { config, root, command, environment } = container;
    const workingDir = workingDirOf(root, config);
    requireProgram(command[0] ?? "", { config, workingDir });
    const isOnTerminal = config.tty === true && supportsTerminals();
    const program = withRestoredVariables(environment, command);
    const { SHELL: shell } = environment;
    const words = this.#wrapAsUser(
      config,
      user,
      isOnTerminal ? wrapInTerminal(program, shell) : program,
    );
    await container.start(this.#wrapForPod(container, words, user), {
      workingDir,
      user,
      reportedUser: this.#options.hostUser,
      env: isOnTerminal ? terminalEnvironment(environment) : {},
    });
  }

  async listContainerUsage(): Promise<readonly ContainerUsage[]> {
    return this.containers.all.flatMap(({ state, firstPid, mainPid, folder }) => {
      const { id, startedAtMs } = state;
      if (firstPid === undefined || startedAtMs === undefined || !hasProcessUsage()) return [];
      const usage = readGroup(folder)?.usage ?? usageOf(firstPid);
      return [{ id, startedAtMs, ...usage, interfaces: podInterfaces(mainPid) }];
    });
  }

  async execSync(
    containerId: string,
    command: readonly string[],
    timeoutMs: number,
  ): Promise<ExecResult> {
    const container = this.containers.get(containerId);
    const { config } = container;
    const program = withRestoredVariables(container.environment, command);
    const words = this.#wrapAsUser(config, this.#userOf(container), program);
    return runCommand(this.#wrapForPod(container, words), {
      cwd: workingDirOf(container.root, config),
      env: container.shellEnvironment,
      timeoutMs,
      clock: this.#dependencies.clock,
      signal: this.closing.signal,
      group: readGroup(container.folder),
    });
  }

  async exec(containerId: string, request: ExecRequest): Promise<RemoteProcess> {
    const { command, user: otherUser, stdin, tty } = request;
    if (otherUser !== undefined)
      throw new RuntimeError("ExecError", "a host process does not support --user");
    const container = this.containers.get(containerId);
    const { config, root, environment, shellEnvironment: env, folder } = container;
    const workingDir = workingDirOf(root, config);
    requireProgram(command[0] ?? "", { config, workingDir });
    if (tty && !supportsTerminals()) throw new RuntimeError("NoTerminal", NO_TERMINAL);
    const user = this.#userOf(container);
    const { clock } = this.#dependencies;
    const group = readGroup(folder);
    const options = { cwd: workingDir, env, stdin, tty, folder, user, clock, group };
    const words = this.#wrapForPod(
      container,
      this.#wrapAsUser(config, user, withRestoredVariables(environment, command)),
    );
    const process = await startExec(words, options);
    this.containers.addCommand(containerId, process);
    return process;
  }

  /**
   * Returns a command that runs `command` in the pod's network and with the pod's host name and
   * name files.
   */
  #wrapForPod(
    { state, config, root }: ProcessContainer,
    command: readonly string[],
    user = state.user,
  ): readonly string[] {
    const { sandboxId } = state;
    if (!this.features.hasOwnNames) return this.sandboxes.wrapCommand(sandboxId, command);
    const hidden = this.#guard?.hiddenFilesFor(config, user) ?? { files: [] };
    const names = {
      hostname: this.sandboxes.get(sandboxId)?.config.hostname,
      hosts: config.hostsPath,
      resolvConf: resolvConfOf(this.sandboxes.folder(sandboxId)),
      account: config.mounts.find(({ containerPath }) => containerPath === ACCOUNT_FOLDER)
        ?.hostPath,
    };
    const view = { ...hidden, access: planMountAccess(config.mounts, root) };
    return this.sandboxes.wrapCommand(sandboxId, withFileOverrides(names, view, command));
  }

  async close(): Promise<void> {
    this.beginClose();
    this.containers.closeCommands();
    // Record containers that have just ended: there may never be a next agent.
    await this.checkAll();
    await Promise.all(this.containers.all.map((container) => container.detach()));
    const running = this.containers.running;
    await this.sandboxes.close(new Set(running.map(({ state }) => state.sandboxId)));
    this.podGroups?.close(new Set(running.map(({ state }) => state.id)));
  }

  #containerDependencies(): ProcessContainerDependencies {
    return {
      clock: this.#dependencies.clock,
      logger: this.#dependencies.logger,
      onChange: (sandboxId) => this.containers.notifyChange(sandboxId),
    };
  }

  #userOf({ config, state }: ProcessContainer): ProcessUser | undefined {
    if (state.user?.uid === POD_USER) return state.user;
    const group = this.sandboxes.get(state.sandboxId)?.group;
    return processUser(config.user, readUserContext(group, this.#options.hostUser));
  }

  #wrapAsUser(
    { security = {} }: ContainerConfig,
    user: ProcessUser | undefined,
    command: readonly string[],
  ): readonly string[] {
    const { hostUser } = this.#options;
    return wrapAsUser(user, withoutNewPrivileges(command, security, user), { hostUser, security });
  }

  /** Whether the agent can change the user of a process. */
  get #canChangeUser(): boolean {
    return process.getuid?.() === 0 && !this.#options.hostUser;
  }
}
