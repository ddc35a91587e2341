// @ts-check
/**
 * Pods created a second: in a whole cluster of `sagong start`, with all its components, and in a
 * real kube-apiserver on three members of etcd, without any other component. One of them runs at a
 * time, in alternation.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { root } from "../../lib/prepare.mjs";
import { KubeApiServer } from "../../verify/compare/kube-apiserver.mjs";
import { Cluster, freePorts } from "../shared/clusters.mjs";
import { median } from "../shared/statistics.mjs";
import { ApiClient } from "./api-client.mjs";
import { pod } from "./api-loads.mjs";

const ROUNDS = 3;
const CONNECTIONS = 4;
const IN_FLIGHT = 50;
/** V8 compiles during these requests. */
const WARM_UP_PODS = 12_000;
const PODS = 8_000;
/** Keeps the ports of `sagong start` free for a cluster that the user runs. */
const PORT_OFFSET = 27_000;
/** No scheduler answers to this name, so that no pod is written a second time. */
const SCHEDULER = "none";

/**
 * @typedef {object} Target
 * @property {string} url
 * @property {import("node:tls").ConnectionOptions} tls
 * @property {Record<string, string>} [headers]
 * @property {() => Promise<void>} stop
 */

/** @param {string} binary path of a kube-apiserver */
export async function besideKubeApiServer(binary) {
  const targets = { sagong: startSagong, "kube-apiserver": startKubeApiServer(binary) };
  /** @type {Record<keyof typeof targets, number[]>} */
  const rates = { sagong: [], "kube-apiserver": [] };
  for (let round = 1; round <= ROUNDS; round++) {
    for (const name of /** @type {const} */ (["sagong", "kube-apiserver"])) {
      const rate = await createsPerSecond(targets[name]);
      rates[name].push(rate);
      console.log(`round ${round}  ${name.padEnd(14)}  ${rate.toFixed(0)} pods/s`);
    }
  }
  const [ours, theirs] = [median(rates.sagong), median(rates["kube-apiserver"])];
  console.log(
    `median   ${ours.toFixed(0)} and ${theirs.toFixed(0)} pods/s: ${(ours / theirs).toFixed(2)} ×`,
  );
}

/** @param {(folder: string) => Promise<Target>} start */
async function createsPerSecond(start) {
  const folder = mkdtempSync(`${tmpdir()}/sagong-bench-creates-`);
  const target = await start(folder);
  try {
    const client = await ApiClient.connect(target, CONNECTIONS);
    await create({ client, target, namespace: "kube-public", count: WARM_UP_PODS });
    const began = performance.now();
    await create({ client, target, namespace: "default", count: PODS });
    const seconds = (performance.now() - began) / 1_000;
    client.close();
    return PODS / seconds;
  } finally {
    await target.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** @param {{ client: ApiClient, target: Target, namespace: string, count: number }} load */
async function create({ client, target: { headers = {} }, namespace, count }) {
  const path = `/api/v1/namespaces/${namespace}/pods`;
  let next = 0;
  const worker = async () => {
    while (next < count) {
      const body = pod(`web-${next++}`, { schedulerName: SCHEDULER });
      await client.send(path, { method: "POST", body, headers });
    }
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, worker));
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

/** @param {string} binary @returns {(folder: string) => Promise<Target>} */
const startKubeApiServer = (binary) => async (folder) => {
  const store = new Cluster("etcd", {
    folder,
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
};
