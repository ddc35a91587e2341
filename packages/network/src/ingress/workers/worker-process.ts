/** A worker of an ingress, as its parent sees it: a child process with a channel for messages. */
import { type ChildProcess, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { type Clock, errorText, type Logger } from "@sagong/base";
import type { KeyPair } from "@sagong/client/pki";
import type { OpenPort } from "../http/ingress-server.js";
import type { ProcessLoad } from "./plan-processes.js";
import type { MessageFromWorker, MessageToWorker } from "./worker-messages.js";

/** The program that workers run. */
export interface WorkerProgram {
  /** Maximum number of processes, including the first one. */
  readonly processesMax: number;
  /** Returns the command of a worker. It must stop when its standard input closes. */
  readonly commandOf: (worker: number) => readonly [string, ...string[]];
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Prints the workers' logs. */
  readonly print: (text: string) => void;
  /** Clock used to decide when workers start and stop. Default: the ingress's clock. */
  readonly clock?: Clock;
}

export interface WorkerOptions {
  readonly program: WorkerProgram;
  /** The certificate for hosts without their own. All processes present the same certificate. */
  readonly defaultPair: () => KeyPair;
  /** Time that running requests have to finish when the worker ends. */
  readonly graceMs: number;
}

/**
 * - `starting`: the worker does not know the routes yet.
 * - `serving`: it accepts connections.
 * - `retiring`: it only serves the connections that it has. Then it can end, or serve again.
 * - `ending`: it was told to end.
 */
type Phase = "starting" | "serving" | "retiring" | "ending";

/** Time for a worker to end after the grace period. Then it is killed. */
const END_MS = 3_000;

export class WorkerProcess {
  readonly number: number;
  /** Resolves when the process has ended. */
  readonly ended: Promise<void>;
  phase: Phase = "starting";
  load: ProcessLoad = { utilization: 0, connections: 0, active: 0 };
  readonly #child: ChildProcess;
  readonly #graceMs: number;
  readonly #clock: Clock;
  readonly #logger: Logger;
  /** The ports from which the worker accepts connections. */
  readonly #ports = new Set<OpenPort>();
  #defaultPair: KeyPair | undefined;

  constructor(
    number: number,
    { program, defaultPair, graceMs }: WorkerOptions,
    { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
  ) {
    this.number = number;
    this.#graceMs = graceMs;
    this.#clock = clock;
    this.#logger = logger.with({ worker: number });
    const [file, ...args] = program.commandOf(number);
    const child = spawn(file, args, {
      env: { ...program.env },
      stdio: ["pipe", "pipe", "pipe", "ipc"],
    });
    this.#child = child;
    for (const stream of [child.stdout, child.stderr]) {
      if (!stream) continue;
      createInterface({ input: stream }).on("line", (line) => program.print(`${line}\n`));
    }
    child.stdin?.on("error", () => {}); // Nothing is written to the pipe. Only its closing matters.
    child.on("message", (message) => this.#onMessage(message as MessageFromWorker)); // The worker runs the same program.
    this.ended = new Promise((resolve) => {
      child.on("error", (error) => {
        this.#logger.warn("no contact with an ingress worker", { error: errorText(error) });
        if (child.pid === undefined) resolve();
      });
      child.once("exit", (code, signal) => {
        if (this.phase !== "ending") {
          const how = signal ?? `exit code ${code}`;
          this.#logger.warn("an ingress worker has ended unexpectedly", { how });
        }
        resolve();
      });
    });
    this.setDefaultPair(defaultPair());
  }

  setDefaultPair(defaultPair: KeyPair): void {
    if (defaultPair === this.#defaultPair) return;
    this.#defaultPair = defaultPair;
    this.#send({ type: "begin", defaultPair });
  }

  /** Lets the worker accept connections from these ports, if it does not already. */
  serve(ports: Iterable<OpenPort>): void {
    if (this.phase === "retiring") this.shedConnections(0);
    this.phase = "serving";
    for (const port of ports) {
      if (this.#ports.has(port)) continue;
      this.#ports.add(port);
      const { entry, host, isExtra } = port;
      this.#send({ type: "accept", entry, host, isExtra }, port);
    }
  }

  /** Asks a share of the worker's clients to connect again. */
  shedConnections(share: number): void {
    this.#send({ type: "move", share });
  }

  /** Tells the worker to exit as soon as its clients no longer need it. */
  startDraining(): void {
    this.phase = "retiring";
    this.#ports.clear();
    this.#send({ type: "retire" });
  }

  /** Stops the worker after its running requests have finished. */
  async end(): Promise<void> {
    this.phase = "ending";
    this.#child.stdin?.end();
    const timer = this.#clock.schedule(this.#graceMs + END_MS, () => {
      this.#logger.warn("an ingress worker does not end: killing it");
      this.#child.kill("SIGKILL");
    });
    await this.ended;
    timer.cancel();
  }

  #onMessage({ load, accepts }: MessageFromWorker): void {
    this.load = load;
    if (this.phase === "starting") this.phase = "serving";
    if (this.phase === "retiring" && !accepts && load.connections === 0) void this.end();
  }

  #send(message: MessageToWorker, port?: OpenPort): void {
    if (this.#child.connected) this.#child.send(message, port?.server);
  }
}
