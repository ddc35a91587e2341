// @ts-check
/**
 * Starts a cluster for conformance tests. It has two nodes that run real containers, and its own
 * network and mounts. The cluster and its tests have no connection to the outside.
 */
import { fileURLToPath } from "node:url";
import { LocalCluster } from "../../../test/dist/support/local-cluster.js";
import { Machine } from "../../../test/dist/support/machines.js";
import { startRegistry } from "./registry.mjs";

const SAGONG = fileURLToPath(new URL("../../../packages/cli/bin/sagong.mjs", import.meta.url));
const ADDRESS = "10.10.0.1";
const OPTIONS = ["--members=1", "--nodes=2", "--network=pods", "--container-runtime=oci"];

/**
 * @typedef {object} ConformanceCluster
 * @property {string} kubeconfig
 * @property {readonly string[]} prefix command prefix to run a program in the cluster's network
 * @property {() => Promise<void>} stop
 */

/**
 * @param {string} images folder with the images of the nodes
 * @param {readonly string[]} registryImages names of images that a registry in the cluster has too
 * @returns {Promise<ConformanceCluster>}
 */
export async function startCluster(images, registryImages) {
  const machine = await Machine.open("conformance");
  const [prefix = "", ...words] = machine.prefix;
  /** @type {readonly [string, ...string[]]} */
  const sagong = [prefix, ...words, process.execPath, SAGONG];
  const cluster = new LocalCluster(0, [...OPTIONS, `--advertise-address=${ADDRESS}`], {
    command: sagong,
    cwd: process.cwd(),
    env: {},
    isGroup: false,
  });
  let stopRegistry = async () => {};
  const stop = async () => {
    await cluster.stop();
    await stopRegistry();
    await machine.close();
  };
  try {
    await machine.runOrThrow("ip link add eth0 type bridge && ip link set eth0 up");
    await machine.runOrThrow(
      `ip address add ${ADDRESS}/24 dev eth0 && ip route add default dev eth0`,
    );
    await machine.runOrThrow("mount -t tmpfs tmpfs /var/lib && mkdir -p /var/lib/sagong/images");
    await machine.runOrThrow(`mount --bind '${images}' /var/lib/sagong/images`);
    stopRegistry = await startRegistry(sagong, registryImages);
    await cluster.start();
  } catch (error) {
    await stop();
    throw error;
  }
  return { kubeconfig: cluster.kubeconfig, prefix: machine.prefix, stop };
}
