/**
 * Starts the web console on demand. `sagong start` only listens at the console's address. The first
 * connection starts `sagong console` as a separate process, so that its memory use and crashes do
 * not affect the cluster. All connections are forwarded to that process.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { errorText, hasCode } from "@sagong/base";
import type { Io } from "@sagong/base/terminal";
import { KUBECONFIG_CONTEXT } from "@sagong/client/pki";

/**
 * Environment variable that holds the one-time code from the address that `sagong start` printed.
 */
export const FIRST_CODE = "SAGONG_CONSOLE_CODE";
const HOST = "127.0.0.1";
const CODE_BYTES = 32;

export interface OnDemandConsole {
  /** URL that signs in one browser. */
  readonly address: string;
  close(): Promise<void>;
}

interface ConsoleLocation {
  /** Offset of the cluster's ports. */
  readonly portOffset: number;
  readonly kubeconfig: string;
}

/** Default port, as for `sagong console`. If another program uses it, the system chooses a port. */
const CONSOLE_PORT = 6440;

export async function listenForConsole(place: ConsoleLocation, io: Io): Promise<OnDemandConsole> {
  const code = randomBytes(CODE_BYTES).toString("base64url");
  const started = new ConsoleProcess(place.kubeconfig, code, io);
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
    void started.answer(socket);
  });
  const port = await listen(server, CONSOLE_PORT + place.portOffset).catch((error: unknown) => {
    if (hasCode(error, "EADDRINUSE")) return listen(server, 0);
    throw error;
  });
  const close = async (): Promise<void> => {
    server.close();
    await started.close();
  };
  // The console's open connections would delay the shutdown of the API server.
  io.signal.addEventListener("abort", () => void close(), { once: true });
  return { address: `http://${HOST}:${port}/#code=${code}`, close };
}

async function listen(server: Server, port: number): Promise<number> {
  server.listen({ host: HOST, port });
  await once(server, "listening");
  const address = server.address();
  return typeof address === "object" && address ? address.port : port;
}

class ConsoleProcess {
  readonly #kubeconfig: string;
  readonly #io: Io;
  readonly #sockets = new Set<Socket>();
  /** One-time sign-in code. Only the first console process gets it. */
  #code: string | undefined;
  #child: ChildProcess | undefined;
  /** Port of the running console. */
  #port: Promise<number> | undefined;

  constructor(kubeconfig: string, code: string, io: Io) {
    this.#kubeconfig = kubeconfig;
    this.#code = code;
    this.#io = io;
  }

  async answer(socket: Socket): Promise<void> {
    this.#trackSocket(socket);
    try {
      this.#port ??= this.#start();
      const other = connect({ host: HOST, port: await this.#port, allowHalfOpen: true });
      this.#trackSocket(other);
      socket.once("close", () => other.destroy());
      other.once("close", () => socket.destroy());
      socket.pipe(other).pipe(socket);
    } catch (error) {
      socket.destroy();
      this.#io.err(`Cannot start the web console: ${errorText(error)}\n`);
    }
  }

  async close(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    const child = this.#child;
    if (!child || child.exitCode !== null) return;
    const exited = once(child, "exit");
    child.kill("SIGTERM");
    await exited;
  }

  #trackSocket(socket: Socket): void {
    this.#sockets.add(socket);
    socket.on("error", () => socket.destroy()); // The other side has disconnected: `close` follows.
    socket.once("close", () => this.#sockets.delete(socket));
  }

  /** Resolves with the port when the console answers. */
  async #start(): Promise<number> {
    const { program, env, err } = this.#io;
    const [node, ...words] = program;
    const place = [
      "--no-open",
      "--port=0",
      `--kubeconfig=${this.#kubeconfig}`,
      `--context=${KUBECONFIG_CONTEXT}`,
    ];
    const child = spawn(node, [...words, "console", ...place], {
      // A supervised process ends whenever this process ends, for any reason.
      env: { ...env, SAGONG_SUPERVISED: "1", [FIRST_CODE]: this.#code },
      stdio: ["pipe", "pipe", "pipe"],
    });
    this.#code = undefined;
    this.#child = child;
    child.stderr.on("data", (text: Buffer) => err(text.toString()));
    const ended = once(child, "exit").then(([exitCode]) => {
      this.#child = undefined;
      this.#port = undefined; // The next connection starts another one.
      throw new Error(`it ended with exit code ${exitCode}`);
    });
    ended.catch(() => {}); // Only of interest before the console answers.
    const [address] = await Promise.race([once(createInterface(child.stdout), "line"), ended]);
    return Number(new URL(String(address)).port);
  }
}
