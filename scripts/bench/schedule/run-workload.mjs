// @ts-check
/**
 * Runs one workload on its own cluster. As in kube-scheduler's own benchmark, the scheduler first
 * places pods that are not counted. Some of them are like the measured pods. The measured pods are
 * created afterwards.
 */
import { fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { root } from "../../lib/prepare.mjs";
import { ApiClient } from "../api/api-client.mjs";
import { BenchmarkServer, objectCacheNodeFlags } from "../api/api-server.mjs";
import { cpuMicros, residentBytes } from "../shared/clusters.mjs";
import { cloneStoredObject, numberedName, readStoredValue } from "./many-objects.mjs";

/** @typedef {import("./workloads.mjs").Workload} Workload */
/** @typedef {import("./scheduler-process.mjs").Report} Report */

/** @typedef {{ scheduler: number, api: number, store: number }} Cpu */

/**
 * @typedef {object} Outcome
 * @property {number} bound
 * @property {number} perSecond
 * @property {{ perSecond: number, micros: Cpu } | undefined} later figures of the second half, when
 * V8 has compiled most of the code; undefined if the run ended before the first poll
 * @property {number} decisionP99Ms
 * @property {Cpu} micros CPU time of each component per pod
 * @property {{ scheduler: number, api: number, store: number }} bytes resident memory; for the
 * store, of all members
 * @property {{ writes: number, batches: number }} stored writes per pod, and raft log entries per
 * pod
 */

/**
 * Creates measured pods with the given numbers.
 * @typedef {(from: number, to: number) => Promise<void>} Make
 */

const PROGRAM = fileURLToPath(new URL("scheduler-process.mjs", import.meta.url));
/** Short polling interval, used until the first binding. CPU time is measured from that binding. */
const POLL_FIRST_MS = 50;
const POLL_MS = 500;
/**
 * Timeout without any binding. It is long, because with preemption the scheduler makes room for all
 * pods before the first pod gets a node.
 */
const PATIENCE_MS = 120_000;
const NAMESPACE = "/api/v1/namespaces/default";

/**
 * @param {Workload} workload
 * @param {{ folder: string, profile: string | undefined, checkout: string | undefined }} options
 * @returns {Promise<Outcome>}
 */
export async function runWorkload(workload, { folder, profile, checkout = root }) {
  const server = await BenchmarkServer.start({ folder, profile, checkout });
  try {
    const make = await seedCluster(server, workload);
    return await schedule(server, { ...workload, make }, { profile, checkout });
  } finally {
    await server.stop();
  }
}

/**
 * Creates the nodes and the pods that are placed first, and prepares the measured pods.
 * @param {BenchmarkServer} server
 * @param {Workload} workload
 * @returns {Promise<Make>}
 */
async function seedCluster(server, { nodes, zones, placed, pods, placedSpec, spec, labels }) {
  const client = await ApiClient.connect(server, 1);
  const { endpoints } = server.store;
  const post = async (/** @type {string} */ path, /** @type {object} */ object) => {
    await client.send(path, { method: "POST", body: JSON.stringify(object) });
  };
  const read = async (/** @type {string} */ path) => JSON.parse(await client.read(path));
  const podsOf = async (
    /** @type {string} */ kind,
    /** @type {number} */ count,
    /** @type {Workload["spec"]} */ podSpec,
  ) => {
    const name = numberedName(kind, 0);
    const metadata = { name, labels };
    await post(`${NAMESPACE}/pods`, { apiVersion: "v1", kind: "Pod", metadata, spec: podSpec });
    const made = await read(`${NAMESPACE}/pods/${name}`);
    const texts = (/** @type {number} */ i) => [numberedName(kind, i), uid(made.metadata.uid, i)];
    return { key: `/registry/pods/default/${name}`, count, texts };
  };
  try {
    const scheduling = { apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass" };
    const high = { ...scheduling, metadata: { name: "high" }, value: 10 };
    await post("/apis/scheduling.k8s.io/v1/priorityclasses", high);
    await post("/api/v1/nodes", node(numberedName("node", 0)));
    // New nodes have a taint until the node lifecycle controller has seen that they are ready. That
    // controller does not run here, so the taint is removed.
    const untaint = [{ op: "remove", path: "/spec/taints" }];
    await client.send(`/api/v1/nodes/${numberedName("node", 0)}`, {
      method: "PATCH",
      body: JSON.stringify(untaint),
      headers: { "content-type": "application/json-patch+json" },
    });
    const { metadata } = await read(`/api/v1/nodes/${numberedName("node", 0)}`);
    await cloneStoredObject(endpoints, {
      key: `/registry/minions/${numberedName("node", 0)}`,
      count: nodes,
      texts: (i) => [numberedName("node", i), uid(metadata.uid, i), `zone-${i % zones}`],
    });
    await cloneStoredObject(endpoints, await podsOf("old", placed, placedSpec));
    const measured = await podsOf("new", pods, spec);
    const model = await readStoredValue(endpoints, measured.key);
    await client.send(`${NAMESPACE}/pods/${numberedName("new", 0)}`, { method: "DELETE" });
    return (from, to) => cloneStoredObject(endpoints, { ...measured, model, from, count: to });
  } finally {
    client.close();
  }
}

/** @param {string} name */
function node(name) {
  const amounts = { cpu: "4", memory: "32Gi", pods: "110" };
  const labels = { "kubernetes.io/hostname": name, "topology.kubernetes.io/zone": "zone-0" };
  return {
    apiVersion: "v1",
    kind: "Node",
    metadata: { name, labels },
    status: {
      capacity: amounts,
      allocatable: amounts,
      conditions: [{ type: "Ready", status: "True" }],
    },
  };
}

/** Returns another uid of the same length. @param {string} first @param {number} i */
function uid(first, i) {
  return i === 0 ? first : `${first.slice(0, -12)}${i.toString(16).padStart(12, "0")}`;
}

/**
 * @param {BenchmarkServer} server
 * @param {Workload & { make: Make }} workload
 * @param {{ profile: string | undefined, checkout: string }} options
 * @returns {Promise<Outcome>}
 */
async function schedule(server, { placed, warmUp, pods, make }, { profile, checkout }) {
  const execArgv = [
    ...(await objectCacheNodeFlags(checkout)),
    ...(profile ? ["--cpu-prof", `--cpu-prof-dir=${profile}`] : []),
  ];
  const child = fork(PROGRAM, { execArgv });
  const { pid = 0 } = child;
  const cpu = () => ({ ...server.cpuMicros, scheduler: cpuMicros(pid) });
  try {
    child.send({ checkout, endpoint: server.objectUrl, tls: server.tls });
    await once(child, "message");
    /** @returns {Promise<Report>} */
    const report = async (/** @type {"begin" | "end" | "progress"} */ asked = "progress") => {
      child.send(asked);
      const [answer] = await once(child, "message");
      return answer;
    };
    const place = async (/** @type {number} */ count) => {
      while ((await report()).bound < count) {
        await new Promise((resolve) => setTimeout(resolve, POLL_MS));
      }
    };
    await place(placed);
    await make(pods, pods + warmUp);
    await place(placed + warmUp);
    await report("begin");
    const storedBefore = await readWriteCounts(server);
    let before = cpu();
    await make(0, pods);
    /** @type {{ report: Report, cpu: Cpu } | undefined} */
    let half;
    let now = await report();
    let changedMs = performance.now();
    while (now.bound < pods && performance.now() - changedMs < PATIENCE_MS) {
      await new Promise((resolve) =>
        setTimeout(resolve, now.bound === 0 ? POLL_FIRST_MS : POLL_MS),
      );
      const { bound } = now;
      if (now.spanMs === 0) before = cpu(); // No pod was evicted or bound yet.
      now = await report();
      if (now.bound !== bound) changedMs = performance.now();
      if (now.bound >= pods / 2) half ??= { report: now, cpu: cpu() };
    }
    const after = cpu();
    now = await report("end");
    const storedAfter = await readWriteCounts(server);
    const left = now.bound - (half?.report.bound ?? now.bound);
    return {
      bound: now.bound,
      perSecond: now.bound / (now.spanMs / 1_000),
      later:
        half && left > 0
          ? {
              perSecond: left / ((now.atMs - half.report.atMs) / 1_000),
              micros: cpuPerPod(left, half.cpu, after),
            }
          : undefined,
      decisionP99Ms: now.decisionP99Ms,
      micros: cpuPerPod(now.bound, before, after),
      stored: {
        writes: (storedAfter.writes - storedBefore.writes) / now.bound,
        batches: (storedAfter.batches - storedBefore.batches) / now.bound,
      },
      bytes: {
        scheduler: residentBytes(pid),
        api: server.residentBytes,
        store: server.store.residentBytes.reduce((sum, bytes) => sum + bytes, 0),
      },
    };
  } finally {
    const exited = once(child, "exit");
    child.disconnect();
    await exited;
  }
}

/** CPU time per pod. @param {number} pods @param {Cpu} before @param {Cpu} after @returns {Cpu} */
function cpuPerPod(pods, before, after) {
  const costPerPod = (/** @type {keyof Cpu} */ part) => (after[part] - before[part]) / pods;
  return { scheduler: costPerPod("scheduler"), api: costPerPod("api"), store: costPerPod("store") };
}

/** Writes and batches so far, as a member reports them. @param {BenchmarkServer} server */
async function readWriteCounts({ store: { endpoints } }) {
  const text = await (await fetch(`${endpoints[0]}/metrics`)).text();
  const figure = (/** @type {string} */ name) =>
    Number(new RegExp(`^${name} (\\S+)$`, "m").exec(text)?.[1]);
  return {
    writes: figure("etcd_debugging_mvcc_current_revision"),
    batches: figure("etcd_server_proposals_committed_total"),
  };
}
