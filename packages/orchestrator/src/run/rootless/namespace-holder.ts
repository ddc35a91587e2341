/**
 * A holder process that keeps a cluster's namespaces alive and creates sockets in them. A socket
 * stays in the network namespace where it was created, so the parent process can use it like any
 * other socket. The holder exits when its parent does.
 */
import { type ChildProcess, spawn } from "node:child_process";
import type { Socket as DatagramSocket } from "node:dgram";
import { once } from "node:events";
import type { Server, Socket } from "node:net";
import type { SocketAddress, Sockets } from "./sockets.ts";

/**
 * The holder's program. Answers each request with a socket or an error. Connections are paused, so
 * that the holder reads none of their data.
 */
const PROGRAM = `
const net = require("node:net");
const create = {
  listen: (place, done) => net.createServer().listen({ ...place, exclusive: true }, done),
  connect: (place, done) => net.connect(place, done).pause(),
  bind: ({ host, port }, done) =>
    require("node:dgram").createSocket(host.includes(":") ? "udp6" : "udp4").bind(port, host, done),
};
process.on("disconnect", () => process.kill(process.pid));
process.on("message", ({ id, method, place }) => {
  const socket = create[method](place, () => process.send({ id }, socket, () => socket.close?.()));
  socket.on("error", ({ code, message }) => {
    socket.close?.();
    process.send({ id, error: { code, message } });
  });
});
process.send({});`;

interface HolderResponse {
  readonly id?: number;
  readonly error?: { readonly code: string; readonly message: string };
}

interface PendingRequest {
  readonly resolve: (socket: unknown) => void;
  readonly reject: (error: Error) => void;
}

export class NamespaceHolder implements Sockets {
  /** Resolves with the holder's last output when it has ended. */
  readonly ended: Promise<string>;
  readonly #child: ChildProcess;
  readonly #requests = new Map<number, PendingRequest>();
  #lastId = 0;

  private constructor(child: ChildProcess) {
    this.#child = child;
    let said = "";
    child.stderr?.on("data", (text) => (said = String(text).trim()));
    child.on("error", (error) => (said = error.message));
    child.on("message", (answer: HolderResponse, socket) => this.#settle(answer, socket));
    this.ended = new Promise((resolve) => {
      child.once("close", (code, signal) => {
        for (const { reject } of this.#requests.values()) reject(new Error(ENDED));
        resolve(said || (signal ?? `exit code ${code}`));
      });
    });
  }

  /**
   * `entrance` is the command prefix that creates or enters the namespaces. Rejects with that
   * command's error.
   */
  static async start(entrance: readonly string[]): Promise<NamespaceHolder> {
    const [program, ...words] = [...entrance, process.execPath, "-e", PROGRAM];
    // Ctrl-C must not reach the holder, because the cluster needs the holder for a graceful
    // shutdown.
    const child = spawn(program, words, {
      stdio: ["ignore", "ignore", "pipe", "ipc"],
      detached: true,
    });
    const holder = new NamespaceHolder(child);
    const outcome = await Promise.race([once(child, "message"), holder.ended]);
    if (typeof outcome === "string") throw new Error(outcome);
    return holder;
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  listen(place: SocketAddress): Promise<Server> {
    return this.#request("listen", place);
  }

  connect(place: SocketAddress): Promise<Socket> {
    return this.#request("connect", place);
  }

  bind(place: SocketAddress): Promise<DatagramSocket> {
    return this.#request("bind", place);
  }

  async close(): Promise<void> {
    this.#child.kill("SIGKILL");
    await this.ended;
  }

  async #request<T>(method: keyof Sockets, { host, port }: SocketAddress): Promise<T> {
    if (!this.#child.connected) throw new Error(ENDED);
    const id = ++this.#lastId;
    const answer = new Promise((resolve, reject) => this.#requests.set(id, { resolve, reject }));
    this.#child.send({ id, method, place: { host, port } });
    return (await answer) as T; // The method determines the type.
  }

  #settle({ id = 0, error }: HolderResponse, socket: unknown): void {
    const request = this.#requests.get(id);
    this.#requests.delete(id);
    if (socket) return request?.resolve(socket);
    // A socket that is passed to this process is lost if the process has too many open files.
    request?.reject(Object.assign(new Error(error?.message ?? "no socket has arrived"), error));
  }
}

const ENDED = "the cluster's network namespace has ended";
