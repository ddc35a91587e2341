/**
 * A container that was created from an image. Its folder contains:
 *
 *   container.json   the record
 *   layers/N         links to the image's layers, 0 is the topmost
 *   upper, work      written files, managed by overlayfs; `rootfs` is only a mount point
 *                    These are links if the container has `keptFiles`.
 *   config.json      for runc, which writes `pid`
 *   stdout, stderr   pipes to the container's monitor
 *
 *   created ──start──▶ running ──exit code written, or monitor ended──▶ exited
 */
import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type Clock, delay, errorText, hasCode, type Logger } from "@sagong/base";
import {
  isSameProcess,
  type ProcessIdentity,
  removeTreeSync,
  signalProcess,
} from "@sagong/base/real";
import { readGroup } from "../cgroups/pod-cgroups.ts";
import {
  type ContainerEnd,
  toContainerEnd,
  LocalContainer,
  START_INTERRUPTED,
  STOPPED_BEFORE_START,
} from "../local-container.ts";
import { type ContainerState, START_ERROR, START_ERROR_CODE } from "../model/container-state.ts";
import type { AttachRequest, ContainerStreams, TerminalSize } from "../model/container-streams.ts";
import { unmountBelow } from "../mounts.ts";
import {
  type ContainerRecord,
  phaseOf,
  readRecord,
  saveRecord,
  stateOf,
} from "../records/container-record.ts";
import { rotateLog } from "../records/rotate-log.ts";
import { RuntimeError } from "../runtime.ts";
import { attachOci } from "./attach-oci.ts";
import { hasConmon } from "./monitor/conmon.ts";
import type { ContainerMonitor, StartedContainer } from "./monitor/container-monitor.ts";
import type { Runc } from "./runc.ts";
import { type RuntimeSpec, specText } from "./spec/runtime-spec.ts";

export interface OciRecord extends ContainerRecord {
  readonly imageRef: string;
  /** Folders of the layers, the topmost first. */
  readonly layers: readonly string[];
  /** Folder with `upper` and `work`, if they outlive the container. */
  readonly keptFiles?: string | undefined;
  readonly stopSignal: NodeJS.Signals;
  /** The process that monitors the container. */
  readonly monitor?: ProcessIdentity | undefined;
  /** The container's first process. */
  readonly child?: ProcessIdentity | undefined;
}

/** Everything that is needed to create a container. */
export interface Bundle {
  readonly record: OciRecord;
  readonly spec: RuntimeSpec;
  /**
   * Prefix of the command that creates the container. The prefix makes the mounts that the OCI
   * runtime cannot make.
   */
  readonly entrance?: readonly string[];
}

export interface OciContainerDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly runc: Runc;
  readonly monitor: ContainerMonitor;
  /** Monitor of the containers for which `hasConmon` is true. */
  readonly conmon: ContainerMonitor;
  /** Folder in which monitors write exit codes, one file per container. */
  readonly exitDir: string;
  readonly onChange: (sandboxId: string) => void;
}

const POLL_MS = 20;
/**
 * The exit status used if the monitor could not observe how the container's first process exited.
 */
const UNKNOWN_EXIT = "unknown";

export class OciContainer extends LocalContainer<OciRecord> {
  readonly #dependencies: OciContainerDependencies;
  readonly #monitor: ContainerMonitor;
  /** Only needed to start the container, so it is not stored. */
  #entrance: readonly string[] = [];

  private constructor(folder: string, record: OciRecord, dependencies: OciContainerDependencies) {
    super(folder, record);
    this.#dependencies = dependencies;
    this.#monitor = hasConmon(folder) ? dependencies.conmon : dependencies.monitor;
  }

  static create(
    folder: string,
    { record, spec, entrance = [] }: Bundle,
    dependencies: OciContainerDependencies,
  ): OciContainer {
    for (const name of ["layers", "rootfs"]) {
      mkdirSync(join(folder, name), { recursive: true, mode: 0o755 });
    }
    for (const name of ["upper", "work"]) {
      const path = join(record.keptFiles ?? folder, name);
      mkdirSync(path, { recursive: true, mode: 0o755 });
      if (record.keptFiles !== undefined) symlinkSync(path, join(folder, name));
    }
    for (const [at, layer] of record.layers.entries()) {
      symlinkSync(layer, join(folder, "layers", String(at)));
    }
    writeFileSync(join(folder, "config.json"), specText(spec), { mode: 0o600 });
    saveRecord(folder, record);
    const container = new OciContainer(folder, record, dependencies);
    container.#entrance = entrance;
    return container;
  }

