// @ts-check
/**
 * The measurements of `bench pods`. This program runs beside its containerd in the same namespaces,
 * where every process belongs to the measurement.
 */
import { execFile } from "node:child_process";
import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { buildImage, ImageStore, pushImage, startRegistry } from "@sagong/node/images";

const RUNTIMES = "../../../packages/node/dist/agent/runtime";
const { openProcessRuntime } = await import(`${RUNTIMES}/process/process-runtime.js`);
const { openOciRuntime } = await import(`${RUNTIMES}/oci/oci-runtime.js`);
const { openCriRuntime } = await import(`${RUNTIMES}/cri/cri-runtime.js`);
const { LoopbackNetwork } = await import(`${RUNTIMES}/network/loopback-network.js`);
const { buildTestImage, TEST_IMAGE } = await import(`${RUNTIMES}/cri/testing/test-images.js`);

/**
 * @typedef {object} PodResults results by name of the runtime
 * @property {Record<string, number[]>} single milliseconds
 * @property {Record<string, number[]>} many
 * @property {Record<string, number>} memory bytes
 * @property {Record<string, number>} pull bytes of compressed layers per second, until a container
 * can start
 *
 * @typedef {object} Contender
 * @property {string} name
 * @property {(id: string) => Promise<void>} start resolves when the container runs
 * @property {(id: string) => Promise<void>} remove
 * @property {import("../../../packages/node/dist/agent/runtime/runtime.js").ContainerRuntime | undefined} runtime
 */

const [, , endpoint = "", folder = "", only = "", rounds = "", atOnce = ""] = process.argv;
const MEMORY_PODS = 10;
const PULLS = 3;
const run = promisify(execFile);
const clock = realClock();
const around = { clock, random: seededRandom(1), logger: silentLogger };
const imageDir = join(folder, "images");
const store = await ImageStore.open(imageDir, clock);
await buildTestImage(store, join(folder, "root"));

const network = new LoopbackNetwork("127.64.0.0/16");
const contenders = [
  createContender(
    "process",
    await openProcessRuntime(
      { rootDir: join(folder, "process"), podNetwork: network, podCidr: "127.64.0.0/16" },
      around,
    ),
  ),
  createContender(
    "oci",
    await openOciRuntime({ rootDir: join(folder, "oci"), imageDir, network }, around),
  ),
  createContender(
    "cri (containerd)",
    await openCriRuntime({ rootDir: join(folder, "cri"), endpoint }, around),
  ),
  createCtrContender(),
];

/** @type {PodResults} */
const results = { single: {}, many: {}, memory: {}, pull: {} };
if (only.includes("single")) await measureSinglePods();
if (only.includes("many")) await measureManyPods();
if (only.includes("memory")) await measureMemory();
if (only.includes("pull")) await pull();
writeFileSync(join(folder, "results.json"), JSON.stringify(results));
for (const { runtime } of contenders) await runtime?.close();
process.exit(0);

/** Measures the runtimes in alternation, so that other work on the machine affects all of them. */
async function measureSinglePods() {
  for (let round = -1; round < Number(rounds); round++) {
    for (const { name, start, remove } of contenders) {
      const id = `single-${round + 1}`;
      const took = await measureTime(() => start(id));
      if (round >= 0) (results.single[name] ??= []).push(took); // Warm-up rounds fill caches.
      await remove(id);
    }
  }
}

async function measureManyPods() {
  const ids = Array.from({ length: Number(atOnce) }, (_none, index) => `many-${index}`);
  for (const { name, start, remove } of contenders) {
    results.many[name] = await Promise.all(ids.map((id) => measureTime(() => start(id))));
    await Promise.all(ids.map(remove));
  }
}

async function measureMemory() {
  const ids = Array.from({ length: MEMORY_PODS }, (_none, index) => `memory-${index}`);
  for (const { name, start, remove } of contenders) {
    const before = totalResidentMemory();
    for (const id of ids) await start(id);
    results.memory[name] = (totalResidentMemory() - before) / ids.length;
    await Promise.all(ids.map(remove));
  }
}

/**
 * Pulls an image from a Sagong registry with each runtime that unpacks images. The image contains
 * one large program from this machine.
 */
