// @ts-check
/**
 * Starts a cluster for Kubernetes' tests. Two machines run real containers, and the tests run on
 * the router between them. None of the three has a connection to the outside.
 */
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Machine } from "../../../test/support/machines.ts";
import { retryUntil } from "../../../test/support/until.ts";
import { SAGONG, startNodeMachine, WITHOUT_APPS } from "./node-machine.mjs";
import { startRegistry } from "./registry.mjs";

const FIRST = { name: "node-1", address: "10.10.0.1" };
const SECOND = { name: "node-2", address: "10.10.0.2" };
const ROUTER_ADDRESS = "10.10.0.254";
const DATA = "/var/lib/sagong/data";
const START_MS = 300_000;
const NODE_FLAGS = ["--container-runtime=oci", `--data-dir=${DATA}`];
/** The suite runs on the router, and calls the nodes' ports. A node of `sagong start` has no WireGuard. */
const JOIN_FLAGS = [`--firewall-allow=${ROUTER_ADDRESS}`, "--no-encrypt"];
const START_FLAGS = ["--members=1", "--network=pods", `--advertise-address=${FIRST.address}`];

/**
 * @typedef {object} ConformanceCluster
 * @property {string} kubeconfig
 * @property {readonly string[]} prefix command prefix to run a program in the cluster's network
 * @property {() => Promise<void>} stop
 */

/**
 * @typedef {object} ClusterSettings
 * @property {string} images folder with the images of the nodes
 * @property {readonly string[]} registryImages images that a registry on each node has too
 * @property {string} folder folder for the nodes' logs
 * @property {string} kubectl
 * @property {boolean} hasApps false: the nodes run without the add-ons
 */

/** @param {ClusterSettings} settings @returns {Promise<ConformanceCluster>} */
export async function startCluster({ images, registryImages, folder, kubectl, hasApps }) {
  const sagong = hasApps ? SAGONG : WITHOUT_APPS;
  const site = mkdtempSync(`${tmpdir()}/sagong-conformance-`);
  const kubeconfig = join(site, "kubeconfig");
  const router = await Machine.open("router");
  /** @type {import("./node-machine.mjs").NodeMachine[]} */
  const nodes = [];
  const stop = async () => {
    for (const node of nodes) await node.stop();
    await router.close();
    const logs = `${nodes[0]?.disk}${DATA}/log`;
    if (existsSync(logs)) cpSync(logs, join(folder, "control-plane"), { recursive: true });
    rmSync(site, { recursive: true, force: true });
  };
  /** @param {typeof FIRST} node @param {readonly string[]} words */
  const startNode = async (node, words) => {
    const log = join(folder, `${node.name}.log`);
    const settings = { ...node, router, routerAddress: ROUTER_ADDRESS, site, images, log, sagong };
    const started = await startNodeMachine(settings, [...words, ...NODE_FLAGS]);
    nodes.push(started);
    await retryUntil(`${node.name} is ready; see ${log}`, START_MS, async () => {
      copyKubeconfig(nodes[0] ?? started, kubeconfig);
      await router.runOrThrow(
        `'${kubectl}' --kubeconfig=${kubeconfig} wait --for=condition=Ready node/${node.name}`,
      );
    });
    const registryLog = join(folder, `${node.name}-registry.log`);
    await startRegistry([...started.machine.prefix, ...SAGONG], registryImages, registryLog);
    return started.machine;
  };
  try {
    await router.runOrThrow(
      `ip link add br0 type bridge && ip link set br0 up && ip address add ${ROUTER_ADDRESS}/24 dev br0`,
    );
    const first = await startNode(FIRST, ["start", ...START_FLAGS]);
    const line = await first.runOrThrow(
      `KUBECONFIG=${DATA}/kubeconfig '${SAGONG.join("' '")}' token create --print-join-command`,
    );
    await startNode(SECOND, [...line.slice(line.indexOf("join ")).split(" "), ...JOIN_FLAGS]);
  } catch (error) {
    await stop();
    throw error;
  }
  return { kubeconfig, prefix: router.prefix, stop };
}

/**
 * Copies the administrator's kubeconfig, with the address at which other machines reach the node.
 * @param {import("./node-machine.mjs").NodeMachine} node @param {string} target
 */
function copyKubeconfig({ disk }, target) {
  const text = readFileSync(`${disk}${DATA}/kubeconfig`, "utf8");
  writeFileSync(target, text.replace("//127.0.0.1:", `//${FIRST.address}:`), { mode: 0o600 });
}
