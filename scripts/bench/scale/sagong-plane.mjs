// @ts-check
/** The control plane of `sagong start`, without nodes. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { writeKubeconfig } from "@sagong/client/pki";
import { loadKubeconfig } from "@sagong/client/rest";
import { childrenOf, componentOf } from "../../verify/soak/measure.mjs";

const READY = "The cluster is ready";
/** The largest quota that etcd recommends. The history of 150,000 new pods exceeds the default. */
const QUOTA_BYTES = 8 * 1024 ** 3;
const STORE_PORTS = [2379, 2479, 2579];
const PORTS = { "controller-manager": 10_257, scheduler: 10_259 };

/**
 * @param {{ program: string, node: string, portOffset: number }} options
 * @param {string} folder
 * @returns {Promise<import("./measured-cluster.mjs").Plane>}
 */
export async function startSagongPlane({ program, node, portOffset }, folder) {
  const flags = [`--data-dir=${folder}/data`, `--port-offset=${portOffset}`, "--nodes=0"];
  const child = spawn(node, [program, "start", "--network=host", ...flags], {
    stdio: ["ignore", "pipe", "inherit"],
    env: { ...process.env, ETCD_QUOTA_BACKEND_BYTES: String(QUOTA_BYTES) },
  });
  const exited = once(child, "exit");
  let said = "";
  for await (const chunk of child.stdout.iterator({ destroyOnReturn: false })) {
    said += String(chunk);
    if (said.includes(READY)) break;
  }
  child.stdout.resume();
  if (!said.includes(READY)) throw new Error(`sagong start did not become ready:\n${said}`);
  const { pid: own = 0 } = child;
  return {
    kubeconfig: `${folder}/data/kubeconfig`,
    nodesKubeconfig: writeNodesKubeconfig(folder),
    stores: STORE_PORTS.map((port) => `http://127.0.0.1:${port + portOffset}`),
    components: Object.entries(PORTS).map(([name, port]) => ({
      name,
      url: `https://127.0.0.1:${port + portOffset}`,
    })),
    processes: () =>
      [own, ...childrenOf(own)].flatMap((pid) => {
        const name = componentOf(pid);
        return name === undefined ? [] : [{ pid, name }];
      }),
    countLostLeases: () => countLostLeases(folder),
    stop: async () => {
      child.kill("SIGTERM");
      await exited;
    },
  };
}

/** The nodes use the object service, like those of `sagong start`. @param {string} folder */
function writeNodesKubeconfig(folder) {
  const admin = loadKubeconfig({ path: `${folder}/data/kubeconfig` });
  const { objectServer = "" } = loadKubeconfig({ path: `${folder}/data/pki/scheduler.kubeconfig` });
  const { server, caData: ca = "", certData: cert = "", keyData: key = "" } = admin;
  const path = `${folder}/nodes.kubeconfig`;
  writeKubeconfig(path, { server, objectServer, ca, user: "nodes", pair: { cert, key } });
  return path;
}

/**
 * A leader that has lost its lease reads all objects again, and does no work meanwhile.
 * @param {string} folder
 */
async function countLostLeases(folder) {
  let lost = 0;
  for (const name of Object.keys(PORTS)) {
    const log = await readFile(`${folder}/data/log/${name}.log`, "utf8");
    lost += [...log.matchAll(/became leader/g)].length - 1;
  }
  return lost;
}
