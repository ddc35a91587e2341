/**
 * `sagong start` as a user runs it, with its own ports and folder, and the real clients configured
 * for it. `stop` removes all processes and the folder, whatever a test has done.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { Resolver } from "node:dns/promises";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { removeTreeSync } from "@sagong/base/real";
import { findTool, type Outcome, run, type RunOptions } from "./tools.ts";
import { SAGONG } from "./sagong-program.ts";

const START_LIMIT_MS = 110_000;
/**
 * Highest port offset that a test may use. Above such a cluster's ports come the ports of
 * `freePorts()`, then node ports, and then the system's ports for outgoing connections.
 */
const PORT_OFFSET_MAX = 9_000;

/** The command with which a user runs `sagong`. Default: the clone's program. */
export interface SagongProgram {
  readonly command: readonly [string, ...string[]];
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
  /**
   * Whether a wrapper such as npx starts the program. Ctrl-C then goes to the whole process group,
   * as in a terminal.
   */
  readonly isGroup: boolean;
}

const OF_THE_CLONE: SagongProgram = {
  // `npm run verify -- arm64` sets the variable.
  command: [process.env["TEST_CLUSTER_NODE"] ?? process.execPath, SAGONG],
  cwd: process.cwd(),
  env: {},
  isGroup: false,
};

export class LocalCluster {
  readonly dataDir: string;
  readonly kubeconfig: string;
  endpoints: readonly string[] = [];
  readonly #args: readonly string[];
  /** Most tests reach pods and services from this machine, and need no root. */
  #network: readonly string[] = ["--network=host"];
  #offset = 0;
  readonly #program: SagongProgram;
  #child: ChildProcess | undefined;
  #exited: Promise<number> = Promise.resolve(0);
  #said = "";

  constructor(
    portOffset: number,
    args: readonly string[] = [],
    program: SagongProgram = OF_THE_CLONE,
  ) {
    this.dataDir = mkdtempSync(`${tmpdir()}/sagong-cluster-`);
    this.kubeconfig = `${this.dataDir}/kubeconfig`;
    this.#args = args;
    this.#program = program;
    this.setPortOffset(portOffset);
  }

  /** Lets `sagong start` choose the network, as it does for a user. */
  withDefaultNetwork(): this {
    this.#network = [];
    return this;
  }

  /** Changes the ports for the next start. */
  setPortOffset(portOffset: number): void {
    if (portOffset > PORT_OFFSET_MAX) {
      throw new Error(`port offset ${portOffset}: expected at most ${PORT_OFFSET_MAX}`);
    }
    this.#offset = portOffset;
    this.endpoints = [2379, 2479, 2579].map((port) => `127.0.0.1:${port + portOffset}`);
  }

  /** Addresses of a service from the cluster's DNS. */
  async resolveService(service: string): Promise<readonly string[]> {
    const resolver = new Resolver();
    resolver.setServers([`127.0.0.1:${10_053 + this.#offset}`]);
    return resolver.resolve4(`${service}.svc.cluster.local`);
  }

  /** Complete output of the program. */
  get said(): string {
    return this.#said;
  }

  get pid(): number {
    return this.#child?.pid ?? 0;
  }

  /** Resolves with the exit code when the program ends for any reason. */
  get exited(): Promise<number> {
    return this.#exited;
  }

