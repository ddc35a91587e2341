/**
 * Base class for containers in the `oci` and `process` runtimes. A container's folder holds its
 * complete state. This object is the agent's view of that state, and can be recreated from the
 * folder.
 */
import { readGroup } from "./cgroups/pod-cgroups.ts";
import type { ContainerChange, ContainerConfig } from "./model/container-config.ts";
import type { ContainerState } from "./model/container-state.ts";
import type { AttachRequest, ContainerStreams } from "./model/container-streams.ts";
import { type ContainerRecord, phaseOf, saveRecord } from "./records/container-record.ts";

export type ContainerEnd = Pick<ContainerRecord, "exitCode" | "reason" | "message">;

export const STOPPED_BEFORE_START: ContainerEnd = {
  exitCode: 137,
  reason: "Error",
  message: "stopped before it started",
};

export const START_INTERRUPTED: ContainerEnd = {
  exitCode: 137,
  reason: "ContainerStatusUnknown",
  message: "The node agent ended before it had started the container",
};

export function toContainerEnd(exitCode: number): ContainerEnd {
  return { exitCode, reason: exitCode === 0 ? "Completed" : "Error", message: undefined };
}

export abstract class LocalContainer<R extends ContainerRecord = ContainerRecord> {
  readonly folder: string;
  protected record: R;
  /** After `detach`, nothing is written, because another agent may use the folder. */
  protected isDetached = false;
  protected starting: Promise<void> | undefined;
  #checkingExit: Promise<void> | undefined;

  protected constructor(folder: string, record: R) {
    this.folder = folder;
    this.record = record;
  }

  abstract get state(): ContainerState;
  /** The ancestor of all other processes in the container. Undefined if no process is running. */
  abstract get firstPid(): number | undefined;
  /** Throws `RuntimeError` if the container is not running. */
  abstract attach(request: AttachRequest): ContainerStreams;
  abstract stop(graceMs: number): Promise<void>;
  abstract remove(): Promise<void> | void;
  /** Records the end of a running container, if it has ended. */
  protected abstract checkExitOnce(): Promise<void>;

  get config(): ContainerConfig {
    return this.record.config;
  }

  get phase(): ContainerState["phase"] {
    return phaseOf(this.record);
  }

  /** Throws if the container uses more memory than the new limit. */
  update({ limits, annotations }: ContainerChange): void {
    const { config } = this.record;
    readGroup(this.folder)?.limit(limits ?? {});
    const merged = { ...config.annotations, ...annotations };
    this.save({ config: { ...config, ...(limits ? { limits } : {}), annotations: merged } });
  }

  /**
   * Checks whether the container has exited, and records the exit. Cheap while the container is
   * running.
   */
  async checkExit(): Promise<void> {
    if (this.phase !== "running" || this.isDetached) return;
    this.#checkingExit ??= this.checkExitOnce().finally(() => {
      this.#checkingExit = undefined;
    });
    await this.#checkingExit;
  }

  /** Waits for a start that is in progress. Errors go only to the caller of `start`. */
  protected async awaitStart(): Promise<void> {
    await this.starting?.catch(() => {});
  }

  protected save(changes: Partial<ContainerRecord> | Partial<R>): void {
    this.record = { ...this.record, ...changes };
    saveRecord(this.folder, this.record);
  }
}
