// @ts-check
/**
 * The original control plane: three members of etcd, kube-apiserver, kube-controller-manager and
 * kube-scheduler. Identities and leader election are those of kubeadm. The limits are lifted.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { ifFound, LEASES, SERVICE_ACCOUNTS } from "@sagong/api";
import { realClock } from "@sagong/base/real";
import { connectWithKubeconfig } from "@sagong/client";
import { openPki, writeKubeconfig } from "@sagong/client/pki";
import { startKubeApiServer } from "../api/start-targets.mjs";
import { freePorts } from "../shared/clusters.mjs";

const START_LIMIT_MS = 300_000;
const POLL_MS = 200;
const API_SERVER_FLAGS = [
  "--enable-priority-and-fairness=false",
  "--max-requests-inflight=0",
  "--max-mutating-requests-inflight=0",
];
const COMPONENT_FLAGS = [
  "--kube-api-qps=100000",
  "--kube-api-burst=100000",
  // A component that loses its lease exits. These two flags do not change how often it renews.
  "--leader-elect-lease-duration=120s",
  "--leader-elect-renew-deadline=100s",
  "--bind-address=127.0.0.1",
  "--authorization-always-allow-paths=/metrics",
];
/** Each of these has five workers by default. 50 is the maximum for endpoint slices. */
const WORKER_FLAGS = ["deployment", "replicaset", "endpoint", "service-endpoint"].map(
  (loop) => `--concurrent-${loop}-syncs=50`,
);

/**
 * @param {{ programs: string, etcd: string }} options `programs`: the folder of Kubernetes' programs
 * @param {string} folder
 * @returns {Promise<import("./measured-cluster.mjs").Plane>}
 */
export async function startOriginalPlane({ programs, etcd }, folder) {
  const pki = await openPki(`${folder}/pki`, { clock: realClock() });
  const flags = [
    `--client-ca-file=${folder}/pki/ca.crt`,
    `--tls-cert-file=${folder}/pki/apiserver.crt`,
    `--tls-private-key-file=${folder}/pki/apiserver.key`,
    ...API_SERVER_FLAGS,
  ];
  const api = await startKubeApiServer(
    { binary: `${programs}/kube-apiserver`, etcd, flags },
    folder,
  );
  const addIdentity = async (/** @type {string} */ user, organization = "") => {
    const pair = await pki.clientCertificate(user, { commonName: user, organization });
    writeKubeconfig(`${folder}/${user}.kubeconfig`, { server: api.url, ca: pki.ca, user, pair });
    return `${folder}/${user}.kubeconfig`;
  };
  /** @type {Awaited<ReturnType<typeof startComponent>>[]} */
  const components = [];
  const stop = async () => {
    await Promise.all(components.map((component) => component.stop()));
    await api.stop();
  };
  try {
    for (const [name, own] of Object.entries(flagsByComponent(folder))) {
      const kubeconfig = await addIdentity(`system:kube-${name}`);
      const words = [`--kubeconfig=${kubeconfig}`, ...COMPONENT_FLAGS, ...own];
      components.push(await startComponent(name, words, { programs, folder }));
    }
    const kubeconfig = await addIdentity("kubernetes-admin", "system:masters");
    await waitForComponents(kubeconfig, components);
    const servers = [...api.processes].map(([name, pid]) => ({ name, pid }));
    return {
      kubeconfig,
      nodesKubeconfig: kubeconfig,
      stores: api.stores,
      components,
      processes: () => [...servers, ...components.map((one) => one.process())],
      countLostLeases: async () => 0, // `process()` throws for a component that has lost its lease.
      stop,
    };
  } catch (error) {
    await stop();
    throw error;
  }
}

/** @param {string} folder */
function flagsByComponent(folder) {
  return {
    "controller-manager": [
      "--use-service-account-credentials",
      `--root-ca-file=${folder}/pki/ca.crt`,
      `--service-account-private-key-file=${folder}/kube-apiserver/key.pem`,
      `--flex-volume-plugin-dir=${folder}/plugins`,
      ...WORKER_FLAGS,
    ],
    scheduler: [],
  };
}

/**
 * @param {string} name
 * @param {readonly string[]} words
 * @param {{ programs: string, folder: string }} places
 */
async function startComponent(name, words, { programs, folder }) {
  const [port] = await freePorts(1);
  const log = openSync(`${folder}/${name}.log`, "a");
  const child = spawn(`${programs}/kube-${name}`, [...words, `--secure-port=${port}`], {
    stdio: ["ignore", log, log],
  });
  closeSync(log);
  await once(child, "spawn");
  const exited = once(child, "exit");
  return {
    name,
    url: `https://127.0.0.1:${port}`,
    /** Throws with the end of the log if the component has exited. */
    process: () => {
      if (child.exitCode === null && child.signalCode === null)
        return { name: `kube-${name}`, pid: child.pid ?? 0 };
      const said = readFileSync(`${folder}/${name}.log`, "utf8").slice(-2_000);
      throw new Error(`kube-${name} has exited:\n${said}`);
    },
    stop: async () => {
      child.kill("SIGKILL");
      await exited;
    },
  };
}

/**
 * Resolves when the scheduler leads, and the controllers have created the first service account.
 * @param {string} kubeconfig
 * @param {readonly { process: () => unknown }[]} components
 */
async function waitForComponents(kubeconfig, components) {
  const { client } = connectWithKubeconfig(kubeconfig, { clock: realClock() });
  const end = performance.now() + START_LIMIT_MS;
  const isWorking = async () =>
    (await ifFound(client.get(SERVICE_ACCOUNTS, { namespace: "default", name: "default" }))) &&
    (await ifFound(client.get(LEASES, { namespace: "kube-system", name: "kube-scheduler" })));
  try {
    while (!(await isWorking())) {
      for (const component of components) component.process();
      if (performance.now() > end)
        throw new Error(`the original's components do not work after ${START_LIMIT_MS} ms`);
      await sleep(POLL_MS);
    }
  } finally {
    await client.close();
  }
}
