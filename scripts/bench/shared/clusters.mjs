// @ts-check
/**
 * The members of one cluster, by default on loopback: Sagong or etcd, with the same flags. Each member
 * has its own process and data folder. fsync is on in both.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdirSync, openSync, readFileSync, rmSync } from "node:fs";
import { get } from "node:http";
import { createServer } from "node:net";
import { root } from "../../lib/prepare.mjs";
import { watchBusiestThread } from "./threads.mjs";

/** `before` is Sagong built from another checkout. @typedef {"sagong" | "etcd" | "before"} Kind */

const TLS_FOLDER = `${root}packages/rpc/test/testdata/tls`;
/** The certificate has signed itself. */
export const TLS_FILES = {
  cert: `${TLS_FOLDER}/localhost.pem`,
  key: `${TLS_FOLDER}/localhost-key.pem`,
};

const START_LIMIT_MS = 60_000;
const STOP_LIMIT_MS = 20_000;
const QUOTA_BYTES = 8 * 2 ** 30;
const POLL_MS = 50;
/**
 * Length of a clock tick in which Linux counts CPU time (`getconf CLK_TCK`). The same on every
 * current architecture.
 */
const TICK_MICROS = 10_000;

/**
 * @typedef {object} ClusterMember
 * @property {string} name
 * @property {string} endpoint client URL
 * @property {string | undefined} tlsEndpoint a second client URL
 * @property {readonly string[]} flags
 * @property {string} folder of its data
 * @property {string} log file
 * @property {readonly string[]} launcher words before its command
 * @property {import("node:child_process").ChildProcess | undefined} child
 */

/**
 * A machine for one member.
 * @typedef {{ host: string, folder: string, launcher: readonly string[] }} Place
 */

export class Cluster {
  /** @type {Kind} */
  kind;
  /** @type {ClusterMember[]} */
  members;
  /** Words before the command of each member that starts from now on. @type {readonly string[]} */
  launcher = [];
  #profile;
  #checkout;
  #etcd;

  /**
   * Creates the instance without starting anything.
   * @param {Kind} kind
   * @param {{
   *   folder: string, ports: readonly number[], profile: string | undefined, checkout?: string, etcd?: string,
   *   places?: readonly Place[] | undefined, tlsPorts?: readonly number[],
   *   flags: import("../store/loads/load.mjs").SuiteFlags & { maxTxnOps?: number, quotaBytes?: number },
   * }} options `ports`: two for each member; `checkout`: default is this checkout; `etcd`: its program
   */
  constructor(
    kind,
    { folder, ports, profile, checkout = root, etcd = "etcd", flags, places, tlsPorts },
  ) {
    this.kind = kind;
    this.#checkout = checkout;
    this.#etcd = etcd;
    this.#profile = profile;
    mkdirSync(`${folder}/${kind}`, { recursive: true });
    const names = Array.from({ length: ports.length / 2 }, (_, i) => `m${i + 1}`);
    const placeOf = (/** @type {number} */ i) =>
      places?.[i] ?? { host: "127.0.0.1", folder, launcher: [] };
    const peer = (/** @type {number} */ i) => `http://${placeOf(i).host}:${ports[2 * i + 1]}`;
    const initialCluster = names.map((name, i) => `${name}=${peer(i)}`).join(",");
    this.members = names.map((name, i) => {
      const endpoint = `http://${placeOf(i).host}:${ports[2 * i]}`;
      const dataDir = `${placeOf(i).folder}/${kind}/${name}`;
      const tlsEndpoint =
        tlsPorts?.[i] === undefined ? undefined : `https://127.0.0.1:${tlsPorts[i]}`;
      return {
        name,
        endpoint,
        tlsEndpoint,
        folder: dataDir,
        log: `${folder}/${kind}/${name}.log`,
        launcher: placeOf(i).launcher,
        child: undefined,
        flags: [
          `--name=${name}`,
          `--data-dir=${dataDir}`,
          `--listen-client-urls=${endpoint}${tlsEndpoint ? `,${tlsEndpoint}` : ""}`,
          ...(tlsEndpoint ? [`--cert-file=${TLS_FILES.cert}`, `--key-file=${TLS_FILES.key}`] : []),
          `--advertise-client-urls=${endpoint}`,
          `--listen-peer-urls=${peer(i)}`,
          `--initial-advertise-peer-urls=${peer(i)}`,
          `--initial-cluster=${initialCluster}`,
          "--initial-cluster-state=new",
          `--initial-cluster-token=bench-${kind}`,
          "--heartbeat-interval=100",
          "--election-timeout=1000",
          `--snapshot-count=${flags.snapshotCount}`,
          `--quota-backend-bytes=${flags.quotaBytes ?? QUOTA_BYTES}`,
          `--log-level=${flags.logLevel}`,
          ...(flags.maxTxnOps === undefined ? [] : [`--max-txn-ops=${flags.maxTxnOps}`]),
        ],
      };
    });
  }

  /** Client URLs of all members. */
  get endpoints() {
    return this.members.map(({ endpoint }) => endpoint);
  }

  /** The words that run this checkout's program. */
  get sagong() {
    return [process.execPath, `${this.#checkout}/packages/cli/bin/sagong.mjs`];
  }

