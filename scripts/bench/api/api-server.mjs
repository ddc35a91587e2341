// @ts-check
/**
 * An API server on a Sagong store, by default with three members. Each is a separate process on free
 * loopback ports.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { request } from "node:https";
import { closeSync, existsSync, mkdirSync, openSync, readFileSync } from "node:fs";
import { root } from "../../lib/prepare.mjs";
import {
  Cluster,
  cpuMicros,
  freePorts,
  residentBytes,
  supervisedSpawnOptions,
} from "../shared/clusters.mjs";
import { importFrom } from "../shared/import-from.mjs";

const MEMBERS = 3;
const START_LIMIT_MS = 60_000;
const POLL_MS = 50;
/** The limit on operations per transaction that `sagong start` sets for its store. */
const TXN_OPERATIONS = 2_048;

/**
 * Returns the Node.js flags that `sagong start` uses for a component that keeps objects in memory.
 * @param {string} checkout the checkout whose build is used
 * @returns {Promise<readonly string[]>}
 */
export async function objectCacheNodeFlags(checkout) {
  const { heapFlags } = await importFrom(checkout, "base", "index");
  return heapFlags(["apiserver"], process.versions.node).commandLine;
}

export class BenchmarkServer {
  /** @type {string} */
  url = "";
  /** URL of the gRPC object service. */
  objectUrl = "";
  /** @type {{ ca: string, cert: string, key: string }} */
  tls = { ca: "", cert: "", key: "" };
  /** @type {Cluster} */
  store;
  #folder;
  #profile;
  #checkout;
  #nodeFlags;
  /** @type {import("node:child_process").ChildProcess | undefined} */
  #child;
  /** @type {readonly string[]} */
  #flags = [];
  /** @type {BenchmarkServer[]} */
  #others = [];

  /**
   * Creates the instance without starting anything.
   * @param {{
   *   folder: string, profile: string | undefined, checkout: string | undefined,
   *   nodeFlags?: readonly string[],
   * }} options
   *   `profile`: folder for the CPU profiles of all processes; `checkout`: default is this checkout;
   *   `nodeFlags`: further flags of Node.js for the API server
   * @param {readonly number[]} storePorts
   */
  constructor({ folder, profile, checkout, nodeFlags = [] }, storePorts) {
    this.#nodeFlags = nodeFlags;
    this.#folder = folder;
    this.#profile = profile;
    this.#checkout = checkout ?? root;
    this.store = new Cluster("sagong", {
      folder,
      ports: storePorts,
      profile,
      checkout: this.#checkout,
      flags: { snapshotCount: 100_000, logLevel: "error", maxTxnOps: TXN_OPERATIONS },
    });
  }

  /**
   * Adds another API server on the same store. Start it with `startApi()`. It stops at the latest
   * when this server stops.
   * @param {string} folder
   * @param {readonly string[]} flags
   */
  addServer(folder, flags) {
    const options = { folder, profile: this.#profile, checkout: this.#checkout };
    const other = new BenchmarkServer(options, [1]);
    other.store = this.store;
    other.#flags = flags;
    this.#others.push(other);
    return other;
  }

  /** @param {ConstructorParameters<typeof BenchmarkServer>[0]} options */
  static async start(options, members = MEMBERS) {
    const server = new BenchmarkServer(options, await freePorts(members * 2));
    try {
      server.store.start();
      await server.store.ready();
      await server.startApi();
      return server;
    } catch (error) {
      await server.stop();
      throw error;
    }
  }

  /** Starts the API server. Can be called again after `stopApi()`. */
  async startApi() {
    const [port = 0, objectPort = 0] = await freePorts(2);
    const kubeconfig = `${this.#folder}/kubeconfig`;
    mkdirSync(`${this.#folder}/pki`, { recursive: true });
    const log = openSync(`${this.#folder}/apiserver.log`, "a");
    this.#child = spawn(
      process.execPath,
      [
        ...(await objectCacheNodeFlags(this.#checkout)),
        ...this.#nodeFlags,
        ...(this.#profile ? ["--cpu-prof", `--cpu-prof-dir=${this.#profile}`] : []),
        `${this.#checkout}/packages/cli/bin/sagong.mjs`,
        "apiserver",
        `--etcd-servers=${this.store.endpoints.join(",")}`,
        `--secure-port=${port}`,
        `--object-port=${objectPort}`,
        `--cert-dir=${this.#folder}/pki`,
        `--kubeconfig=${kubeconfig}`,
        "--log-level=warn",
        ...this.#flags,
      ],
      supervisedSpawnOptions(log),
    );
    closeSync(log);
    this.url = `https://127.0.0.1:${port}`;
    this.objectUrl = `https://127.0.0.1:${objectPort}`;
    const end = performance.now() + START_LIMIT_MS;
    while (!existsSync(kubeconfig) || !readFileSync(kubeconfig, "utf8").includes(this.url)) {
      if (performance.now() > end || this.#child.exitCode !== null)
        throw new Error(readFileSync(`${this.#folder}/apiserver.log`, "utf8").slice(-2_000));
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
    const text = readFileSync(kubeconfig, "utf8");
    const pem = (/** @type {string} */ name) =>
      Buffer.from(new RegExp(`${name}-data: (\\S+)`).exec(text)?.[1] ?? "", "base64").toString();
    this.tls = {
      ca: pem("certificate-authority"),
      cert: pem("client-certificate"),
      key: pem("client-key"),
    };
    // The server listens before it has created the first namespaces.
    while ((await this.#statusOf("/api/v1/namespaces/default")) !== 200) {
      if (performance.now() > end) throw new Error("The API server made no namespace");
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
  }

  /** @param {string} path */
  async #statusOf(path) {
    const asked = request(`${this.url}${path}`, { ...this.tls, agent: false }).end();
    const [answer] = await once(asked, "response");
    answer.resume();
    return answer.statusCode;
  }

  /** CPU time that the API server and the store have used so far. */
  get cpuMicros() {
    const api = this.#child?.pid === undefined ? Number.NaN : cpuMicros(this.#child.pid);
    return { api, store: this.store.cpuMicros };
  }

  get residentBytes() {
    return this.#child?.pid === undefined ? Number.NaN : residentBytes(this.#child.pid);
  }

  async stopApi() {
    const child = this.#child;
    if (child?.pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
    const exited = once(child, "exit");
    child.kill("SIGTERM");
    await exited;
  }

  async stop() {
    await Promise.all([this, ...this.#others].map((one) => one.stopApi()));
    await this.store.remove();
  }
}
