/**
 * `sagong store` as its users run it: a process with flags on loopback. `StoreProcess` is one
 * member. `storeCluster` creates several members of one cluster.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { join } from "node:path";
import { freePorts } from "@sagong/base/testing";
import { retryUntil } from "./until.ts";
import { SAGONG } from "./sagong-program.ts";

const READY_LIMIT_MS = 100_000;
/** Number of characters that are kept from the end of the output. */
const OUTPUT_CHARACTERS_MAX = 100_000;

/** Log line of a member that listens, with or without a leader. Up to 0.2.0, it was the second one. */
export const LISTENING: RegExp = /serving client traffic|ready to serve client requests/;

export type Flags = Readonly<Record<string, string | number>>;

/** Special environment of the process. Default: a normal child process. */
export interface LaunchOptions {
  /**
   * Command prefix such as `nsenter --net=…`. It must use exec, so that signals reach the program.
   */
  readonly prefix: readonly string[];
  /** Receives all output as it arrives. */
  readonly onOutput: (chunk: Buffer) => void;
}

export class StoreProcess {
  readonly name: string;
  readonly endpoint: string;
  readonly flags: Flags;
  /** Program of the next start. Default: that of the clone. */
  program: string = SAGONG;
  readonly #launch: LaunchOptions | undefined;
  #child: ChildProcess | undefined;
  #exited: Promise<number | string> = Promise.resolve(0);
  #output = "";

  constructor(name: string, endpoint: string, flags: Flags, launch?: LaunchOptions) {
    this.name = name;
    this.endpoint = endpoint;
    this.flags = flags;
    this.#launch = launch;
  }

  get dataDir(): string {
    return String(this.flags["data-dir"]);
  }

  /** Process id; undefined before the first start. */
  get pid(): number | undefined {
    return this.#child?.pid;
  }

  /** Output since the last start. */
  get output(): string {
    return this.#output;
  }

  /** Exit code or name of the signal of the last run. */
  get exited(): Promise<number | string> {
    return this.#exited;
  }

  /**
   * Starts the process. `words` are added after the settings' flags, for tests with invalid flags.
   */
  spawn(words: readonly string[] = []): void {
    const flags = Object.entries(this.flags).map(([flag, value]) => `--${flag}=${value}`);
    const prefix = this.#launch?.prefix ?? [];
    const [program = "", ...args] = [
      ...prefix,
      process.execPath,
      this.program,
      "store",
      ...flags,
      ...words,
    ];
    const child = spawn(program, args, { stdio: ["ignore", "pipe", "pipe"] });
    this.#child = child;
    this.#output = "";
    for (const stream of [child.stdout, child.stderr]) {
      stream.on("data", (chunk: Buffer) => {
        this.#output = (this.#output + chunk.toString("utf8")).slice(-OUTPUT_CHARACTERS_MAX);
        this.#launch?.onOutput(chunk);
      });
    }
    // The "close" event, so that the whole output has been read.
    this.#exited = new Promise((resolve) => {
      child.once("close", (code, signal) => resolve(code ?? signal ?? "unknown"));
    });
  }

  /** Starts the member. Resolves when it listens. */
  async start(words: readonly string[] = []): Promise<void> {
    this.spawn(words);
    const isReady = await retryUntil(`${this.name} listens or ends`, READY_LIMIT_MS, async () => {
      if (LISTENING.test(this.#output)) return true;
      if (!this.isRunning) return false;
      throw new Error(`${this.name} has said:\n${this.#output}`);
    });
    if (!isReady) throw new Error(`${this.name} ended:\n${this.#output}`);
  }

  get isRunning(): boolean {
    const child = this.#child;
    return child !== undefined && child.exitCode === null && child.signalCode === null;
  }

  /** Sends a signal. No effect if the process is not running. */
  signal(name: NodeJS.Signals): void {
    if (this.isRunning) this.#child?.kill(name);
  }

  /**
   * Sends a signal and resolves with the exit code or signal. Resolves immediately if the process
   * is not running.
   */
  async end(signal: "SIGKILL" | "SIGTERM"): Promise<number | string> {
    this.signal(signal);
    return await this.#exited;
  }
}

/** Creates members in folders below `dir` without starting them. */
export async function storeCluster(
  dir: string,
  options: { readonly count: number; readonly flags?: Flags },
): Promise<readonly StoreProcess[]> {
  const ports = await freePorts(2 * options.count);
  const members = Array.from({ length: options.count }, (_, i) => ({
    name: `m${i + 1}`,
    client: `127.0.0.1:${ports[2 * i]}`,
    peer: `http://127.0.0.1:${ports[2 * i + 1]}`,
  }));
  return members.map(
    ({ name, client, peer }) =>
      new StoreProcess(name, client, {
        name,
        "data-dir": join(dir, name),
        "listen-client-urls": `http://${client}`,
        "advertise-client-urls": `http://${client}`,
        "listen-peer-urls": peer,
        "initial-advertise-peer-urls": peer,
        "initial-cluster": members.map((member) => `${member.name}=${member.peer}`).join(","),
        ...options.flags,
      }),
  );
}
