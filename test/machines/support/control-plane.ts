/** A control plane on machines of a test: each runs `sagong init` or `sagong join`. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { fileURLToPath } from "node:url";
import { removeTreeSync } from "@sagong/base/real";
import { type Lan, type Machine, openLan } from "../../support/machines.ts";
import { findTool } from "../../support/tools.ts";
import { retryUntil } from "../../support/until.ts";

const PROGRAM = fileURLToPath(new URL("../../../packages/cli/bin/sagong.mjs", import.meta.url));
/** The command line of `sagong`. */
export const SAGONG: string = `${process.execPath} ${PROGRAM}`;
/** Timeout for three machines on one busy computer. */
export const WAIT_MS = 240_000;

export interface RunningMachine {
  readonly child: ChildProcess;
  output: string;
}

/** The range of all test machines. The firewall admits it. */
const NETWORKS = "10.0.0.0/10";

export interface ControlPlaneOptions {
  /** Whether each machine runs in one process. Default: true. */
  readonly isSingle?: boolean;
  /** Path of the program on a machine. Default: the current one. */
  readonly programOf?: (machine: string) => string;
}

export class ControlPlane {
  readonly lan: Lan;
  readonly #options: ControlPlaneOptions;
  readonly running: Map<string, RunningMachine> = new Map();
  readonly #dir = mkdtempSync(`${tmpdir()}/sagong-planes-`);

  private constructor(lan: Lan, options: ControlPlaneOptions) {
    this.lan = lan;
    this.#options = options;
  }

  /** Opens machines with one address each, such as `{ a: "10.30.0.1" }`, on one switch. */
  static async open(
    addresses: Readonly<Record<string, string>>,
    options: ControlPlaneOptions = {},
  ): Promise<ControlPlane> {
    const ranges = Object.entries(addresses).map(
      ([name, address]) => [name, [`${address}/24`]] as const,
    );
    const lan = await openLan(Object.fromEntries(ranges));
    const [first = ""] = Object.values(addresses);
    for (const one of lan.machines) {
      await one.runOrThrow(`ip route add default via ${first.replace(/\d+$/, "254")}`);
      await one.runOrThrow("mkdir -p /run/wireguard && mount -t tmpfs own /run/wireguard");
    }
    return new ControlPlane(lan, options);
  }

  machine(name: string): Machine {
    const found = this.lan.machines.find((one) => one.name === name);
    if (!found) throw new Error(`There is no machine ${name}`);
    return found;
  }

  folder(name: string): string {
    return `${this.#dir}/${name}`;
  }

  /** Resolves with the command's output once it is ready. */
  async start(name: string, line: string): Promise<string> {
    const one = this.#spawn(name, line);
    const isReady = await retryUntil(`${name} is ready or ends`, WAIT_MS, async () => {
      if (one.output.includes("Ctrl-C stops")) return true;
      if (one.child.exitCode !== null) return false;
      throw new Error(one.output);
    });
    if (!isReady) throw new Error(`${name} has ended:\n${one.output}`);
    return one.output;
  }

  /** Kills a machine without notice, like a power failure. Its pods and components end as well. */
  async kill(name: string): Promise<void> {
    const child = this.running.get(name)?.child;
    const parts = readFileSync(`/proc/${child?.pid}/task/${child?.pid}/children`, "utf8");
    child?.kill("SIGKILL");
    for (const [pid] of parts.matchAll(/\d+/g)) process.kill(Number(pid), "SIGKILL");
    if (child && child.signalCode === null) await once(child, "exit");
  }

  /** Kills a machine and deletes its data. */
  async destroy(name: string): Promise<void> {
    await this.kill(name);
    removeTreeSync(this.folder(name));
  }

  kubectl(name: string, words: string, input = ""): Promise<string> {
    const kubeconfig = `--kubeconfig=${this.folder(name)}/kubeconfig`;
    return this.machine(name).runOrThrow(`${findTool("kubectl")} ${kubeconfig} ${words}`, {
      input,
    });
  }

  /** The arguments of `sagong` with which another machine joins the control plane. */
  async joinArguments(name: string): Promise<string> {
    const words = "token create --control-plane --print-join-command";
    const line = await this.machine(name).runOrThrow(
      `${SAGONG} ${words} --kubeconfig ${this.folder(name)}/kubeconfig`,
    );
    return line.replace(/^sagong /, "");
  }

  async close(): Promise<void> {
    const running = [...this.running.values()].map(({ child }) => child);
    // Stop all machines at once. Without a majority, the last machine would wait for the store at
    // each step of its shutdown.
    await Promise.all(
      running.map(async (child) => {
        if (child.exitCode !== null || child.signalCode !== null) return;
        child.kill("SIGTERM");
        await once(child, "exit");
      }),
    );
    // The wireguard-go of a killed machine ends with its device.
    for (const one of this.lan.machines)
      await one.runOrThrow("ip -o link | grep -o 'sagong-w[^:@]*' | xargs -rn1 ip link delete");
    await this.lan.close();
    removeTreeSync(this.#dir);
  }

  #spawn(name: string, line: string): RunningMachine {
    const { isSingle = true, programOf = () => PROGRAM } = this.#options;
    const program = `${process.execPath} ${programOf(name)}`;
    const mode = isSingle ? "--single " : "";
    const words = `exec ${program} ${line} ${mode}--firewall-allow ${NETWORKS} --data-dir ${this.folder(name)}`;
    const [entrance, ...args] = [...this.machine(name).prefix, "sh", "-c", words];
    const child = spawn(entrance ?? "", args, { stdio: ["ignore", "pipe", "pipe"] });
    const one = { child, output: "" };
    this.running.set(name, one);
    for (const stream of [child.stdout, child.stderr]) {
      stream.on("data", (text: Buffer) => (one.output += text.toString()));
    }
    return one;
  }
}
