/**
 * A separate network that disappears when its test ends. The test cannot affect the machine's
 * network.
 */
import { type ChildProcess, execFile, spawn, spawnSync } from "node:child_process";
import { promisify } from "node:util";
import { IS_LINUX } from "../platform/platform.ts";

const execute = promisify(execFile);

/** The required programs, and the Debian packages that install them. */
const PROGRAMS: Readonly<Record<string, string>> = {
  cc: "gcc",
  conntrack: "conntrack",
  ip: "iproute2",
  nft: "nftables",
  nsenter: "util-linux",
  unshare: "util-linux",
};

/**
 * Whether tests can create networks. If a program is missing, prints its name and returns false. In
 * CI, a missing program throws instead.
 */
export function canCreateNetworkNamespaces(): boolean {
  const missing = missingForNetworks();
  if (missing === undefined) return true;
  if (process.env["CI"] === "true")
    throw new Error(`Cannot run all tests: needs ${missing}: run node scripts/install-tools.mjs`);
  console.log(`skipped: needs ${missing}`);
  return false;
}

function missingForNetworks(): string | undefined {
  if (!IS_LINUX) return "Linux";
  if (process.getuid?.() !== 0) return "root";
  for (const [program, source] of Object.entries(PROGRAMS)) {
    if (spawnSync("sh", ["-c", `command -v ${program}`]).status !== 0)
      return `${program} (${source})`;
  }
  const isAllowed = spawnSync("unshare", ["--net", "true"]).status === 0;
  return isAllowed ? undefined : "network namespaces (a container may need to be privileged)";
}

export class NetworkNamespace {
  readonly #process: ChildProcess;

  private constructor(process: ChildProcess) {
    this.#process = process;
  }

  /**
   * Creates a network with an active loopback interface. The network lives as long as a child
   * process, which reads its input from this process.
   */
  static async open(): Promise<NetworkNamespace> {
    const script = "ip link set lo up && echo ready && exec cat";
    const child = spawn("unshare", ["--net", "sh", "-c", script], {
      stdio: ["pipe", "pipe", "inherit"],
    });
    await new Promise<void>((resolve, reject) => {
      child.stdout.once("data", () => resolve());
      child.once("error", reject);
      child.once("exit", (code) => reject(new Error(`no network namespace: exit code ${code}`)));
    });
    return new NetworkNamespace(child);
  }

  /** The process id for `ip link … netns PID`. */
  get pid(): number {
    return this.#process.pid ?? 0; // The process has started.
  }

  /** The prefix that runs a command in this network. */
  get entrance(): readonly string[] {
    return ["nsenter", `--net=/proc/${this.pid}/ns/net`];
  }

  /** Runs a command and returns its output. Rejects if it fails. */
  async run(...command: readonly string[]): Promise<string> {
    const [program = "", ...args] = [...this.entrance, ...command];
    return (await execute(program, args)).stdout;
  }

  async close(): Promise<void> {
    if (this.#process.exitCode !== null || this.#process.signalCode !== null) return;
    const ended = new Promise((resolve) => this.#process.once("exit", resolve));
    this.#process.stdin?.end();
    await ended;
  }
}
