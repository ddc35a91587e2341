/**
 * Connects a client of exec or attach to a process, independently of the protocol: forwards input
 * and output, and finally sends the status, from which kubectl takes its exit code.
 */
import type { Duplex, Readable, Writable } from "node:stream";
import { ApiError } from "@sagong/api";
import type { Status } from "@sagong/api/gen/meta-v1";
import { type Clock, errorText } from "@sagong/base";
import { waitUntilClosed } from "@sagong/base/real";
import type { RemoteProcess, TerminalSize } from "../../runtime/model/container-streams.ts";
import { RuntimeError } from "../../runtime/runtime.ts";

export interface CommandStreams {
  readonly stdin: Readable | undefined;
  readonly stdout: Writable | undefined;
  readonly stderr: Writable | undefined;
  /** Changes of the client's terminal size, as JSON. */
  readonly resize: Readable | undefined;
  /** Receives the status. */
  readonly error: Duplex;
  /** Format of the status. Before protocol v4, the status was a plain error text. */
  readonly statusForm: "json" | "text";
  /** Aborted when the client has disconnected. */
  readonly gone: AbortSignal;
}

/**
 * Output ends after this much silence once the process has exited. Later output comes from a
 * background process and is ignored.
 */
const QUIET_MS = 500;
/**
 * Defines how long a command may keep reading its input after its client has disconnected. Some
 * clients, such as Ansible's `k8s_cp`, leave as soon as they have sent everything.
 */
const LAST_INPUT_MS = 10_000;
/** Maximum length of unread size messages. One message has about thirty characters. */
const RESIZE_CHARACTERS_MAX = 4_096;

export interface ServeCommandOptions {
  readonly start: () => Promise<RemoteProcess>;
  readonly clock: Clock;
  /** Whether the process may still use its input after the client has disconnected. */
  readonly finishesInput: boolean;
}

/** Resolves when the process has ended, or no longer has a client. Never rejects. */
export async function serveCommand(
  streams: CommandStreams,
  { start, clock, finishesInput }: ServeCommandOptions,
): Promise<void> {
  let status: Status;
  try {
    const process = await start();
    const leave = (): void => {
      const { stdin } = streams;
      if (!finishesInput || !stdin || !process.stdin) return process.close();
      endWhenSourceCloses(stdin, process.stdin);
      const timer = clock.schedule(LAST_INPUT_MS, () => process.close());
      const cancel = (): void => timer.cancel();
      process.exited.then(cancel, cancel);
    };
    streams.gone.addEventListener("abort", leave);
    if (streams.gone.aborted) leave();
    status = exitStatus(await pipeUntilExit(process, streams, clock));
    process.close();
  } catch (error) {
    const text = error instanceof RuntimeError ? error.message : errorText(error);
    status = new ApiError(
      "InternalError",
      `Internal error occurred: error executing command in container: ${text}`,
    ).toStatus();
  }
  const isSilent = streams.statusForm === "text" && status.status === "Success";
  const text = streams.statusForm === "json" ? JSON.stringify(status) : (status.message ?? "");
  await endStream(streams.error, isSilent ? undefined : text);
}

/** Forwards all data until the process has ended and its output is sent. */
async function pipeUntilExit(
  process: RemoteProcess,
  streams: CommandStreams,
  clock: Clock,
): Promise<number> {
  const { stdin, stdout, stderr, resize } = streams;
  if (stdin && process.stdin) pipeInput(stdin, process.stdin);
  if (resize) readResizeMessages(resize, (size) => process.resize(size));
  const outputs = [
    pipeOutput(process.stdout, stdout),
    ...(process.stderr ? [pipeOutput(process.stderr, stderr)] : []),
  ];
  const exitCode = await process.exited;
  await Promise.all([
    ...outputs,
    closeWhenIdle(process.stdout, clock),
    ...(process.stderr ? [closeWhenIdle(process.stderr, clock)] : []),
  ]);
  return exitCode;
}

function pipeInput(from: Readable, to: Writable): void {
  from.pipe(to);
  // The process no longer reads its input. The remaining input is dropped, so that it does not
  // block the connection.
  to.on("error", () => {
    from.unpipe(to);
    from.resume();
  });
}

/** Closes the process's input once the process has received everything that the client sent. */
function endWhenSourceCloses(from: Readable, to: Writable): void {
  if (from.destroyed) to.end();
  else from.once("close", () => to.end());
}

/** Resolves when all output has been sent to the client. */
async function pipeOutput(from: Readable, to: Writable | undefined): Promise<void> {
  if (!to) {
    from.resume();
    return;
  }
  const finished = new Promise((resolve) => void to.once("finish", resolve));
  from.pipe(to);
  // The client has disconnected. The process must not wait until somebody reads its output.
  const closed = waitUntilClosed(to).then(() => from.unpipe(to).resume());
  from.once("close", () => to.end());
  from.on("error", () => to.end());
  await Promise.race([finished, closed]);
}

/**
 * Resolves when the stream ends. Closes it after a quiet period, because background processes may
 * hold it open forever.
 */
function closeWhenIdle(stream: Readable, clock: Clock): Promise<void> {
  return new Promise((resolve) => {
    if (stream.destroyed) return resolve();
    let isQuiet = false;
    stream.on("data", () => {
      isQuiet = false;
    });
    const destroyIfQuiet = (): void => {
      if (isQuiet) stream.destroy();
      // If the client does not read, more output may be waiting.
      isQuiet = stream.readableLength === 0 && !stream.isPaused();
      timer = clock.schedule(QUIET_MS, destroyIfQuiet);
    };
    let timer = clock.schedule(QUIET_MS, destroyIfQuiet);
    stream.once("close", () => {
      timer.cancel();
      resolve();
    });
  });
}

/** Parses a sequence of messages of the form {"Width":80,"Height":24} (client-go, tools/remotecommand). */
function readResizeMessages(from: Readable, resize: (size: TerminalSize) => void): void {
  let text = "";
  from.setEncoding("utf8").on("data", (part: string) => {
    text = (text + part).slice(-RESIZE_CHARACTERS_MAX);
    const sizes = text.match(/\{[^{}]*\}/g);
    const last = sizes?.at(-1);
    if (last === undefined) return;
    text = text.slice(text.lastIndexOf("}") + 1);
    const size = sizeOf(last);
    if (size) resize(size);
  });
}

function sizeOf(text: string): TerminalSize | undefined {
  const [, columns] = /"Width"\s*:\s*(\d{1,5})\b/.exec(text) ?? [];
  const [, rows] = /"Height"\s*:\s*(\d{1,5})\b/.exec(text) ?? [];
  if (columns === undefined || rows === undefined) return undefined;
  return { columns: Number(columns), rows: Number(rows) };
}

/**
 * Returns the kubelet's status, from which kubectl takes its exit code
 * (pkg/cri/streaming/remotecommand/exec.go).
 */
function exitStatus(code: number): Status {
  if (code === 0) return { metadata: {}, status: "Success" };
  return {
    metadata: {},
    status: "Failure",
    message: `command terminated with non-zero exit code: exit status ${code}`,
    reason: "NonZeroExitCode",
    details: { causes: [{ reason: "ExitCode", message: String(code) }] },
  };
}

function endStream(stream: Writable, text: string | undefined): Promise<void> {
  return new Promise((resolve) => {
    stream.once("close", resolve);
    if (text === undefined) stream.end(() => resolve());
    else stream.end(text, () => resolve());
  });
}
