// @ts-check
/** The faults of the soak. Each resolves when its cause is gone. */
import { setTimeout as delay } from "node:timers/promises";
import { randomBelow, seededRandom } from "@sagong/base";
import { addressOf, CONTROL_PLANE, DATA, waitUntil } from "./cluster.mjs";
import { signalComponent } from "./machine-usage.mjs";

/** Longer than an election. */
const FREEZE_MS = 15_000;
/** Long enough for the node to count as lost. */
const PARTITION_MS = 60_000;
const STORE_PKI = `${DATA}/pki/etcd`;
const STORE_ACCESS = `--cacert=${STORE_PKI}/ca.crt --cert=${STORE_PKI}/admin.crt --key=${STORE_PKI}/admin.key`;

/** @type {Readonly<Record<string, (cluster: import("./cluster.mjs").Cluster, name: string) => Promise<unknown>>>} */
const FAULTS = {
  "kill the store's leader": async (cluster, name) => {
    const members = (await cluster.sagong("kv member list")).split("\n");
    const id = members.map((line) => line.split(", ")).find((row) => row[2] === name)?.[0];
    const endpoints = CONTROL_PLANE.map((one) => `https://${addressOf(one)}:2379`).join(",");
    await waitUntil(`${name} leads`, () =>
      cluster.sagong(`kv move-leader ${id} --endpoints=${endpoints} ${STORE_ACCESS}`),
    );
    await signalComponent(cluster, name, "store");
  },
  "kill the API server": (cluster, name) => signalComponent(cluster, name, "apiserver"),
  "kill node agent and proxy": (cluster, name) => signalComponent(cluster, name, "node"),
  "kill DNS and ingress": (cluster, name) => signalComponent(cluster, name, "dns"),
  "freeze the store": async (cluster, name) => {
    await signalComponent(cluster, name, "store", "STOP");
    await delay(FREEZE_MS);
    await signalComponent(cluster, name, "store", "CONT");
  },
  partition: async ({ router }, name) => {
    await router.runOrThrow(`ip link set to-${name} nomaster`);
    await delay(PARTITION_MS);
    await router.runOrThrow(`ip link set to-${name} master br0`);
  },
  "crash the machine": async (cluster, name) => {
    await cluster.crash(name);
    await cluster.boot(name);
  },
};

/**
 * Yields all faults in a random order, again and again. They spare machine a, which leads the
 * controllers. Its processes live through the whole run, so that no restart hides a leak.
 * @param {number} seed
 */
export function* chooseFaults(seed) {
  const random = seededRandom(seed);
  for (;;) {
    const left = Object.entries(FAULTS);
    while (left.length > 0) {
      for (const [fault, inject] of left.splice(randomBelow(random, left.length), 1))
        yield { fault, inject, machine: randomBelow(random, 2) === 0 ? "b" : "c" };
    }
  }
}
