/**
 * One container of the process runtime: its folder, its wrapper process and its output.
 *
 *   created ──start──▶ running ──process ends──▶ exited
 *      └──────────── not claimed (crash before the start) ───▶ exited, never ran
 */
import { execFile, spawn } from "node:child_process";
import { chmodSync, chownSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { type Clock, delay, errorText, type Logger } from "@sagong/base";
import { isSameProcess, removeTreeSync, signalProcess } from "@sagong/base/real";
import { readGroup } from "../cgroups/pod-cgroups.ts";
import {
  type ContainerEnd,
  toContainerEnd,
  LocalContainer,
  START_INTERRUPTED,
  STOPPED_BEFORE_START,
} from "../local-container.ts";
import {
  type ContainerState,
  type ProcessUser,
  START_ERROR,
  START_ERROR_CODE,
} from "../model/container-state.ts";
import type { AttachRequest, ContainerStreams } from "../model/container-streams.ts";
import { type ContainerRecord, phaseOf, readRecord, stateOf } from "../records/container-record.ts";
import { RuntimeError } from "../runtime.ts";
import { attachContainer } from "./attach-container.ts";
import { CONTAINER_NAME, CONTAINER_WRAPPER } from "./container-wrapper.ts";
import { OutputPump, type OutputPumpOptions, recoverOutput } from "./output-pump.ts";
import { toShellVariables } from "./shell-variables.ts";
import { WrapperFiles, type WrapperProcesses } from "./wrapper-files.ts";

interface ProcessRecord extends ContainerRecord, Partial<WrapperProcesses> {}

interface NewProcessContainer extends Pick<
  ContainerRecord,
  "id" | "sandboxId" | "logPath" | "config"
> {
  /** See `PodSandbox.group`. */
  readonly group: number | undefined;
}

export interface StartOptions {
  readonly workingDir: string;
  /** The user that `command` switches to. If undefined, the command runs as the agent's user. */
  readonly user: ProcessUser | undefined;
  /**
   * The user shown in the container's status, if its id differs inside the agent's user namespace.
   */
  readonly reportedUser?: ProcessUser | undefined;
  /** Additional variables, besides the container's own. */
  readonly env?: Readonly<Record<string, string>>;
}

export interface ProcessContainerDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly onChange: (sandboxId: string) => void;
}

/** Interval at which to check whether a stopped process has exited. */
const STOP_POLL_MS = 20;
const makeFifo = promisify(execFile);

export class ProcessContainer extends LocalContainer<ProcessRecord> {
  readonly #dependencies: ProcessContainerDependencies;
  readonly #files: WrapperFiles;
  #pump: OutputPump | undefined;

  private constructor(
    folder: string,
    record: ProcessRecord,
    dependencies: ProcessContainerDependencies,
  ) {
    super(folder, record);
    this.#dependencies = dependencies;
    this.#files = new WrapperFiles(folder, dependencies.clock);
  }

  static create(
    folder: string,
    { group, ...identity }: NewProcessContainer,
    dependencies: ProcessContainerDependencies,
  ): ProcessContainer {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    if (group !== undefined) {
      chownSync(folder, -1, group);
      chmodSync(folder, 0o710);
    }
    const container = new ProcessContainer(
      folder,
      { ...identity, createdAtMs: dependencies.clock.wallMs() },
      dependencies,
    );
    const { oomScoreAdjust } = identity.config.limits ?? {};
    if (oomScoreAdjust !== undefined)
      writeFileSync(join(folder, "oom-score"), `${oomScoreAdjust}\n`);
    container.save({});
    return container;
  }

  /** Recovers a container of a previous agent. Returns undefined if its record is missing. */
  static async recover(
    folder: string,
    dependencies: ProcessContainerDependencies,
  ): Promise<ProcessContainer | undefined> {
    const record = readRecord<ProcessRecord>(folder);
    if (!record) return undefined;
    const container = new ProcessContainer(folder, record, dependencies);
    if (record.finishedAtMs === undefined) await container.#resume();
    return container;
  }

  get state(): ContainerState {
    return { ...stateOf(this.record), writableFolder: this.root };
  }

