/**
 * `sagong store` as its users run it: a process with flags on loopback. `StoreProcess` is one
 * member. `storeCluster` creates several members of one cluster. They are for tests of flags, folders
 * and versions. A test that only needs a running store with faults uses `startStores()`.
 */
import { freePorts } from "@sagong/base/testing";
import { type Flags, MemberProcess, planMembers } from "@sagong/orchestrator/stores";
import { retryUntil } from "./until.ts";
import { SAGONG } from "./sagong-program.ts";

const READY_LIMIT_MS = 100_000;

/** Log line of a member that listens, with or without a leader. Up to 0.2.0, it was the second one. */
export const LISTENING: RegExp = /serving client traffic|ready to serve client requests/;

export type { Flags };

/** Special environment of the process. Default: a normal child process. */
export interface LaunchOptions {
  /**
   * Command prefix such as `nsenter --net=…`. It must use exec, so that signals reach the program.
   */
  readonly prefix: readonly string[];
  /** Receives all output as it arrives. */
  readonly onOutput?: (text: string) => void;
}

export class StoreProcess extends MemberProcess {
  readonly name: string;
  readonly endpoint: string;
  readonly flags: Flags;
  /** Program of the next start. Default: that of the clone. */
  program: string = SAGONG;
  readonly #launch: LaunchOptions | undefined;

  constructor(name: string, endpoint: string, flags: Flags, launch?: LaunchOptions) {
    super();
    this.name = name;
    this.endpoint = endpoint;
    this.flags = flags;
    this.#launch = launch;
  }

  get dataDir(): string {
    return String(this.flags["data-dir"]);
  }

  /**
   * Starts the process. `words` are added after the settings' flags, for tests with invalid flags.
   */
  spawn(words: readonly string[] = []): void {
    const { prefix = [], onOutput } = this.#launch ?? {};
    const command = [...prefix, process.execPath, this.program, "store"];
    this.launch({ command, onOutput }, this.flags, words);
  }

  /** Starts the member. Resolves when it listens. */
  async start(words: readonly string[] = []): Promise<void> {
    this.spawn(words);
    const isReady = await retryUntil(`${this.name} listens or ends`, READY_LIMIT_MS, async () => {
      if (LISTENING.test(this.output)) return true;
      if (!this.isRunning) return false;
      throw new Error(`${this.name} has said:\n${this.output}`);
    });
    if (!isReady) throw new Error(`${this.name} ended:\n${this.output}`);
  }
}

/** Creates members in folders below `dir` without starting them. */
export async function storeCluster(
  dir: string,
  options: { readonly count: number; readonly flags?: Flags },
): Promise<readonly StoreProcess[]> {
  return planMembers(dir, await freePorts(2 * options.count)).map(
    ({ name, clientPort, flags }) =>
      new StoreProcess(name, `127.0.0.1:${clientPort}`, { ...flags, ...options.flags }),
  );
}
