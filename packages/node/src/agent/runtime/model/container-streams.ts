/** Commands in a container, and the streams between a process and a client. */
import type { Readable, Writable } from "node:stream";

export interface ExecRequest {
  readonly command: readonly string[];
  /** `USER` or `USER:GROUP`. Default: that of the container. */
  readonly user?: string | undefined;
  /** If false, the input is empty. */
  readonly stdin: boolean;
  /** Whether to use a terminal, which has a size and a single output stream. */
  readonly tty: boolean;
}

export interface AttachRequest {
  /** Whether the client sends input. A client without input cannot close the container's input. */
  readonly stdin: boolean;
}

export interface ExecResult {
  readonly exitCode: number;
  /** At most 16 KiB. The same applies to `stderr`. */
  readonly stdout: string;
  readonly stderr: string;
  readonly timedOut: boolean;
}

export interface TerminalSize {
  readonly columns: number;
  readonly rows: number;
}

/** A process's streams for a remote client. The process blocks if its output is not read. */
export interface ContainerStreams {
  readonly stdin: Writable | undefined;
  /** Ends when the process ends. */
  readonly stdout: Readable;
  /** Undefined if the command has a terminal. */
  readonly stderr: Readable | undefined;
  /** Has no effect without a terminal. */
  resize(size: TerminalSize): void;
  /** Closes the streams. A command of `exec` then ends, with all processes that it has started. */
  close(): void;
}

export interface RemoteProcess extends ContainerStreams {
  /**
   * Resolves with the exit code when the process has ended. The streams may still contain output.
   * Rejects with `RuntimeError` if the process could not be started and this was not reported
   * earlier.
   */
  readonly exited: Promise<number>;
}
