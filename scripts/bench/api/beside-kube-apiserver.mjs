// @ts-check
/**
 * Compares the pods created and read per second by two setups: a whole cluster of `sagong start`,
 * and a real kube-apiserver on three etcd members without other components. They run one at a time,
 * in alternation.
 */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { root } from "../../lib/prepare.mjs";
import { KubeApiServer } from "../../verify/compare/kube-apiserver.mjs";
import { Cluster, freePorts } from "../shared/clusters.mjs";
import { machineFacts } from "../shared/machine.mjs";
import { median } from "../shared/statistics.mjs";
import { ApiClient } from "./api-client.mjs";
import { pod } from "./api-loads.mjs";

const CONNECTIONS = 4;
const IN_FLIGHT = 50;
const GETS_PER_POD = 5;
/** Keeps the ports of `sagong start` free for a cluster that the user runs. */
const PORT_OFFSET = 27_000;
/** No scheduler has this name, so no pod is written a second time. */
const SCHEDULER = "none";

/**
 * @typedef {object} Target
 * @property {string} url
 * @property {import("node:tls").ConnectionOptions} tls
 * @property {Record<string, string>} [headers]
 * @property {() => Promise<void>} stop
 */

/**
 * @typedef {object} Options
 * @property {string} binary path of a kube-apiserver
 * @property {string} etcd path of the etcd below it
 * @property {number} rounds
 * @property {number} pods number of pods in each measurement
 * @property {number} warmUp number of pods between the first measurement and the second
 * @property {string | undefined} json file for the record
 *
 * @typedef {Record<string, number>} Rates requests per second, by load
 */

/** @param {Options} options */
export async function compareWithKubeApiServer(options) {
  /** @type {{ sagong: Rates, peer: Rates }[]} */
  const runs = [];
  for (let round = 1; round <= options.rounds; round++) {
    const sagong = await measureRates(startSagong, options);
    const peer = await measureRates((folder) => startKubeApiServer(options, folder), options);
    runs.push({ sagong, peer });
    for (const [load, rate] of Object.entries(sagong)) {
      const rates = `Sagong ${rate.toFixed(0)}/s, kube-apiserver ${peer[load]?.toFixed(0)}/s`;
      console.log(`round ${round}  ${load.padEnd(32)} ${rates}`);
    }
  }
  const record = recordOf(runs, options);
  for (const { load, ratio } of record.rows)
    console.log(`median   ${load.padEnd(32)} ${ratio.toFixed(2)} ×`);
  if (options.json !== undefined)
    writeFileSync(options.json, `${JSON.stringify(record, undefined, 2)}\n`);
}

/** @param {readonly { sagong: Rates, peer: Rates }[]} runs @param {Options} options */
function recordOf(runs, { binary, etcd, rounds }) {
  const folder = mkdtempSync(`${tmpdir()}/sagong-bench-machine-`);
  const machine = machineFacts({ date: new Date().toISOString().slice(0, 10), folder, etcd });
  rmSync(folder, { recursive: true });
  const version = execFileSync(binary, ["--version"], { encoding: "utf8" });
  const peer = `${version.trim().replace("Kubernetes v", "kube-apiserver ")} on etcd ${machine.etcd}`;
  const rows = Object.keys(runs[0]?.sagong ?? {}).map((load) => ({
    load,
    peer,
    ratio: median(runs.map((run) => Number(run.sagong[load]) / Number(run.peer[load]))),
  }));
  return { commit: machine.commit, machine, rounds, rows, runs };
}

/**
 * @param {(folder: string) => Promise<Target>} start
 * @param {Options} options
 * @returns {Promise<Rates>}
 */
async function measureRates(start, { pods, warmUp }) {
  const folder = mkdtempSync(`${tmpdir()}/sagong-bench-creates-`);
  const target = await start(folder);
  try {
    const client = await ApiClient.connect(target, CONNECTIONS);
    const { headers = {} } = target;
    const path = "/api/v1/namespaces/default/pods";
    let created = 0;
    const create = () => {
      const body = pod(`web-${created++}`, { schedulerName: SCHEDULER });
      return client.send(path, { method: "POST", body, headers });
    };
    const get = (/** @type {number} */ i) => client.send(`${path}/web-${i % pods}`, { headers });
    const cold = await measureRate(create, pods);
    await measureRate(create, warmUp); // V8 compiles during these requests.
    const warm = await measureRate(create, pods);
    await measureRate(get, pods);
    const gets = await measureRate(get, pods * GETS_PER_POD);
    client.close();
    return {
      [`pod creation, first ${pods.toLocaleString("en")}`]: cold,
      [`pod creation, after ${warmUp.toLocaleString("en")} more`]: warm,
      gets,
    };
  } finally {
    await target.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * Sends `count` requests, and returns their number per second.
 * @param {(index: number) => Promise<unknown>} send
 * @param {number} count
 */
async function measureRate(send, count) {
  const began = performance.now();
  let next = 0;
  const worker = async () => {
    while (next < count) await send(next++);
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, worker));
  return count / ((performance.now() - began) / 1_000);
}

/** @param {string} folder @returns {Promise<Target>} */
async function startSagong(folder) {
  const words = ["start", `--data-dir=${folder}/data`, `--port-offset=${PORT_OFFSET}`];
  const program = `${root}packages/cli/bin/sagong.mjs`;
  const child = spawn(process.execPath, [program, ...words], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  let said = "";
  for await (const chunk of child.stdout.iterator({ destroyOnReturn: false })) {
    said += String(chunk);
    if (said.includes("KUBECONFIG")) break; // The message of a cluster that is ready.
  }
  child.stdout.resume();
  if (!said.includes("KUBECONFIG")) throw new Error("sagong start did not become ready");
  const text = readFileSync(`${folder}/data/kubeconfig`, "utf8");
  const field = (/** @type {string} */ name) => new RegExp(`${name}: (\\S+)`).exec(text)?.[1] ?? "";
  const pem = (/** @type {string} */ name) =>
    Buffer.from(field(`${name}-data`), "base64").toString();
  return {
    url: field("server"),
    tls: {
      ca: pem("certificate-authority"),
      cert: pem("client-certificate"),
      key: pem("client-key"),
    },
    stop: async () => {
      const exited = once(child, "exit");
      child.kill("SIGTERM");
      await exited;
    },
  };
}

/** @param {Options} options @param {string} folder @returns {Promise<Target>} */
async function startKubeApiServer({ binary, etcd }, folder) {
  const store = new Cluster("etcd", {
    folder,
    etcd,
    ports: await freePorts(6),
    profile: undefined,
    flags: { snapshotCount: 100_000, logLevel: "error" },
  });
  const server = new KubeApiServer(`${folder}/kube-apiserver`);
  const stop = async () => {
    await server.stop();
    await store.remove();
  };
  try {
    store.start();
    await store.ready();
    // The plug-in waits for service accounts, which a controller would create.
    const flags = ["--disable-admission-plugins=ServiceAccount"];
    await server.start({ binary, endpoints: store.endpoints, flags });
  } catch (error) {
    await stop();
    throw error;
  }
  return { url: server.url, tls: server.options, headers: server.headers, stop };
}
