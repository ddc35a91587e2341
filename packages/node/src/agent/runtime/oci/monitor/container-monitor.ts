/**
 * The process that stays with a container while the node agent restarts. It writes the output as CRI
 * log lines to the container's log file, and the exit code to a file in the runtime's folder `exits`.
 */
import type { Writable } from "node:stream";
import type { ProcessIdentity } from "@sagong/base/real";
import type { TerminalSize } from "../../model/container-streams.ts";
import type { NewContainer } from "../runc.ts";

export interface StartOptions extends NewContainer {
  readonly logPath: string;
  readonly stdin: "open" | "once" | undefined;
}

export interface StartedContainer {
  readonly id: string;
  readonly folder: string;
  readonly logPath: string;
  /** The container's first process. */
  readonly child?: ProcessIdentity | undefined;
  /** The process that monitors the container. */
  readonly monitor?: ProcessIdentity | undefined;
}

export interface ContainerMonitor {
  /** Rejects with `RuntimeError` and the OCI runtime's message. */
  start(options: StartOptions): Promise<Pick<StartedContainer, "child" | "monitor">>;
  /**
   * Resolves when no start of the container is in progress. A previous agent may have requested one
   * and ended.
   */
  awaitStart(container: Pick<StartedContainer, "id" | "folder">): Promise<void>;
  /**
   * Makes sure that a running container's exit will be noticed. Returns the process that monitors
   * the container, or undefined if the container's own monitor has exited.
   */
  watch(container: StartedContainer): Promise<ProcessIdentity | undefined>;
  openInput(container: StartedContainer): Writable;
  resize(container: StartedContainer, size: TerminalSize): Promise<void>;
  /** Called after the log file was renamed. */
  reopenLog(container: StartedContainer): Promise<void>;
  close(): Promise<void>;
}
