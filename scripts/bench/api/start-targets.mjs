// @ts-check
/** Starts the two setups of the comparison with kube-apiserver. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { root } from "../../lib/prepare.mjs";
import { KubeApiServer } from "../../verify/compare/kube-apiserver.mjs";
import { childrenOf, componentOf } from "../../verify/soak/measure.mjs";
import { Cluster, freePorts } from "../shared/clusters.mjs";

/** Keeps the ports of `sagong start` free for a cluster that the user runs, and below Linux's ephemeral ports. */
const PORT_OFFSET = 17_000;

/**
 * @typedef {object} Target
 * @property {string} url
 * @property {import("node:tls").ConnectionOptions} tls
 * @property {Record<string, string>} [headers]
 * @property {ReadonlyMap<string, number>} processes the ids of all its processes, by name
 * @property {() => Promise<void>} stop
 */

/**
 * @param {{ node: string, checkout?: string }} programs
 * @param {string} folder
 * @returns {Promise<Target>}
 */
export async function startSagong({ node, checkout = root }, folder) {
  const words = [
    "start",
    `--data-dir=${folder}/data`,
    `--port-offset=${PORT_OFFSET}`,
    "--network=host",
  ];
  const program = resolve(checkout, "packages/cli/bin/sagong.mjs");
  const child = spawn(node, [program, ...words], {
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
  const { pid = 0 } = child;
  return {
    url: field("server"),
    tls: {
      ca: pem("certificate-authority"),
      cert: pem("client-certificate"),
      key: pem("client-key"),
    },
    processes: new Map(
      [pid, ...childrenOf(pid)].map((one) => [componentOf(one) ?? `process ${one}`, one]),
    ),
    stop: async () => {
      const exited = once(child, "exit");
      child.kill("SIGTERM");
      await exited;
    },
  };
}

/**
 * @param {{ binary: string, etcd: string, flags?: readonly string[] }} programs
 * @param {string} folder
 * @returns {Promise<Target & { stores: readonly string[] }>} `stores`: the client URLs of etcd
 */
export async function startKubeApiServer({ binary, etcd, flags = [] }, folder) {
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
    await server.start({ binary, endpoints: store.endpoints, flags });
  } catch (error) {
    await stop();
    throw error;
  }
  const processes = new Map([["kube-apiserver", server.pid]]);
  for (const [at, { child }] of store.members.entries())
    processes.set(`etcd-${at + 1}`, child?.pid ?? 0);
  const { url, options: tls, headers } = server;
  return { url, tls, headers, processes, stores: store.endpoints, stop };
}
