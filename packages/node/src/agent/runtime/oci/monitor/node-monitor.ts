/**
 * The agent's connection to its node's monitor process (programs/container-monitor.pl), which all
 * containers share. The monitor starts when the first container needs it, and exits once the last
 * container and the agent are gone. If the monitor is killed, containers keep running and the next
 * monitor takes them over.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { join } from "node:path";
import type { Writable } from "node:stream";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { hasCode } from "@sagong/base";
import { identifyProcess, isSameProcess, type ProcessIdentity } from "@sagong/base/real";
import type { TerminalSize } from "../../model/container-streams.ts";
import { RuntimeError } from "../../runtime.ts";
import { findTool, type Runc, startError, TOOL_ENVIRONMENT } from "../runc.ts";
import type { ContainerMonitor, StartedContainer, StartOptions } from "./container-monitor.ts";
import { SYSTEM_CALLS } from "./system-calls.ts";

const PROGRAM = new URL("../../../../../programs/container-monitor.pl", import.meta.url);
const NOT_RUNNING: readonly string[] = ["ENOENT", "ECONNREFUSED"];

export class NodeMonitor implements ContainerMonitor {
  readonly #folder: string;
  readonly #runc: Runc;
  /** Stays open as long as the monitor process and this agent run. */
  #connection: Promise<Socket> | undefined;
  /** Ids of the containers that the running process knows. */
  readonly #watched = new Set<string>();
  readonly #onKilled: () => void;
  #isClosed = false;

  /**
   * `folder` is the runtime's folder, which contains `containers` and `exits`. `onKilled` should
   * quickly watch all containers again, because a container that exits while unwatched loses its
   * output.
   */
  constructor(folder: string, runc: Runc, onKilled: () => void) {
    this.#folder = folder;
    this.#runc = runc;
    this.#onKilled = onKilled;
  }

  /** Whether this machine can run the monitor program. */
  static get isSupported(): boolean {
    return findTool("perl") !== undefined && SYSTEM_CALLS[process.arch] !== undefined;
  }

  async start(options: StartOptions): Promise<Pick<StartedContainer, "child" | "monitor">> {
    const { id, logPath, stdin = "none", tty } = options;
    const command = this.#runc.runCommand(options);
    const answer = await this.#sendCommand("start", id, logPath, stdin, tty ? "1" : "", ...command);
    if (answer.error !== undefined) throw startError(answer.error);
    this.#watched.add(id);
    return { child: identifyProcess(Number(answer.text)), monitor: this.#readMonitorIdentity() };
  }

  async awaitStart({ id }: Pick<StartedContainer, "id">): Promise<void> {
    await this.#request("await-start", id);
  }

  async watch({ id, logPath, child }: StartedContainer): Promise<ProcessIdentity> {
    await this.#open();
    if (this.#watched.has(id)) return this.#readMonitorIdentity();
    await this.#request(
      "adopt",
      id,
      logPath,
      String(child && isSameProcess(child) ? child.pid : 0),
    );
    this.#watched.add(id);
    return this.#readMonitorIdentity();
  }

  openInput({ id }: StartedContainer): Writable {
    const socket = this.#dial();
    socket.on("error", () => undefined); // The container has ended, which its output shows.
    socket.resume(); // Nothing comes back. Its end closes the socket.
    socket.write(encodeCommandLine(["input", id]));
    return socket;
  }

  async resize({ id }: StartedContainer, { rows, columns }: TerminalSize): Promise<void> {
    await this.#request("resize", id, String(rows), String(columns));
  }

  async reopenLog({ id }: StartedContainer): Promise<void> {
    await this.#request("reopen-log", id);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    const connection = await this.#connection?.catch(() => undefined);
    if (!connection || connection.destroyed) return;
    connection.end();
    await once(connection, "close");
  }

  #readMonitorIdentity(): ProcessIdentity {
    const monitor = identifyProcess(
      Number(readFileSync(join(this.#folder, "monitor.pid"), "utf8")),
    );
    if (monitor) return monitor;
    throw new RuntimeError("MonitorError", "The container monitor has ended");
  }

  async #request(...words: readonly string[]): Promise<void> {
    const { error } = await this.#sendCommand(...words);
    if (error === undefined) return;
    throw new RuntimeError("MonitorError", `The container monitor cannot ${words[0]}: ${error}`);
  }

  async #sendCommand(...words: readonly string[]): Promise<MonitorResponse> {
    await this.#open();
    const socket = this.#dial();
    socket.write(encodeCommandLine(words));
    const answer = await text(socket);
    if (answer.startsWith(OK)) return { text: answer.slice(OK.length) };
    return { text: "", error: answer.replace(/^error /, "") || "its process has ended" };
  }

  /** Connects to the running process, or starts one. */
  async #open(): Promise<void> {
    this.#connection ??= this.#connect().then((socket) => {
      socket.once("close", () => {
        this.#watched.clear();
        this.#connection = undefined;
        if (!this.#isClosed) this.#onKilled();
      });
      socket.on("error", () => undefined); // Closes the socket, too.
      socket.resume();
      return socket;
    });
    try {
      await this.#connection;
    } catch (error) {
      this.#connection = undefined;
      throw error;
    }
  }

  async #connect(): Promise<Socket> {
    const socket = this.#dial();
    try {
      await once(socket, "connect");
      return socket;
    } catch (error) {
      if (!hasCode(error, ...NOT_RUNNING)) throw error;
    }
    await startProcess(this.#folder);
    const second = this.#dial();
    await once(second, "connect");
    return second;
  }

  /**
   * Connects through the open folder's descriptor, because a socket's path is limited to 107
   * characters.
   */
  #dial(): Socket {
    const folder = openSync(this.#folder, "r");
    try {
      return connect({ path: `/proc/self/fd/${folder}/monitor` });
    } finally {
      closeSync(folder); // Node connects to a path at once.
    }
  }
}

interface MonitorResponse {
  readonly text: string;
  readonly error?: string;
}

const OK = "ok ";

function encodeCommandLine(words: readonly string[]): string {
  return `${words.map(encodeURIComponent).join(" ")}\n`;
}

async function startProcess(folder: string): Promise<void> {
  const numbers = Object.entries(SYSTEM_CALLS[process.arch] ?? {})
    .flat()
    .map(String);
  const child = spawn("perl", [fileURLToPath(PROGRAM), folder, ...numbers], {
    cwd: "/",
    env: TOOL_ENVIRONMENT,
    stdio: ["ignore", "pipe", "pipe"],
    detached: true,
  });
  const { stdout, stderr } = child;
  const failed = once(child, "error").then(([error]) => String(error));
  const ready = once(stdout, "data").then(() => undefined);
  const ended = text(stderr);
  const error = await Promise.race([failed, ready, ended]);
  child.unref();
  stdout.destroy();
  stderr.destroy();
  if (error === undefined) return;
  throw new RuntimeError("MonitorError", `Cannot start the container monitor: ${error.trim()}`);
}
