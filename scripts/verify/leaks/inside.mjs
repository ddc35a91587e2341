// @ts-check
/**
 * The program behind `verify leaks`. It runs on a machine of its own, where every process, mount
 * and control group belongs to the cluster.
 */
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync, readlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { isApiError, PODS, SERVICE_ACCOUNTS } from "@sagong/api";
import { realClock } from "@sagong/base/real";
import { connectWithKubeconfig } from "@sagong/client";
import { ImageStore } from "@sagong/node/images";

const { buildTestImage, TEST_IMAGE } =
  await import("../../../packages/node/dist/agent/runtime/cri/testing/test-images.js");

/** @typedef {Record<string, readonly string[]>} Found names by kind of thing */

const SAGONG = fileURLToPath(new URL("../../../packages/cli/bin/sagong.mjs", import.meta.url));
const IMAGES = "/var/lib/sagong/images";
const ADDRESS = "10.10.0.1";
const LIMIT_MS = 120_000;
/** Time for connections, caches and processes to disappear. */
const SETTLE_MS = 60_000;
const POLL_MS = 50;
/** The time needed to start a pod's sandbox, volumes and containers. */
const BEGINNING_MS = 1_500;
const FOUND_BYTES = 64 * 1024 * 1024;

const [, , folder = "", pods = "", atOnce = "", runtime = "", killEvery = "0"] = process.argv;
const data = join(folder, "data");
const namespace = "default";
const total = Number(pods);
let made = 0;

await buildTestImage(await ImageStore.open(IMAGES, realClock()), join(folder, "root"));
for (const line of [
  "link add eth0 type bridge",
  `address add ${ADDRESS}/24 dev eth0`,
  "link set eth0 up",
  "route add default dev eth0",
]) {
  execFileSync("ip", line.split(" "), { stdio: "inherit" });
}
const cluster = spawn(
  process.execPath,
  [
    SAGONG,
    "start",
    "--members=1",
    "--network=pods",
    `--advertise-address=${ADDRESS}`,
    `--container-runtime=${runtime}`,
    `--data-dir=${data}`,
  ],
  { stdio: ["ignore", "ignore", "inherit"] },
);
const kubeconfig = join(data, "kubeconfig");
await waitUntil("the cluster answers", async () => existsSync(kubeconfig));
const { client } = connectWithKubeconfig(kubeconfig, { clock: realClock() });
await waitUntil("pods may be made", async () => {
  await client.get(SERVICE_ACCOUNTS, { namespace, name: "default" });
  return true;
});
await runTogether(Number(atOnce)); // Warm-up: the first pods create things that stay for all pods.
const before = await waitUntilSettled();
made = 0;
const kills = killAgentRandomly(Number(killEvery) * 1_000);
while (made < total / 2) {
  await runOne();
  printProgress();
}
while (made < total) {
  await runTogether(Math.min(Number(atOnce), total - made));
  printProgress();
}
await kills.end();
const after = await waitUntilSettled(before);
writeFileSync(join(folder, "results.json"), JSON.stringify([before, after]));
await client.close();
cluster.kill("SIGTERM");
await once(cluster, "exit");

function printProgress() {
  if (made % 100 === 0) console.error(`${made} pods`);
}

/**
 * Kills the node agent at random moments. The next agent continues its work.
 * @param {number} everyMs 0 disables it
 */
function killAgentRandomly(everyMs) {
  let killed = 0;
  /** @type {NodeJS.Timeout | undefined} */
  let timer;
  const scheduleKill = () => {
    timer = setTimeout(kill, everyMs * (0.5 + Math.random()));
  };
  const kill = () => {
    const agent = findAgent(processes());
    if (agent !== undefined) {
      process.kill(Number(agent), "SIGKILL");
      killed++;
    }
    scheduleKill();
  };
  if (everyMs > 0) scheduleKill();
  return {
    /** Stops the killing. Resolves when a node agent runs again. */
    async end() {
      clearTimeout(timer);
      if (everyMs > 0) console.error(`the node agent was killed ${killed} times`);
      await waitUntil("there is a node agent", async () => findAgent(processes()) !== undefined);
    },
  };
}

/** @param {number} count */
async function runTogether(count) {
  await Promise.all(Array.from({ length: count }, runOne));
}

/**
 * Runs one pod. Of three pods, one ends by itself, one gets readiness probes and is deleted while
 * it runs, and one is deleted at a random moment of its start.
 */
