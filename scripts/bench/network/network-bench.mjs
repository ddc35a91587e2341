// @ts-check
/**
 * The network components of a cluster without pods: an API server, the service proxy, and servers
 * in place of pods.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { ENDPOINT_SLICES, SERVICES } from "@sagong/api";
import { realClock } from "@sagong/base/real";
import { connectWithKubeconfig } from "@sagong/client";
import { root } from "../../lib/prepare.mjs";
import { BenchmarkServer } from "../api/api-server.mjs";

/** @typedef {"nftables" | "userspace"} Mode */

export const MODES = /** @type {const} */ (["nftables", "userspace"]);
const NODE_NAME = "bench";
const NAMESPACE = "default";
const LIMIT_MS = 300_000;
const POLL_MS = 5;
const ANSWER_LIMIT_MS = 20_000;
const TICK_MICROS = 10_000;

export class NetworkBench {
  client;
  #server;
  #folder;
  /** @type {Set<import("node:child_process").ChildProcess>} */
  #parts = new Set();

  /** @param {BenchmarkServer} server @param {string} folder */
  constructor(server, folder) {
    this.#server = server;
    this.#folder = folder;
    this.client = connectWithKubeconfig(`${folder}/kubeconfig`, { clock: realClock() }).client;
  }

  /** @param {string} folder */
  static async start(folder) {
    const server = await BenchmarkServer.start({ folder, profile: undefined, checkout: undefined });
    return new NetworkBench(server, folder);
  }

  /** @param {string} name @param {readonly string[]} args */
  startComponent(name, args) {
    const log = openSync(`${this.#folder}/${name}.log`, "a");
    const program = `${root}packages/cli/bin/sagong.mjs`;
    const words = [program, name, `--kubeconfig=${this.#folder}/kubeconfig`, "--log-level=warn"];
    const child = spawn(process.execPath, [...words, ...args], { stdio: ["ignore", log, log] });
    closeSync(log);
    this.#parts.add(child);
    return child;
  }

  /** @param {Mode} mode */
  startProxy(mode) {
    return this.startComponent("proxy", [
      `--proxy-mode=${mode}`,
      `--hostname-override=${NODE_NAME}`,
      "--cleanup-on-exit",
      "--healthz-bind-address=",
      "--metrics-bind-address=",
    ]);
  }

  /** @param {import("node:child_process").ChildProcess} child */
  async stopComponent(child) {
    this.#parts.delete(child);
    if (child.exitCode !== null || child.signalCode !== null) return;
    const exited = once(child, "exit");
    child.kill("SIGTERM");
    await exited;
  }

  /**
   * Creates a service with endpoints and returns its address.
   * @param {string} name
   * @param {readonly string[]} addresses
   */
  async createService(name, addresses) {
    const { spec } = await this.client.create(SERVICES, {
      metadata: { name, namespace: NAMESPACE },
      spec: { ports: [{ port: 80 }] },
    });
    await this.client.create(ENDPOINT_SLICES, sliceOf(name, addresses));
    return spec?.clusterIP ?? "";
  }

  /** @param {string} name @param {readonly string[]} addresses */
  async setEndpoints(name, addresses) {
    await this.client.update(ENDPOINT_SLICES, sliceOf(name, addresses));
  }

  async stop() {
    for (const part of this.#parts) await this.stopComponent(part);
    await this.client.close();
    await this.#server.stop();
  }
}

/** @param {string} name @param {readonly string[]} addresses */
function sliceOf(name, addresses) {
  return {
    metadata: { name, namespace: NAMESPACE, labels: { "kubernetes.io/service-name": name } },
    addressType: "IPv4",
    ports: [{ name: "", port: 8080, protocol: "TCP" }],
    endpoints: addresses.map((address) => ({
      addresses: [address],
      conditions: { ready: true },
      nodeName: NODE_NAME,
    })),
  };
}

/** CPU time of a process and of its children. @param {number | undefined} pid @returns {number} */
export function cpuMicrosWithChildren(pid) {
  // proc(5): utime, stime, cutime and cstime are fields 14 to 17; field 2 is in parentheses. The
  // last two contain only children that have ended.
  const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const own = fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks) * TICK_MICROS, 0);
  return childrenOf(pid).reduce((sum, child) => sum + cpuMicrosWithChildren(child), own);
}

/** Children that the main thread of a process has started. @param {number | undefined} pid */
function childrenOf(pid) {
  const text = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8");
  return text.trim().split(" ").filter(Boolean).map(Number);
}

/**
 * Starts a server that sends its own address to each connection and then echoes its input.
 * @param {string} host
 */
export async function startEchoServer(host) {
  const server = createServer((socket) => {
    socket.on("error", () => socket.destroy());
    socket.write(host);
    socket.pipe(socket);
  });
  await once(server.listen(8080, host), "listening");
  return {
    host,
    close: () => server.close(),
  };
}

/**
 * Returns the address of the server that a new connection to `host` reaches.
 * @param {string} host
 * @returns {Promise<string>}
 */
export function findAnsweringServer(host) {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port: 80, timeout: ANSWER_LIMIT_MS });
    socket.once("data", (first) => {
      resolve(String(first));
      socket.destroy();
    });
    socket.once("timeout", () => socket.destroy(new Error(`${host} gives no answer`)));
    socket.once("error", reject);
    socket.once("close", () => reject(new Error(`${host} closed without an answer`)));
  });
}

/** @param {string} what @param {() => Promise<boolean>} isSo */
export async function waitUntil(what, isSo) {
  const end = performance.now() + LIMIT_MS;
  while (!(await isSo().catch(() => false))) {
    if (performance.now() > end) throw new Error(`${what}: not within ${LIMIT_MS} ms`);
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}
