// @ts-check
/**
 * Clients on one machine of a control plane, which write and send requests until their standard
 * input ends. Then they print what each has seen as JSON, by the client's name:
 *
 * - `objects` creates config maps, with our client library;
 * - `kubectl` does so with a new process each time;
 * - `store` writes keys with the protocol of etcd, and has the addresses of all members;
 * - `service` sends requests to a service, each on a new connection;
 * - `ingress` does so at the published address of the ingress.
 *
 * A client writes a value once more if a connection ended without an answer, as controllers do.
 */
import { execFile } from "node:child_process";
import { get } from "node:http";
import { setTimeout as delay } from "node:timers/promises";
import { promisify } from "node:util";
import { connectCluster, connectStore } from "@sagong/orchestrator/client";

/**
 * @typedef {object} ClientResults
 * @property {number} done requests with a good answer
 * @property {readonly string[]} failures
 * @property {number} repeated requests that were sent twice
 * @property {number} longestGapMs longest time without a good answer
 */

/** Pauses between requests, so that the control plane gets enough CPU time. */
const PAUSE_MS = { objects: 100, kubectl: 1_000, store: 25, service: 50, ingress: 50 };
const REQUEST_MS = 5_000;
/** Errors of a connection that ended without an answer. */
const CUT = /socket hang up|ECONNRESET|EOF|connection reset/;

/**
 * @type {{ name: string, kubeconfig: string, kubectl: string, endpoints: string[], pki: string,
 *   service: string, ingress: string }} `name` begins the names of all values
 */
const {
  name: own,
  kubeconfig,
  kubectl,
  endpoints,
  pki,
  service,
  ingress,
} = JSON.parse(process.argv[2] ?? "");
const cluster = connectCluster({ kubeconfig });
const tls = { ca: `${pki}/ca.crt`, cert: `${pki}/admin.crt`, key: `${pki}/admin.key` };
const store = connectStore({ endpoints, tls });

let isStopped = false;
process.stdin.resume().on("end", () => (isStopped = true));

const [objects, kubectlSeen, keys, requests, forwarded] = await Promise.all([
  repeat("objects", (name) => cluster.configMaps.create({ metadata: { name } })),
  repeat("kubectl", (name) =>
    promisify(execFile)(kubectl, [`--kubeconfig=${kubeconfig}`, "create", "configmap", name]),
  ),
  repeat("store", (name) => store.put(`clients/${name}`, name)),
  repeat("service", () => sendRequest(service)),
  repeat("ingress", () => sendRequest(ingress)),
]);
const maps = new Set((await cluster.configMaps.list()).map(({ metadata }) => metadata.name));
const found = new Set(await store.keys({ prefix: "clients/" }));
const lost = [
  ...[...objects.names, ...kubectlSeen.names].filter((name) => !maps.has(name)),
  ...keys.names.filter((name) => !found.has(`clients/${name}`)),
];
await Promise.all([cluster.close(), store.close()]);
const seen = { objects, kubectl: kubectlSeen, store: keys, service: requests, ingress: forwarded };
console.log(JSON.stringify({ lost, seen }, (key, value) => (key === "names" ? undefined : value)));

/**
 * @param {keyof typeof PAUSE_MS} client @param {(name: string) => Promise<unknown>} send
 * @returns {Promise<ClientResults & { readonly names: readonly string[] }>}
 */
async function repeat(client, send) {
  /** @type {string[]} */
  const names = [];
  /** @type {string[]} */
  const failures = [];
  let [repeated, longestGapMs, sinceMs] = [0, 0, performance.now()];
  for (let i = 0; !isStopped; i++) {
    const name = `${own}-${client}-${i}`;
    try {
      await send(name).catch(async (/** @type {unknown} */ error) => {
        if (!CUT.test(String(error))) throw error;
        repeated++;
        await send(name).catch((/** @type {unknown} */ second) => {
          if (!String(second).includes("already exists")) throw second;
        });
      });
      names.push(name);
      const nowMs = performance.now();
      longestGapMs = Math.max(longestGapMs, Math.round(nowMs - sinceMs));
      sinceMs = nowMs;
    } catch (error) {
      failures.push(`${new Date().toISOString()} ${name}: ${String(error)}`);
    }
    await delay(PAUSE_MS[client]);
  }
  return { done: names.length, names, failures, repeated, longestGapMs };
}

/** @param {string} url @returns {Promise<void>} */
function sendRequest(url) {
  return new Promise((resolve, reject) => {
    const request = get(url, { agent: false, timeout: REQUEST_MS }, (response) => {
      response.resume().once("end", () => {
        if (response.statusCode === 200) resolve();
        else reject(new Error(`status ${response.statusCode}`));
      });
    });
    request.on("timeout", () => request.destroy(new Error("no answer in time")));
    request.on("error", reject);
  });
}
