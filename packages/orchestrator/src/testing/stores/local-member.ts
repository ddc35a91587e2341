/** One member of `startStores()` with its faults. Its calls run one after the other. */
import { once } from "node:events";
import { connect } from "node:net";
import { type Clock, Mutex, sleep } from "@sagong/base";
import { IS_WINDOWS } from "@sagong/base/real";
import type { StoreClient } from "@sagong/kv/public-client";
import type { MemberNetwork } from "./member-network.ts";
import { type Flags, type LaunchOptions, MemberProcess } from "./member-process.ts";
import { type StoreMember, StoresError } from "./stores.ts";

export interface LocalMemberOptions {
  readonly name: string;
  readonly endpoint: string;
  readonly flags: Flags;
  readonly launch: LaunchOptions;
  readonly network: MemberNetwork;
  readonly clock: Clock;
  readonly connect: (endpoint: string) => StoreClient;
  readonly onCrash: (member: StoreMember, error: Error) => void;
}

/** Much longer than necessary, for busy machines. */
const LISTEN_LIMIT_MS = 60_000;
const LISTEN_POLL_MS = 20;
const LAST_LOG_LINES = 10;

export class LocalMember implements StoreMember {
  readonly name: string;
  readonly endpoint: string;
  readonly #options: LocalMemberOptions;
  readonly #process = new MemberProcess();
  readonly #calls = new Mutex();
  #isKilled = true;
  #isClosed = false;

  constructor(options: LocalMemberOptions) {
    this.#options = options;
    this.name = options.name;
    this.endpoint = options.endpoint;
  }

  get state(): StoreMember["state"] {
    if (this.#isKilled) return "killed";
    if (!this.#process.isRunning) return "crashed";
    return this.#process.isPaused ? "paused" : "running";
  }

  get isIsolated(): boolean {
    return this.#options.network.isIsolated(this.name);
  }

  get pid(): number | undefined {
    return this.#process.isRunning ? this.#process.pid : undefined;
  }

  get log(): string {
    return this.#process.output;
  }

  client(): StoreClient {
    return this.#options.connect(this.endpoint);
  }

  kill(): Promise<void> {
    return this.#call("kill", () => this.#kill());
  }

  restart(): Promise<void> {
    return this.#call("restart", () => this.#restart());
  }

  pause(): Promise<void> {
    return this.#call("pause", async () => this.#signal("pause", "SIGSTOP"));
  }

  resume(): Promise<void> {
    return this.#call("resume", async () => this.#signal("resume", "SIGCONT"));
  }

  isolate(): Promise<void> {
    return this.#call("isolate", () => this.#options.network.setIsolated(this.name, true));
  }

  reconnect(): Promise<void> {
    return this.#call("reconnect", () => this.#options.network.setIsolated(this.name, false));
  }

  /** Undoes all faults of this member. */
  heal(): Promise<void> {
    return this.#call("heal", async () => {
      await this.#options.network.setIsolated(this.name, false);
      if (this.state === "paused") this.#process.signal("SIGCONT");
      else if (this.state !== "running") await this.#restart();
    });
  }

  /** Kills the member at once, also during its start. Later calls are refused. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#kill();
    await this.#calls.waitUntilIdle();
  }

  #call(verb: string, work: () => Promise<void>): Promise<void> {
    return this.#calls.run(async () => {
      this.#checkOpen(verb);
      await work();
    });
  }

  #checkOpen(verb: string): void {
    if (this.#isClosed) throw new StoresError(`Cannot ${verb} ${this.name}: the store is stopped`);
  }

  #signal(verb: string, signal: NodeJS.Signals): void {
    const refusal = `Cannot ${verb} ${this.name}`;
    if (IS_WINDOWS) throw new StoresError(`${refusal}: Windows has no ${signal}`);
    if (!this.#process.isRunning) {
      throw new StoresError(`${refusal}: its state is "${this.state}". Call restart() first`);
    }
    this.#process.signal(signal);
  }

  async #kill(): Promise<void> {
    if (this.#process.isRunning) this.#isKilled = true;
    await this.#process.end("SIGKILL");
  }

  async #restart(): Promise<void> {
    await this.#kill();
    const { launch, flags, clock, onCrash } = this.#options;
    const refusal = `Cannot start ${this.name}`;
    if (await isListening(this.endpoint)) {
      throw new StoresError(`${refusal}: the address ${this.endpoint} is already in use`);
    }
    this.#checkOpen("start");
    this.#isKilled = false;
    this.#process.launch(launch, flags);
    const endMs = clock.monotonicMs() + LISTEN_LIMIT_MS;
    while (!(await isListening(this.endpoint))) {
      if (!this.#process.isRunning) {
        const how = await this.#process.exited;
        this.#checkOpen("start");
        throw this.#errorWithLog(`${refusal}: it ${describeEnd(how)}`);
      }
      if (clock.monotonicMs() > endMs) {
        await this.#kill();
        throw this.#errorWithLog(`${refusal}: it does not listen after ${LISTEN_LIMIT_MS} ms`);
      }
      await sleep(clock, LISTEN_POLL_MS);
    }
    void this.#process.exited.then((how) => {
      if (!this.#isKilled) onCrash(this, this.#errorWithLog(`${this.name} ${describeEnd(how)}`));
    });
  }

  #errorWithLog(message: string): StoresError {
    const lines = this.log.trimEnd().split("\n").slice(-LAST_LOG_LINES);
    return new StoresError([`${message}. Last log lines:`, ...lines].join("\n  "));
  }
}

function describeEnd(how: number | string): string {
  return `ended (${typeof how === "number" ? `exit code ${how}` : how})`;
}

/** No log line tells this: etcd prints its line only when the store has a leader. */
async function isListening(endpoint: string): Promise<boolean> {
  const { hostname, port } = new URL(endpoint);
  const socket = connect(Number(port), hostname);
  try {
    await once(socket, "connect");
    return true;
  } catch {
    return false; // The connection was refused.
  } finally {
    socket.destroy();
  }
}