  /** Process id of the wrapper while the container is running. */
  get firstPid(): number | undefined {
    return this.phase === "running" ? this.record.wrapper?.pid : undefined;
  }

  /** Process id of the main process, which is in the pod's network, while the container is running. */
  get mainPid(): number | undefined {
    return this.phase === "running" ? this.record.child?.pid : undefined;
  }

  /** The container's root folder, which contains its mounts. */
  get root(): string {
    return `${this.folder}/root`;
  }

  /** Environment of the container's processes: the variables of the spec, and the path of the root folder. */
  get environment(): Readonly<Record<string, string>> {
    const given = this.config.env.map(({ name, value }) => [name, this.#expandRoot(value)]);
    return { SAGONG_ROOT: this.root, HOME: this.root, ...Object.fromEntries(given) };
  }

  /** Environment for the shells that start the container's processes. See shell-variables.ts. */
  get shellEnvironment(): Readonly<Record<string, string>> {
    return toShellVariables(this.environment);
  }

  /** The program and its arguments. */
  get command(): readonly string[] {
    return [...this.config.command, ...this.config.args].map((word) => this.#expandRoot(word));
  }

  /**
   * Expands `$(SAGONG_ROOT)`. The agent has already expanded all other variables, but only the
   * runtime knows this one.
   */
  #expandRoot(text: string): string {
    return text.replaceAll("$(SAGONG_ROOT)", () => this.root);
  }

  async start(command: readonly string[], options: StartOptions): Promise<void> {
    this.starting = this.#start(command, options);
    await this.starting;
  }

  async #start(
    command: readonly string[],
    { workingDir, user = ownUser(), reportedUser = user, env }: StartOptions,
  ): Promise<void> {
    const { clock, logger, onChange } = this.#dependencies;
    const names = ["stdout", "stderr", ...(this.config.stdin ? ["stdin"] : [])];
    const pipes = names.map((name) => `${this.folder}/${name}`);
    await makeFifo("mkfifo", ["-m", "600", ...pipes]);
    // The process may open a pipe again by name, for example /dev/stdout.
    for (const pipe of pipes) chownSync(pipe, user.uid, user.gid);
    this.#openPump();
    const wrapper = spawn(
      "/bin/sh",
      ["-c", CONTAINER_WRAPPER, CONTAINER_NAME, this.folder, ...command],
      {
        cwd: workingDir,
        env: { ...this.shellEnvironment, ...env },
        detached: true,
        stdio: "ignore",
      },
    );
    const failed = new Promise<Error>((resolve) => void wrapper.once("error", resolve));
    wrapper.once("exit", () => {
      this.checkExit().catch((error: unknown) =>
        logger.error("container state could not be read", { error: errorText(error) }),
      );
    });
    wrapper.unref();
    const processes = await Promise.race([this.#files.awaitStart(), failed]);
    if (processes instanceof Error || processes === undefined) {
      const message = processes?.message ?? "its shell did not start";
      await this.fail(message);
      throw new RuntimeError("RunContainerError", message);
    }
    this.save({ ...processes, user: reportedUser, startedAtMs: clock.wallMs() });
    this.#pump?.release();
    // A process that has ended in the meantime must never be reported as running.
    await this.checkExit();
    onChange(this.record.sandboxId);
  }

  /** Ends a container whose program could not be started. */
  async fail(message: string): Promise<void> {
    await this.#finish({ exitCode: START_ERROR_CODE, reason: START_ERROR, message });
  }

  attach(request: AttachRequest): ContainerStreams {
    const { wrapper, child, config } = this.record;
    if (this.phase !== "running" || !this.#pump || !wrapper || !child) {
      throw new RuntimeError("NotRunning", `container ${config.name} is not running`);
    }
    const { clock } = this.#dependencies;
    const { folder } = this;
    return attachContainer(this.#pump.tap(), { folder, config, wrapper, child, clock }, request);
  }

  /** Sends SIGTERM to the main process, and SIGKILL to the whole group after `graceMs`. */
  async stop(graceMs: number): Promise<void> {
    await this.awaitStart();
    if (this.phase === "created") {
      this.#files.tryClaimStart();
      return this.#finish(STOPPED_BEFORE_START);
    }
    const { clock } = this.#dependencies;
    const killAtMs = clock.monotonicMs() + graceMs;
    const { wrapper, child } = this.record;
    if (graceMs > 0 && child && isSameProcess(child)) signalProcess(child.pid, "SIGTERM");
    let killed = false;
    while (phaseOf(this.record) === "running") {
      if (this.isDetached) throw new RuntimeError("Closed", "The runtime is closed");
      await this.checkExit();
      if (phaseOf(this.record) !== "running") return;
      if (!killed && clock.monotonicMs() >= killAtMs) {
        if (wrapper && isSameProcess(wrapper)) signalProcess(-wrapper.pid, "SIGKILL");
        killed = true;
      }
      await delay(clock, STOP_POLL_MS);
    }
  }

  /**
   * Releases the container without stopping it. A start in progress is completed first, because the
   * caller must know whether the container runs.
   */
  async detach(): Promise<void> {
    await this.awaitStart();
    this.isDetached = true;
    await this.#pump?.detach();
    this.#pump = undefined;
  }

  remove(): void {
    removeTreeSync(this.folder);
  }

  protected async checkExitOnce(): Promise<void> {
    const { exitCode } = this.#files;
    if (exitCode !== undefined) return this.#finish(toContainerEnd(exitCode));
    const { wrapper, child } = this.record;
    if (wrapper && isSameProcess(wrapper)) return;
    // The wrapper was killed, by our own SIGKILL to the group or from outside.
    if (this.#files.exitCode !== undefined) return this.checkExitOnce();
    // Without its wrapper the main process cannot be watched, so it must not keep running.
    if (wrapper && child && isSameProcess(child)) {
      // The group's number cannot be reused while the child is in the group.
      signalProcess(-wrapper.pid, "SIGKILL");
    }
    await this.#finish(toContainerEnd(137));
  }

  async #finish(given: ContainerEnd): Promise<void> {
    const hadMemory = this.isDetached || (await this.#killRemainingProcesses());
    const end = hadMemory ? given : { ...given, reason: "OOMKilled" };
    await this.#pump?.finish();
    this.#pump = undefined;
    if (!this.isDetached) await recoverOutput(this.#output);
    if (this.record.finishedAtMs !== undefined || this.isDetached) return;
    const { clock, logger, onChange } = this.#dependencies;
    try {
      this.save({ ...end, finishedAtMs: clock.wallMs() });
    } catch (error) {
      // The disk may be full. The container has ended nevertheless, and a restarted agent will
      // detect this again.
      logger.warn("the exit of a container could not be recorded", {
        container: this.record.id,
        error: errorText(error),
      });
    }
    onChange(this.record.sandboxId);
  }

  /** Kills the remaining processes. Returns false if the container ever ran out of memory. */
  async #killRemainingProcesses(): Promise<boolean> {
    const group = readGroup(this.folder);
    if (!group) return true;
    const { clock, logger } = this.#dependencies;
    const hadMemory = group.oomKills === 0;
    if (!(await group.end(clock))) {
      logger.warn("processes of an ended container are still running", { id: this.record.id });
    }
    return hadMemory;
  }

  async #resume(): Promise<void> {
    if (this.record.startedAtMs === undefined) {
      const processes = await this.#files.recoverStart();
      if (!processes) return this.#finish(START_INTERRUPTED);
      this.save({ ...processes, startedAtMs: this.#dependencies.clock.wallMs() });
    }
    if (this.record.wrapper && isSameProcess(this.record.wrapper)) {
      this.#openPump();
      this.#pump?.release();
    }
    await this.checkExit();
  }

  #openPump(): void {
    this.#pump = new OutputPump(this.#output);
  }

  get #output(): OutputPumpOptions {
    const { clock, logger } = this.#dependencies;
    return {
      folder: this.folder,
      logPath: this.record.logPath,
      clock,
      onError: (error) =>
        logger.error("container output was lost", {
          container: this.record.id,
          error: errorText(error),
        }),
    };
  }
}

function ownUser(): ProcessUser {
  const [uid, gid] = [process.getuid?.() ?? 0, process.getgid?.() ?? 0];
  return { uid, gid, groups: process.getgroups?.() ?? [] };
}
