// @ts-check
/**
 * `npm run bench -- api`: benchmarks the API server over HTTPS on a store with three members. The
 * loads resemble ordinary clients: writes, gets, lists, watches, and many objects. The script
 * starts its own processes on free loopback ports. Other work on the machine distorts elapsed times
 * more than CPU time per request.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { readCommandLine } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";

const HELP = `npm run bench -- api [flags]

  --only LOAD…    idle, create, get, list, watch, small; comma-separated (default: all)
  --pods N        number of pods to create, read and list (default 10000)
  --objects N     number of small objects in the load "small" (default 150000)
  --warm-up N     number of pods to create before the measurement, while V8 compiles (default 20000)
  --seconds N     duration of the watches (default 5)
  --before DIR    measure the build of another checkout. With --kube-apiserver: in the same run
  --profile DIR   write CPU profiles of the API server and the store members to DIR
  --kube-apiserver FILE
                  instead of the loads above, create and get pods in a whole cluster of
                  \`sagong start\` and in this kube-apiserver on three etcd members, in alternation.
                  Also compares the memory of all processes. Needs Linux
  --etcd FILE     with --kube-apiserver: the etcd below it (default: the one on the PATH)
  --node FILE     with --kube-apiserver: the Node.js that runs Sagong (default: this one)
  --rounds N      with --kube-apiserver: number of rounds (default 3)
  --json FILE     with --kube-apiserver: write rates, CPU times and memory to FILE
  --no-build      use the existing build`;

const { flags } = readCommandLine(HELP, {
  only: { type: "string", default: "idle,create,get,list,watch,small" },
  pods: { type: "whole", default: 10_000 },
  objects: { type: "whole", default: 150_000 },
  "warm-up": { type: "whole", default: 20_000, min: 0 },
  seconds: { type: "number", default: 5 },
  before: { type: "string" },
  profile: { type: "string" },
  "kube-apiserver": { type: "string" },
  etcd: { type: "string", default: "etcd" },
  node: { type: "string", default: process.execPath },
  rounds: { type: "whole", default: 3 },
  json: { type: "string" },
  "no-build": { type: "boolean" },
});
if (flags.json !== undefined && flags["kube-apiserver"] === undefined) {
  console.error("--json records a comparison: expected --kube-apiserver FILE, too");
  process.exit(2);
}
if (!flags["no-build"]) prepare();
if (flags["kube-apiserver"] !== undefined) {
  const { compareWithKubeApiServer } = await import("./api/beside-kube-apiserver.mjs");
  const { "kube-apiserver": binary, "warm-up": warmUp, etcd, node, rounds, pods } = flags;
  const { json, before } = flags;
  await compareWithKubeApiServer({ binary, etcd, node, rounds, pods, warmUp, json, before });
  process.exit(0);
}
// Imported after the installation, which links the packages.
const { BenchmarkServer } = await import("./api/api-server.mjs");
const { ApiClient } = await import("./api/api-client.mjs");
const loads = await import("./api/api-loads.mjs");

const CONNECTIONS = 4;
const IDLE_MS = 5_000;
/**
 * Number of warm-up requests. They let V8 compile the hot code, in this process too. Without them,
 * compilation in the first second would determine the 99th percentile of the gets.
 */
const WARM_UP_GETS = 10_000;
const chosen = new Set(flags.only.split(","));
const { pods, seconds, objects } = flags;
const folder = mkdtempSync(`${tmpdir()}/sagong-bench-api-`);
const server = await BenchmarkServer.start({
  folder,
  profile: flags.profile,
  checkout: flags.before,
});
/** @type {InstanceType<typeof ApiClient>[]} */
const clients = [];
// Remove all processes and the folder, however the program ends.
for (const signal of /** @type {const} */ (["SIGINT", "SIGTERM", "SIGHUP"]))
  process.once(signal, cleanUpAndExit);
process.once("uncaughtException", (error) => {
  console.error(error);
  cleanUpAndExit();
});
try {
  const client = await connectClient();
  const bench = { server, client };
  await new Promise((resolve) => setTimeout(resolve, IDLE_MS));
  if (chosen.has("idle")) printMemory("API server idle", "120 MB");
  const hasPods = ["create", "get", "list"].some((load) => chosen.has(load));
  if (hasPods) {
    // The warm-up uses another namespace, so that its pods do not appear in the measured lists.
    const warm = { namespace: "kube-public", count: flags["warm-up"] };
    if (warm.count > 0) await loads.measureCreates(bench, warm);
    const row = await loads.measureCreates(bench, { namespace: "default", count: pods });
    if (chosen.has("create")) printRow(row);
  }
  if (chosen.has("get")) {
    await loads.measureGets(bench, { pods, count: WARM_UP_GETS });
    printRow(await loads.measureGets(bench, { pods, count: 20_000 }));
  }
  if (chosen.has("list"))
    for (const row of await loads.measureLists(bench, { pods, count: 7 })) printRow(row);
  if (hasPods) printMemory(`API server with ${pods + flags["warm-up"]} pods`, "");
  if (chosen.has("watch")) {
    const load = { watchers: 100, perSecond: 1_000, seconds };
    await loads.measureWatches(bench, load);
    printRow(await loads.measureWatches(bench, load));
  }
  if (chosen.has("small")) {
    await loads.seedStore(bench, objects);
    await server.stopApi();
    await server.startApi();
    const fresh = { server, client: await connectClient() };
    await loads.measureSmallObjects(fresh, { objects, count: WARM_UP_GETS });
    printRow(await loads.measureSmallObjects(fresh, { objects, count: 20_000 }));
    printMemory(`API server with ${objects} small objects`, "");
  }
} finally {
  await cleanUp();
}

async function connectClient() {
  const client = await ApiClient.connect(server, CONNECTIONS);
  clients.push(client);
  return client;
}

/** @param {import("./api/api-loads.mjs").Row} row */
function printRow({ name, figure, target, apiMicros, storeMicros }) {
  const cpu =
    apiMicros === undefined || storeMicros === undefined
      ? ""
      : `${apiMicros.toFixed(0)} µs API server, ${storeMicros.toFixed(0)} µs store`;
  console.log(`${name.padEnd(34)} ${figure.padEnd(46)} ${target.padEnd(12)} ${cpu}`);
}

/** @param {string} name @param {string} target */
function printMemory(name, target) {
  printRow({ name, target, figure: `${(server.residentBytes / 1e6).toFixed(0)} MB` });
}

function cleanUpAndExit() {
  void cleanUp().then(() => process.exit(1));
}

async function cleanUp() {
  for (const client of clients) client.close();
  await server.stop();
  rmSync(folder, { recursive: true, force: true });
}