  /** Recovers a container of a previous agent. Returns undefined if its record is missing. */
  static async recover(
    folder: string,
    dependencies: OciContainerDependencies,
  ): Promise<OciContainer | undefined> {
    const record = readRecord<OciRecord>(folder);
    if (!record) return undefined;
    const container = new OciContainer(folder, record, dependencies);
    await container.#resume();
    return container;
  }

  get state(): ContainerState {
    const { imageRef, keptFiles = this.folder } = this.record;
    return { ...stateOf(this.record), imageRef, writableFolder: join(keptFiles, "upper") };
  }

  get layers(): readonly string[] {
    return this.record.layers;
  }

  get firstPid(): number | undefined {
    return this.phase === "running" ? this.record.child?.pid : undefined;
  }

  async start(): Promise<void> {
    this.starting = this.#start();
    await this.starting;
  }

  async #start(): Promise<void> {
    const { clock, logger, onChange } = this.#dependencies;
    const { id, config, logPath, sandboxId } = this.record;
    mkdirSync(dirname(logPath), { recursive: true });
    const { stdin, tty = false } = config;
    try {
      const place = { id, folder: this.folder, logPath, stdin, tty, entrance: this.#entrance };
      const processes = await this.#monitor.start(place);
      this.save({ ...processes, startedAtMs: clock.wallMs() });
    } catch (error) {
      const message = errorText(error);
      await this.#finish({ exitCode: START_ERROR_CODE, reason: START_ERROR, message });
      throw error;
    }
    await this.#unmountRootFolder().catch((error: unknown) =>
      logger.warn("the root folder of a container stays mounted", { error: errorText(error) }),
    );
    // A process that has ended in the meantime must never be reported as running.
    await this.checkExit();
    onChange(sandboxId);
  }

  attach(request: AttachRequest): ContainerStreams {
    const { config, logPath } = this.record;
    const isRunning = (): boolean => this.phase === "running";
    if (!isRunning()) {
      throw new RuntimeError("NotRunning", `container ${config.name} is not running`);
    }
    const { clock, logger } = this.#dependencies;
    const { tty = false } = config;
    const hasInput = request.stdin && config.stdin !== undefined;
    const stdin = hasInput ? this.#monitor.openInput(this.#startedContainer) : undefined;
    const resize = (size: TerminalSize): void => {
      this.#monitor.resize(this.#startedContainer, size).catch((error: unknown) => {
        logger.warn("a terminal keeps its size", { error: errorText(error) });
      });
    };
    return attachOci({ logPath, stdin, resize, tty, isRunning, clock });
  }

  /** The path of the container's PID namespace. Throws `RuntimeError` if it does not run. */
  pidNamespace(): string {
    const { child, config } = this.record;
    if (child && isSameProcess(child)) return `/proc/${child.pid}/ns/pid`;
    throw new RuntimeError("CreateContainerError", `container ${config.name} is not running`);
  }

  /** Sends the image's stop signal to the first process, and SIGKILL after `graceMs`. */
  async stop(graceMs: number): Promise<void> {
    await this.awaitStart();
    if (this.phase === "created") return this.#finish(STOPPED_BEFORE_START);
    const { clock } = this.#dependencies;
    const { child, stopSignal } = this.record;
    const killAtMs = clock.monotonicMs() + graceMs;
    if (graceMs > 0 && child && isSameProcess(child)) this.#signal(child.pid, stopSignal);
    while (phaseOf(this.record) !== "exited") {
      if (this.isDetached) throw new RuntimeError("Closed", "The runtime is closed");
      if (clock.monotonicMs() >= killAtMs && child && isSameProcess(child)) {
        this.#signal(child.pid, "SIGKILL");
      }
      await this.checkExit();
      if (phaseOf(this.record) !== "exited") await delay(clock, POLL_MS);
    }
  }

  /**
   * Sends a signal. An AppArmor profile may block signals. In that case, SIGKILL is replaced by
   * killing the control group.
   */
  #signal(pid: number, signal: NodeJS.Signals): void {
    try {
      signalProcess(pid, signal);
    } catch (error) {
      if (!hasCode(error, "EACCES")) throw error;
      if (signal === "SIGKILL" && !readGroup(this.folder)?.kill()) throw error;
    }
  }

  /** Rotates the log file if it is full. */
  async rotateLogIfFull(): Promise<void> {
    if (this.phase !== "running") return;
    await rotateLog(this.record.logPath, () => this.#monitor.reopenLog(this.#startedContainer));
  }

  /**
   * Releases the container without stopping it. A start in progress is completed first, because the
   * caller must know whether the container runs. If the container has just exited, the exit is
   * recorded now, because there may never be a next agent.
   */
  async detach(): Promise<void> {
    await this.awaitStart();
    try {
      await this.checkExit();
    } finally {
      this.isDetached = true;
    }
  }

  async remove(): Promise<void> {
    await this.#release();
    removeTreeSync(this.folder);
    rmSync(this.#exitPath, { force: true });
  }

  get #exitPath(): string {
    return join(this.#dependencies.exitDir, this.record.id);
  }

  get #startedContainer(): StartedContainer {
    const { id, logPath, child, monitor } = this.record;
    return { id, folder: this.folder, logPath, child, monitor };
  }

  protected async checkExitOnce(): Promise<void> {
    if (existsSync(this.#exitPath)) return this.#finishFromExitFile(this.#exitPath);
    const monitor = await this.#monitor.watch(this.#startedContainer);
    if (monitor) {
      if (monitor.startTime !== this.record.monitor?.startTime) this.save({ monitor });
      return;
    }
    // The monitor may have written the exit code between the two checks.
    if (existsSync(this.#exitPath)) return this.#finishFromExitFile(this.#exitPath);
    // Without a monitor, nobody would notice when the container exits. The container must not keep
    // running.
    await this.#finish({ exitCode: 137, reason: "Error", message: "its monitor was ended" });
  }

  async #finishFromExitFile(exitPath: string): Promise<void> {
    const text = readFileSync(exitPath, "utf8");
    if (text === UNKNOWN_EXIT) {
      const message = "The exit code is unknown, because the process that waited for it was killed";
      return this.#finish({ exitCode: 137, reason: "ContainerStatusUnknown", message });
    }
    await this.#finish(toContainerEnd(Number(text)));
  }

  async #finish(end: ContainerEnd): Promise<void> {
    const { clock, logger, onChange } = this.#dependencies;
    const wasOutOfMemory = (readGroup(this.folder)?.oomKills ?? 0) > 0;
    await this.#release().catch((error: unknown) =>
      logger.warn("remaining processes of a container cannot be ended", {
        error: errorText(error),
      }),
    );
    if (this.phase === "exited" || this.isDetached) return;
    const reason = wasOutOfMemory ? "OOMKilled" : end.reason;
    this.save({ ...end, reason, finishedAtMs: clock.wallMs() });
    onChange(this.record.sandboxId);
  }

  /** Ends all remaining processes. The container's mounts disappear with the last one. */
  async #release(): Promise<void> {
    const { runc, clock } = this.#dependencies;
    await runc.delete(this.record.id);
    await readGroup(this.folder)?.end(clock);
    await this.#unmountRootFolder();
  }

  /** Removes the empty mount that a container with a bidirectional volume leaves when it starts. */
  async #unmountRootFolder(): Promise<void> {
    if (this.record.config.mounts.some(({ propagation }) => propagation === "bidirectional"))
      await unmountBelow(join(this.folder, "rootfs"));
  }

  /** Handles a container that was still starting when the previous agent stopped. */
  async #resume(): Promise<void> {
    if (this.phase === "created") {
      await this.#monitor.awaitStart(this.#startedContainer);
      await this.#finish(START_INTERRUPTED);
    }
    await this.checkExit();
  }
}
