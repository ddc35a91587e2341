// @ts-check
/** Starts Sagong or the original control plane, each with three nodes. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { LOCAL_PROVISIONER } from "@sagong/api/types";
import { startOriginalCluster } from "../../../test/support/original-cluster.ts";
import { freePorts, supervisedSpawnOptions } from "../../bench/shared/clusters.mjs";
import { root } from "../../lib/prepare.mjs";
import { NODE_NAMES } from "./generate-changes.mjs";

/**
 * @typedef {object} ControlPlane
 * @property {string} kubeconfig
 * @property {() => Promise<void>} stop
 * @property {(namespace: string) => Promise<string>} [addUser] Resolves with the user's kubeconfig.
 */

const START_LIMIT_MS = 180_000;
const POLL_MS = 100;
const STORAGE_CLASS = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: {
    name: "local",
    annotations: { "storageclass.kubernetes.io/is-default-class": "true" },
  },
  provisioner: LOCAL_PROVISIONER,
  volumeBindingMode: "WaitForFirstConsumer",
};

/** @param {string} folder @param {readonly string[]} flags of `sagong start` @returns {Promise<ControlPlane>} */
export async function startSagong(folder, flags) {
  const log = join(folder, "log");
  const output = openSync(log, "a");
  const words = [
    "start",
    `--data-dir=${join(folder, "data")}`,
    "--members=1",
    `--nodes=${NODE_NAMES.length}`,
    "--container-runtime=process",
    "--network=host",
    ...flags,
  ];
  const program = `${root}packages/cli/bin/sagong.mjs`;
  const child = spawn(process.execPath, [program, ...words], supervisedSpawnOptions(output));
  closeSync(output);
  const stop = async () => void (child.kill("SIGTERM") && (await once(child, "exit")));
  const endMs = performance.now() + START_LIMIT_MS;
  while (!readFileSync(log, "utf8").includes("KUBECONFIG")) {
    if (child.exitCode !== null || performance.now() > endMs) {
      await stop();
      throw new Error(`The cluster did not start:\n${readFileSync(log, "utf8")}`);
    }
    await sleep(POLL_MS);
  }
  return { kubeconfig: join(folder, "data", "kubeconfig"), stop };
}

/** The addresses 10.244.0.0/16 must be local. @param {number} index @returns {Promise<ControlPlane>} */
export async function startOriginal(index) {
  const cluster = await startOriginalCluster({
    nodes: NODE_NAMES.length,
    nodeFlags: (name) => [
      "--container-runtime=process",
      "--address=10.244.255.1",
      `--pod-cidr=10.244.${index * NODE_NAMES.length + NODE_NAMES.indexOf(name)}.0/24`,
    ],
    managerFlags: ["--horizontal-pod-autoscaler-sync-period=1s", "--pvclaimbinder-sync-period=2s"],
  });
  const [http, https] = await freePorts(2);
  const flags = ["--listen=10.244.255.1", `--http-port=${http}`, `--https-port=${https}`];
  cluster.startComponent("ingress", ["ingress", `--kubeconfig=${cluster.kubeconfig}`, ...flags]);
  await cluster.client.apply([STORAGE_CLASS]);
  return cluster;
}
