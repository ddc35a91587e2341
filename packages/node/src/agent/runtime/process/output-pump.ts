/**
 * Copies the output of a container from its two named pipes to its log file and to attached
 * clients. The wrapper keeps the pipes open, so a restarted agent continues where the previous one
 * stopped. If the container ends while no agent runs, the wrapper saves what is left in the pipes.
 */
import {
  closeSync,
  constants,
  existsSync,
  openSync,
  readFileSync,
  readSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { Socket } from "node:net";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { type Clock, hasCode, type Timer } from "@sagong/base";
import { pollPipeEnd, waitForDrain } from "@sagong/base/real";
import { CriLogWriter, type LogStreamName } from "./cri-log-writer.ts";

export interface OutputPumpOptions {
  readonly folder: string;
  readonly logPath: string;
  readonly clock: Clock;
  readonly onError: (error: unknown) => void;
}

/**
 * Maximum time that the pipes may stay open after the main process has exited. A process that has
 * left the group may hold them open.
 */
const DRAIN_LIMIT_MS = 2_000;
/** Maximum buffered bytes per stream of a client. After that the container must wait, as under containerd. */
const CLIENT_BYTES = 256 * 1024;
/** The largest capacity that a process without root can give a pipe. See pipe(7). */
const PIPE_BYTES_MAX = 1024 * 1024;

/** Output for one client, starting from the moment it connected. */
export type OutputTap = Readonly<Record<LogStreamName, PassThrough>>;

interface OpenPipe {
  readonly fd: number;
  readonly socket: Socket;
}

const STREAMS = ["stdout", "stderr"] as const;

/** Adds the output that the wrapper has saved to the log. */
export async function recoverOutput(options: OutputPumpOptions): Promise<void> {
  const { folder, logPath, clock, onError } = options;
  const rests = STREAMS.map((stream) => ({ stream, file: join(folder, `${stream}.rest`) }));
  const found = rests.filter(({ file }) => existsSync(file));
  if (found.length === 0) return;
  const writer = new CriLogWriter({ path: logPath, clock, onError });
  for (const { stream, file } of found) writer.write(stream, readFileSync(file));
  await writer.close();
  for (const { file } of found) rmSync(file);
}

export class OutputPump {
  /** Tells the wrapper that this process reads the pipes. */
  readonly #agentFile: string;
  readonly #writer: CriLogWriter;
  readonly #pipes: OpenPipe[] = [];
  readonly #closed: Promise<void>[] = [];
  readonly #clock: Clock;
  readonly #taps = new Set<OutputTap>();
  /**
   * Resolves when the container ends. After that, slow clients are not waited for, so that the log
   * is complete.
   */
  readonly #finishing = Promise.withResolvers<void>();
  #writeEnds: number[] = [];

  /** Opens both pipes, which must exist. Data stays in them until the wrapper starts. */
  constructor(options: OutputPumpOptions) {
    this.#clock = options.clock;
    this.#agentFile = join(options.folder, "agent");
    this.#writer = new CriLogWriter({
      path: options.logPath,
      clock: options.clock,
      onError: options.onError,
    });
    for (const stream of STREAMS) this.#read(stream, options);
    // The pipes must be open first. A wrapper that finds this file exits without saving their data.
    try {
      writeFileSync(this.#agentFile, `${process.pid}\n`);
    } catch (error) {
      // Without the file, the wrapper does not learn about this process. The wrapper then saves what
      // it finds in the pipes, and `recoverOutput` adds that to the log.
      if (!hasCode(error, "ENOSPC")) options.onError(error);
    }
  }

  /**
   * Called when the wrapper has opened the pipes. Until then, our own write end prevents EOF on the
   * pipes. After that, EOF means that the container has exited.
   */
  release(): void {
    for (const fd of this.#writeEnds) closeSync(fd);
    this.#writeEnds = [];
  }

  /**
   * Connects a client. Both streams end with the container. A client that closes a stream gets no
   * more output.
   */
  tap(): OutputTap {
    const options = { highWaterMark: CLIENT_BYTES };
    const tap = { stdout: new PassThrough(options), stderr: new PassThrough(options) };
    this.#taps.add(tap);
    tap.stdout.once("close", () => this.#taps.delete(tap));
    return tap;
  }

  /** Resolves when all output is in the log file. Closes pipes that stay open for too long. */
  async finish(): Promise<void> {
    this.release();
    this.#finishing.resolve();
    for (const { socket, fd } of this.#pipes) pollPipeEnd(socket, fd, { clock: this.#clock });
    let timer: Timer | undefined;
    const limit = new Promise<void>((resolve) => {
      timer = this.#clock.schedule(DRAIN_LIMIT_MS, resolve);
    });
    await Promise.race([Promise.all(this.#closed), limit]);
    timer?.cancel();
    await this.detach();
  }

  /** Stops reading and closes the log. The container continues, and blocks when its pipe is full. */
  async detach(): Promise<void> {
    // Remove this file first. From then on, the wrapper saves any unread output.
    rmSync(this.#agentFile, { force: true });
    this.release();
    for (const pipe of this.#pipes) drainAndClose(pipe);
    await Promise.all(this.#closed);
    for (const { stdout, stderr } of this.#taps) for (const one of [stdout, stderr]) one.end();
    await this.#writer.close();
  }

  #read(stream: LogStreamName, options: OutputPumpOptions): void {
    const path = `${options.folder}/${stream}`;
    this.#writeEnds.push(openSync(path, constants.O_RDWR | constants.O_NONBLOCK));
    const fd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    const socket = new Socket({ fd, readable: true, writable: false });
    this.#closed.push(new Promise((resolve) => void socket.once("close", () => resolve())));
    socket.on("data", (chunk: Buffer) => {
      const waits: Promise<void>[] = [];
      if (!this.#writer.write(stream, chunk)) {
        waits.push(new Promise((resolve) => this.#writer.onDrain(resolve)));
      }
      for (const { [stream]: client } of this.#taps) {
        if (client.destroyed || client.write(chunk)) continue;
        waits.push(Promise.race([waitForDrain(client), this.#finishing.promise]));
      }
      if (waits.length === 0) return;
      socket.pause();
      void Promise.all(waits).then(() => socket.resume());
    });
    socket.on("error", options.onError);
    this.#pipes.push({ fd, socket });
  }
}

/** Emits the unread output first. A wrapper that has just found the agent's file does not save it. */
function drainAndClose({ fd, socket }: OpenPipe): void {
  if (socket.destroyed) return;
  while (socket.readableLength > 0) socket.read();
  const rest = Buffer.allocUnsafe(PIPE_BYTES_MAX);
  try {
    socket.emit("data", rest.subarray(0, readSync(fd, rest)));
  } catch (error) {
    if (!hasCode(error, "EAGAIN")) socket.emit("error", error);
  }
  socket.destroy();
}