async function pull() {
  const root = join(folder, "large");
  mkdirSync(root);
  copyFileSync(process.execPath, join(root, "node"));
  const registry = await startRegistry(
    { dir: join(folder, "registry"), host: "127.0.0.1", port: 0 },
    around,
  );
  const name = `127.0.0.1:${registry.port}/large:1`;
  const source = await ImageStore.open(join(folder, "source"), clock);
  const image = await buildImage(source, name, { folder: root, config: {} });
  const signal = new AbortController().signal;
  await pushImage(source, image, { ...around, signal, onRetry: () => {}, onBlob: () => {} });
  const { layers } = JSON.parse((await source.blobs.read(image.target.digest)).toString());
  const bytes = layers.reduce(
    (/** @type {number} */ sum, /** @type {{ size: number }} */ one) => sum + one.size,
    0,
  );
  for (const { name: runtimeName, runtime } of contenders) {
    if (!runtime?.images) continue;
    const { images } = runtime;
    let best = 0;
    for (let round = 0; round < PULLS; round++) {
      const uid = `pull-${round}`;
      const sandboxId = await runtime.runPodSandbox(podOf(runtimeName, uid));
      let id = "";
      // Some runtimes unpack an image when it is first used.
      const took = await measureTime(async () => {
        const { image } = await images.pullImage(name, { credentials: [] });
        id = image.id;
        await runtime.createContainer(sandboxId, containerOf(name, id));
      });
      best = Math.max(best, bytes / (took / 1000));
      await runtime.removePodSandbox(sandboxId);
      await images.removeImage(id);
    }
    results.pull[runtimeName] = best;
  }
  await registry.close();
}

/** @param {() => Promise<unknown>} work */
async function measureTime(work) {
  const startMs = performance.now();
  await work();
  return performance.now() - startMs;
}

/**
 * @param {string} name
 * @param {import("../../../packages/node/dist/agent/runtime/runtime.js").ContainerRuntime} runtime
 * @returns {Contender}
 */
function createContender(name, runtime) {
  return {
    name,
    runtime,
    start: async (uid) => {
      const image = await runtime.images?.imageStatus(TEST_IMAGE);
      const sandboxId = await runtime.runPodSandbox(podOf(name, uid));
      const config = containerOf(TEST_IMAGE, image?.id);
      await runtime.startContainer(await runtime.createContainer(sandboxId, config));
    },
    remove: async (uid) => {
      const pod = (await runtime.listPodSandboxes()).find(({ config }) => config.uid === uid);
      if (pod) await runtime.removePodSandbox(pod.id);
    },
  };
}

/** @param {string} name @param {string} uid */
function podOf(name, uid) {
  const logDirectory = join(folder, "logs", name, uid);
  return { namespace: "bench", name: uid, uid, logDirectory, hostNetwork: true };
}

/** @param {string} image @param {string | undefined} imageId */
function containerOf(image, imageId) {
  return {
    name: "main",
    attempt: 0,
    image,
    imageId,
    command: ["sleep", "1000"],
    args: [],
    workingDir: undefined,
    env: [{ name: "PATH", value: "/bin:/usr/bin" }],
    mounts: [],
    user: undefined,
    logPath: "main/0.log",
    annotations: {},
  };
}

/** containerd without Kubernetes: one container without a pod. @returns {Contender} */
function createCtrContender() {
  const words = ["--address", endpoint.replace("unix://", ""), "--namespace", "k8s.io"];
  return {
    name: "ctr run (containerd)",
    runtime: undefined,
    start: async (id) => {
      await run("ctr", [
        ...words,
        "run",
        "--detach",
        "--net-host",
        TEST_IMAGE,
        id,
        "sleep",
        "1000",
      ]);
    },
    remove: async (id) => {
      await run("ctr", [...words, "task", "rm", "--force", id]);
      await run("ctr", [...words, "container", "rm", id]);
    },
  };
}

/**
 * Memory of all processes except this one. Shared memory is divided between the processes that use
 * it.
 */
function totalResidentMemory() {
  let bytes = 0;
  for (const pid of readdirSync("/proc")) {
    if (!/^\d+$/.test(pid) || Number(pid) === process.pid) continue;
    try {
      const [, kilobytes = "0"] =
        /^Pss:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/smaps_rollup`, "utf8")) ?? [];
      bytes += Number(kilobytes) * 1024;
    } catch {
      // The process has ended.
    }
  }
  return bytes;
}
