/**
 * One machine of a control plane as separate processes on loopback: API server, controller manager,
 * scheduler and node agent. All machines use the same store. Each process can run another version.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createWriteStream, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { freePorts } from "@sagong/base/testing";
import { ApiBalancer, isServerReady, SERVER_NAME } from "@sagong/network/balancer";
import { retryUntil } from "../../support/until.ts";

export const API_CLIENTS: readonly string[] = ["controller-manager", "scheduler", "node"];

const LIMIT_MS = 100_000;
const LOOPBACK = "127.0.0.1";

export interface ControlPlaneOptions {
  readonly storeUrl: string;
  /** Folder of the control plane, with the keys that all machines share. */
  readonly dir: string;
}

export class ControlPlaneMachine {
  readonly name: string;
  /** Access through the machine's balancer, which prefers its own API server. */
  readonly kubeconfig: string;
  readonly #dir: string;
  readonly #port: number;
  readonly #flags: Readonly<Record<string, readonly string[]>>;
  readonly #running = new Map<string, ChildProcess>();
  #balancer: ApiBalancer | undefined;

  private constructor(
    name: string,
    { storeUrl, dir }: ControlPlaneOptions,
    { ports: [port = 0, objectPort = 0, nodePort = 0], number }: MachinePorts,
  ) {
    this.name = name;
    this.#dir = dir;
    this.#port = port;
    this.kubeconfig = join(dir, `${name}.kubeconfig`);
    const kubeconfig = `--kubeconfig=${this.kubeconfig}`;
    this.#flags = {
      apiserver: [
        `--etcd-servers=${storeUrl}`,
        `--secure-port=${port}`,
        `--object-port=${objectPort}`,
        `--cert-dir=${dir}/pki`,
        "--runtime-config=api/all=true",
        `--kubeconfig=${this.ownAccess}`,
      ],
      "controller-manager": [kubeconfig, `--identity=${name}`],
      scheduler: [kubeconfig, `--identity=${name}`],
      node: [
        kubeconfig,
        `--node-name=${name}`,
        `--data-dir=${dir}/${name}`,
        `--port=${nodePort}`,
        `--pod-cidr=127.${number}.0.0/16`,
        "--container-runtime=process",
        "--shutdown-grace-period=5s",
      ],
    };
  }

  /** Machines `a`, `b` and so on. They are not started yet. */
  static async create(
    count: number,
    options: ControlPlaneOptions,
  ): Promise<readonly ControlPlaneMachine[]> {
    const ports = await freePorts(3 * count);
    return Array.from(
      { length: count },
      (_, i) =>
        new ControlPlaneMachine(String.fromCodePoint(97 + i), options, {
          ports: ports.slice(3 * i, 3 * i + 3),
          number: 200 + i,
        }),
    );
  }

  get url(): string {
    return `https://${LOOPBACK}:${this.#port}`;
  }

  /**
   * Starts all components with the given program. The balancer also uses the machines in `others`.
   */
  async start(program: string, others: readonly ControlPlaneMachine[]): Promise<void> {
    this.#spawn("apiserver", program);
    const text = await retryUntil(`${this.name} has a kubeconfig`, LIMIT_MS, async () =>
      readFileSync(this.ownAccess, "utf8"),
    );
    this.#balancer = await ApiBalancer.listen(
      {
        host: LOOPBACK,
        port: 0,
        servers: [this.url, ...others.map(({ url }) => url)],
        ca: () => this.ca,
      },
      { clock: realClock(), logger: silentLogger },
    );
    writeFileSync(this.kubeconfig, text.replace(this.url, this.#balancer.url));
    await this.#waitUntilReady();
    for (const part of API_CLIENTS) this.#spawn(part, program);
  }

  /**
   * Restarts these components one by one with the given program, as `sagong upgrade` does. The node
   * agent is killed, so that its pods keep running.
   */
  async upgradeTo(program: string, parts: readonly string[]): Promise<void> {
    for (const part of parts) {
      await this.#end(part, part === "node" ? "SIGKILL" : "SIGTERM");
      this.#spawn(part, program);
      if (part === "apiserver") await this.#waitUntilReady();
    }
  }

  async close(): Promise<void> {
    for (const part of Object.keys(this.#flags).toReversed()) await this.#end(part, "SIGTERM");
    await this.#balancer?.close();
  }

  /** Components that have exited by themselves. */
  get ended(): readonly string[] {
    return [...this.#running]
      .filter(([, child]) => child.exitCode !== null || child.signalCode !== null)
      .map(([part]) => `${part} of ${this.name}`);
  }

  /** Output of all components, across all versions. */
  get output(): string {
    return Object.keys(this.#flags)
      .map((part) => this.#logOf(part))
      .filter((path) => existsSync(path))
      .map((path) => readFileSync(path, "utf8"))
      .join("");
  }

  get ca(): string {
    return readFileSync(join(this.#dir, "pki/ca.crt"), "utf8");
  }

  /** Kubeconfig for this machine's API server alone. */
  get ownAccess(): string {
    return join(this.#dir, `${this.name}-own.kubeconfig`);
  }

  #logOf(part: string): string {
    return join(this.#dir, `${this.name}-${part}.log`);
  }

  #spawn(part: string, program: string): void {
    const args = [program, part, ...(this.#flags[part] ?? [])];
    const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "pipe"] });
    const log = createWriteStream(this.#logOf(part), { flags: "a" });
    for (const stream of [child.stdout, child.stderr]) stream.pipe(log, { end: false });
    child.once("close", () => log.end());
    this.#running.set(part, child);
  }

  async #end(part: string, signal: NodeJS.Signals): Promise<void> {
    const child = this.#running.get(part);
    this.#running.delete(part);
    if (!child || child.exitCode !== null || child.signalCode !== null) return;
    const exited = once(child, "exit");
    child.kill(signal);
    await exited;
  }

  async #waitUntilReady(): Promise<void> {
    const { signal } = new AbortController();
    const around = { ca: this.ca, servername: SERVER_NAME, clock: realClock(), signal };
    await retryUntil(`the API server of ${this.name} answers`, LIMIT_MS, async () => {
      if (!(await isServerReady(this.url, around))) throw new Error(this.output);
    });
  }
}

interface MachinePorts {
  readonly ports: readonly number[];
  /** Second byte of the pods' addresses. */
  readonly number: number;
}