async function runOne() {
  const ends = made % 3 === 0;
  const isHasty = made % 3 === 2;
  const name = `pod-${made++}`;
  const command = ends ? ["true"] : ["sleep", "1000"];
  const readinessProbe = { exec: { command: ["true"] }, periodSeconds: 1, timeoutSeconds: 60 };
  const container = { name: "main", image: TEST_IMAGE, command };
  await client.create(PODS, {
    metadata: { name, namespace },
    spec: {
      restartPolicy: "Never",
      // With a grace period of 0, the API server removes the pod before its node has stopped it.
      terminationGracePeriodSeconds: made % 2,
      containers: [
        {
          ...container,
          volumeMounts: [{ name: "scratch", mountPath: "/scratch" }],
          ...(ends ? {} : { readinessProbe }),
        },
      ],
      volumes: [{ name: "scratch", emptyDir: { medium: "Memory" } }],
    },
  });
  if (isHasty) await delay(Math.random() * BEGINNING_MS);
  await waitUntil(`${name} has run`, async () => {
    if (isHasty) return true;
    const { status } = await client.get(PODS, { namespace, name });
    if (ends) return status?.phase === "Succeeded";
    return (
      status?.conditions?.some((one) => one.type === "Ready" && one.status === "True") ?? false
    );
  });
  await client.delete(PODS, { namespace, name });
  await waitUntil(`${name} is gone`, async () => {
    try {
      await client.get(PODS, { namespace, name });
      return false;
    } catch (error) {
      if (isApiError(error, "NotFound")) return true;
      throw error;
    }
  });
}

/**
 * Waits until no resource exceeds `wanted`, or until nothing changes any more if `wanted` is not
 * given. Gives up after `SETTLE_MS`.
 * @param {Found} [wanted]
 */
async function waitUntilSettled(wanted) {
  const endMs = performance.now() + SETTLE_MS;
  let last = countResources();
  for (;;) {
    await delay(wanted ? 1_000 : 5_000);
    const now = countResources();
    const isDone = Object.entries(now).every(([name, { length }]) =>
      wanted ? length <= (wanted[name]?.length ?? 0) : length === last[name]?.length,
    );
    if (isDone || performance.now() > endMs) return now;
    last = now;
  }
}

/** @returns {Found} */
function countResources() {
  const running = processes();
  const agent = findAgent(running);
  if (agent === undefined) throw new Error("There is no node agent");
  const mounts = read(`/proc/${agent}/mountinfo`).trim().split("\n");
  const networks = mounts.flatMap((line) => /net:\[\d+\]/.exec(line)?.[0] ?? []);
  const own = running.flatMap((pid) => linkOf(`/proc/${pid}/ns/net`));
  return {
    mounts: mounts.map((line) => line.split(" ")[4] ?? ""),
    "network namespaces": [...new Set([...networks, ...own])],
    "network interfaces": read("/proc/net/dev")
      .trim()
      .split("\n")
      .map((line) => line.trim().split(":")[0] ?? ""),
    "control groups": find(["/sys/fs/cgroup", "-type", "d"]),
    // Zombies do not count. They only wait until the first process of the machine reaps them.
    processes: running
      .filter((pid) => /\) [^Z]/.test(read(`/proc/${pid}/stat`)))
      .map((pid) => `${pid} ${read(`/proc/${pid}/cmdline`).replaceAll("\0", " ")}`),
    "files of the node": find([join(data, "node-1"), "-xdev"]),
    "files in /run": find(["/run", "-xdev"]),
    "open files of the agent": readdirSync(`/proc/${agent}/fd`).flatMap((fd) =>
      linkOf(`/proc/${agent}/fd/${fd}`),
    ),
  };
}

/** Process ids in ascending order, so that the oldest processes are usually first. */
function processes() {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .toSorted((one, other) => Number(one) - Number(other));
}

/**
 * Returns the first matching process. A child that the agent has just forked has the same command
 * line for a moment.
 * @param {readonly string[]} running
 */
function findAgent(running) {
  return running.find((pid) => read(`/proc/${pid}/cmdline`).includes("sagong.mjs\0node\0"));
}

/** @param {string} path */
function read(path) {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return ""; // The process has ended.
  }
}

/**
 * Target of a link as a list, which is empty if the process has ended.
 * @param {string} path
 */
function linkOf(path) {
  try {
    return [readlinkSync(path)];
  } catch {
    return [];
  }
}

/**
 * Runs `find`. It reports an error for files that vanish during the search, and still prints the
 * others.
 * @param {readonly string[]} words
 */
function find(words) {
  const { stdout, error } = spawnSync("find", words, { encoding: "utf8", maxBuffer: FOUND_BYTES });
  if (error) throw error;
  return stdout.trim().split("\n");
}

/**
 * @param {string} what
 * @param {() => Promise<boolean>} isDone
 */
async function waitUntil(what, isDone) {
  const endMs = performance.now() + LIMIT_MS;
  let last;
  while (performance.now() < endMs) {
    try {
      if (await isDone()) return;
    } catch (error) {
      last = error;
    }
    await delay(POLL_MS);
  }
  throw new Error(`${what}: not within ${LIMIT_MS} ms`, { cause: last });
}
