/**
 * Machines for a test. Each is a network and mount namespace, and switches connect them. They add
 * nothing to the real machine's network, and disappear with the processes that hold them.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { type Outcome, run, type RunOptions } from "./tools.ts";

const NEEDED: readonly string[] = [
  "/usr/sbin/ip",
  "/usr/sbin/nft",
  "/usr/sbin/iptables",
  "/usr/lib/cni/bridge",
];

/** Whether machines with pod networks can be created. Throws in CI, where it must be possible. */
export function hasMachines(): boolean {
  const missing = NEEDED.filter((path) => !existsSync(path));
  if (process.getuid?.() !== 0) missing.unshift("root");
  if (missing.length === 0) return true;
  if (process.env["CI"] === "true") {
    throw new Error(`${missing.join(", ")}: not there; run node scripts/install-tools.mjs as root`);
  }
  console.log(`skipped: needs ${missing.join(", ")}`);
  return false;
}

export class Machine {
  readonly name: string;
  readonly #holder: ChildProcess;
  readonly #hasOwnProcesses: boolean;

  private constructor(name: string, holder: ChildProcess, hasOwnProcesses: boolean) {
    this.name = name;
    this.#holder = holder;
    this.#hasOwnProcesses = hasOwnProcesses;
  }

  /**
   * With `hasOwnProcesses`, the machine sees only its own processes, and all of them end with it.
   * `init` is a command line that `boot()` runs as process 1.
   */
  static async open(
    name: string,
    {
      hasOwnProcesses = false,
      init,
    }: { readonly hasOwnProcesses?: boolean; readonly init?: string } = {},
  ): Promise<Machine> {
    // A shell that waits for a command also reaps orphans, as the first process must.
    const idle = hasOwnProcesses ? "cat && exit" : "exec sleep infinity";
    const stay = init === undefined ? idle : `read -r _ && exec ${init}`;
    const prepare = `mkdir -p /run/netns && mount -t tmpfs netns /run/netns && ip link set lo up && echo up && ${stay}`;
    const processes = hasOwnProcesses ? ["--pid", "--kill-child", "--mount-proc"] : [];
    const words = ["--net", "--mount", "--propagation=private", ...processes, "sh", "-c", prepare];
    // An init does not read its input, so only a signal can end it together with this process.
    const holder = spawn("setpriv", ["--pdeathsig=KILL", "unshare", ...words], {
      stdio: ["pipe", "pipe", "inherit"],
    });
    await once(holder.stdout, "data");
    return new Machine(name, holder, hasOwnProcesses);
  }

  boot(): void {
    this.#holder.stdin?.end("\n");
  }

  get isRunning(): boolean {
    return this.#holder.exitCode === null && this.#holder.signalCode === null;
  }

  get pid(): number {
    return this.#holder.pid ?? 0;
  }

  /**
   * Command prefix that runs a program on this machine. It uses exec, so that signals reach the
   * program, unless the machine has its own processes.
   */
  get prefix(): readonly string[] {
    const processes = this.#hasOwnProcesses ? [`--pid=/proc/${this.pid}/ns/pid_for_children`] : [];
    return ["nsenter", `--target=${this.pid}`, "--net", "--mount", ...processes, "--"];
  }

  /** Runs a command to completion. Does not throw for a non-zero exit code. */
  run(command: readonly string[], options?: RunOptions): Promise<Outcome> {
    const [program = "", ...args] = [...this.prefix, ...command];
    return run(program, args, options);
  }

  /** Runs a command line. Throws with its output if it fails. */
  async runOrThrow(line: string, options?: RunOptions): Promise<string> {
    const { code, stdout, stderr } = await this.run(["sh", "-c", line], options);
    if (code === 0) return stdout.trim();
    throw new Error(`${this.name}: ${line}: exit code ${code}: ${stderr}${stdout}`);
  }

  /** Connects both machines with a cable. Each gets an interface with the given name. */
  async connectTo(
    other: Machine,
    [own, others]: readonly [own: string, others: string],
  ): Promise<void> {
    const peer = `peer name ${others} netns ${other.pid}`;
    await this.runOrThrow(`ip link add ${own} type veth ${peer} && ip link set ${own} up`);
    await other.runOrThrow(`ip link set ${others} up`);
  }

  async close(): Promise<void> {
    this.#holder.kill("SIGKILL");
    if (this.isRunning) await once(this.#holder, "exit");
  }
}

export interface Lan {
  readonly machines: readonly Machine[];
  /**
   * The switch between the machines. Its bridge is `br0`, which acts as a router if it gets an
   * address.
   */
  readonly router: Machine;
  close(): Promise<void>;
}

/** Creates machines on one switch. Each has the given addresses (`10.10.0.1/24`) on its `eth0`. */
export async function openLan(
  addresses: Readonly<Record<string, readonly string[]>>,
): Promise<Lan> {
  const router = await Machine.open("switch");
  await router.runOrThrow("ip link add br0 type bridge && ip link set br0 up");
  const machines: Machine[] = [];
  for (const [name, own] of Object.entries(addresses)) {
    const machine = await Machine.open(name);
    machines.push(machine);
    await machine.connectTo(router, ["eth0", `to-${name}`]);
    await router.runOrThrow(`ip link set to-${name} master br0`);
    for (const address of own) {
      const words = `ip address add ${address} dev eth0`;
      await machine.runOrThrow(address.includes(":") ? `${words} nodad` : words);
    }
  }
  const close = async (): Promise<void> => {
    for (const machine of [...machines, router]) await machine.close();
  };
  return { machines, router, close };
}