  /** Starts the cluster. Resolves when it reports that it is ready. */
  async start(more: readonly string[] = []): Promise<void> {
    this.#said = "";
    const { command, cwd, env, isGroup } = this.#program;
    const [program, ...words] = command;
    const child = spawn(
      program,
      [
        ...words,
        "start",
        `--data-dir=${this.dataDir}`,
        `--port-offset=${this.#offset}`,
        // With this runtime a pod without a command is refused, so that no test uses public
        // registries.
        ...(this.#program === OF_THE_CLONE ? ["--container-runtime=process"] : []),
        ...this.#network,
        ...this.#args,
        ...more,
      ],
      {
        stdio: ["ignore", "pipe", "pipe"],
        cwd,
        env: { ...process.env, ...env },
        detached: isGroup,
      },
    );
    this.#child = child;
    const exited = once(child, "exit");
    this.#exited = exited.then(([code]) => Number(code));
    await new Promise<void>((resolve, reject) => {
      const timer = setTimeout(
        () => reject(new Error(`not ready in time:\n${this.#said}`)),
        START_LIMIT_MS,
      );
      for (const stream of [child.stdout, child.stderr]) {
        stream.on("data", (chunk: Buffer) => {
          this.#said += chunk.toString("utf8");
          if (!this.#said.includes("The cluster is ready")) return;
          clearTimeout(timer);
          resolve();
        });
      }
      exited
        .then(() => reject(new Error(`it ended:\n${this.#said}`)))
        .catch((error: unknown) => reject(error));
    });
  }

  /** Sends Ctrl-C or another signal. Resolves with the exit code. */
  async interrupt(signal: NodeJS.Signals = "SIGINT"): Promise<number | null> {
    const child = this.#child;
    if (!child || child.exitCode !== null || child.signalCode !== null) return null;
    const exited = once(child, "exit");
    if (this.#program.isGroup) process.kill(-this.pid, signal);
    else child.kill(signal);
    const [code] = await exited;
    return code;
  }

  async stop(): Promise<void> {
    await this.interrupt();
    removeTreeSync(this.dataDir);
  }

  /** Process id of a component, found by its command line. */
  pidOf(part: string): number {
    // A process that hides a credential has spaces between its arguments.
    const withSpaces = (text: string): string => text.replaceAll("\0", " ");
    const pids = listProcesses().filter(
      ({ command }) =>
        command.includes(this.dataDir) &&
        // A component may share a process with another one. Its name then follows a plus sign.
        ["sagong.mjs", "+"].some((before) =>
          withSpaces(command).includes(withSpaces(`${before} ${part}`)),
        ),
    );
    const [found] = pids;
    if (!found || pids.length !== 1) {
      throw new Error(`expected one process of ${part}, found ${pids.length}`);
    }
    return found.pid;
  }

  memberPid(index: number): number {
    return this.pidOf(`store\0--name=store-${index + 1}\0`);
  }

  /** Processes whose command line or environment contains the folder of this cluster. */
  leftovers(): readonly string[] {
    return listProcesses()
      .filter(({ pid }) => pid !== process.pid)
      .filter(({ command, environment }) =>
        [command, environment].some((text) => text.includes(this.dataDir)),
      )
      .map(({ pid, command }) => `${pid} ${command.replaceAll("\0", " ")}`);
  }

  kubectl(args: readonly string[], options: RunOptions = {}): Promise<Outcome> {
    return run(findTool("kubectl") ?? "kubectl", args, {
      ...options,
      env: { KUBECONFIG: this.kubeconfig, ...options.env },
    });
  }

  /** Returns kubectl's output. Rejects if it fails. */
  readonly mustKubectl = async (args: readonly string[], input = ""): Promise<string> => {
    const { code, stdout, stderr } = await this.kubectl(args, { input });
    if (code !== 0) throw new Error(`kubectl ${args.join(" ")}: ${stderr}`);
    return stdout;
  };

  etcdctl(args: readonly string[], options: RunOptions = {}): Promise<Outcome> {
    return run(findTool("etcdctl") ?? "etcdctl", args, {
      ...options,
      env: { ETCDCTL_API: "3", ETCDCTL_ENDPOINTS: this.endpoints.join(","), ...options.env },
    });
  }

  sagong(args: readonly string[], options: RunOptions = {}): Promise<Outcome> {
    return run(process.execPath, [SAGONG, ...args], {
      ...options,
      env: { KUBECONFIG: this.kubeconfig, ...options.env },
    });
  }
}

interface Process {
  readonly pid: number;
  /** Words separated by NUL. */
  readonly command: string;
  readonly environment: string;
}

export function listProcesses(): readonly Process[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .flatMap((name) => {
      try {
        const command = readFileSync(`/proc/${name}/cmdline`, "utf8");
        const environment = readFileSync(`/proc/${name}/environ`, "utf8");
        return [{ pid: Number(name), command, environment }];
      } catch {
        return []; // The process has ended, or belongs to another user.
      }
    });
}