  get running() {
    return this.members.filter(isRunning);
  }

  /** Starts all members that are not running. */
  start() {
    for (const member of this.members) if (!isRunning(member)) this.startMember(member);
  }

  /** @param {ClusterMember} member a member that is not running */
  startMember(member) {
    const sagong = [
      ...(this.#profile ? ["--cpu-prof", `--cpu-prof-dir=${this.#profile}`] : []),
      ...this.sagong.slice(1),
      "store",
    ];
    const command =
      this.kind === "etcd" ? [this.#etcd, "--logger=zap"] : [process.execPath, ...sagong];
    const [program = "", ...words] = [...member.launcher, ...this.launcher, ...command];
    const log = openSync(member.log, "a");
    const child = spawn(program, [...words, ...member.flags], supervisedSpawnOptions(log));
    closeSync(log);
    child.once("error", (error) => console.error(`${this.kind} ${member.name}: ${error.message}`));
    member.child = child;
  }

  /** Resolves when every member answers. Rejects with the log of a member that does not. */
  async ready() {
    const end = performance.now() + START_LIMIT_MS;
    for (const member of this.members) {
      while (!(await isHealthy(`${member.endpoint}/health`))) {
        if (!isRunning(member) || performance.now() > end) {
          const log = readFileSync(member.log, "utf8").slice(-2_000);
          throw new Error(`${this.kind} at ${member.endpoint} did not get ready:\n${log}`);
        }
        await new Promise((resolve) => setTimeout(resolve, POLL_MS));
      }
    }
  }

  /** Resident memory of each member in bytes; NaN if the system has no /proc. */
  get residentBytes() {
    return this.members.map((member) => this.#read(member, residentBytes));
  }

  /** Resident memory without file-mapped pages, because the kernel can drop those pages. */
  get anonymousBytes() {
    return this.members.map((member) => this.#read(member, anonymousBytes));
  }

  /** CPU time that all members have used so far; NaN if the system has no /proc. */
  get cpuMicros() {
    return this.members
      .map((member) => this.#read(member, cpuMicros))
      .reduce((sum, micros) => sum + micros, 0);
  }

  watchBusiestThread() {
    return watchBusiestThread(this.running.flatMap(({ child }) => child?.pid ?? []));
  }

  /** @param {ClusterMember} member @param {NodeJS.Signals} [signal] */
  async stopMember(member, signal = "SIGTERM") {
    const { child } = member;
    if (child === undefined || !isRunning(member)) return;
    const exited = once(child, "exit");
    child.kill(signal);
    const timer = setTimeout(() => child.kill("SIGKILL"), STOP_LIMIT_MS);
    await exited;
    clearTimeout(timer);
  }

  async stop() {
    await Promise.all(this.members.map((member) => this.stopMember(member)));
  }

  /** Stops the cluster and deletes its data. */
  async remove() {
    await this.stop();
    for (const { folder } of this.members) rmSync(folder, { recursive: true, force: true });
  }

  /** @param {ClusterMember} member @param {(pid: number) => number} read */
  #read({ child }, read) {
    return process.platform === "linux" && child?.pid !== undefined ? read(child.pid) : Number.NaN;
  }
}

/**
 * Spawn options for a Sagong child process. The child stops when this process exits for any reason,
 * because the child's standard input closes.
 * @param {number} log file descriptor for its output
 * @returns {import("node:child_process").SpawnOptions}
 */
export function supervisedSpawnOptions(log) {
  return { stdio: ["pipe", log, log], env: { ...process.env, SAGONG_SUPERVISED: "1" } };
}

/** @param {ClusterMember} member */
function isRunning({ child }) {
  return child?.pid !== undefined && child.exitCode === null && child.signalCode === null;
}

/**
 * Returns ports that were free a moment ago. With fixed ports, two benchmarks could send load to
 * each other's members.
 * @param {number} count
 * @returns {Promise<number[]>}
 */
export async function freePorts(count) {
  const servers = Array.from({ length: count }, () => createServer().listen(0, "127.0.0.1"));
  await Promise.all(servers.map((server) => once(server, "listening")));
  const ports = servers.map((server) => {
    const address = server.address();
    return typeof address === "object" && address ? address.port : 0;
  });
  await Promise.all(servers.map((server) => once(server.close(), "close")));
  return ports;
}

/** @param {string} url @returns {Promise<boolean>} */
function isHealthy(url) {
  return new Promise((resolve) => {
    const request = get(url, (response) => {
      response.resume();
      resolve(response.statusCode === 200);
    });
    request.setTimeout(2_000, () => request.destroy(new Error("no answer")));
    request.once("error", () => resolve(false));
  });
}

/** @param {number} pid */
export function residentBytes(pid) {
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  return Number(/VmRSS:\s+(\d+) kB/.exec(status)?.[1]) * 1024;
}

/** @param {number} pid */
function anonymousBytes(pid) {
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  return Number(/RssAnon:\s+(\d+) kB/.exec(status)?.[1]) * 1024;
}

/** @param {number} pid */
export function cpuMicros(pid) {
  // proc(5): utime and stime are fields 14 and 15; field 2 is in parentheses.
  const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return (Number(fields[11]) + Number(fields[12])) * TICK_MICROS;
}
