// @ts-check
/**
 * `npm run bench -- start`: the time from nothing to a ready cluster and to its first Running pod, and
 * the memory of each process when the cluster has been idle for a while. Every way to run a cluster
 * is measured in several rounds. The results are medians. The first start after a build has a line of
 * its own, because it also compiles the program for the next ones.
 */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { median } from "./shared/statistics.mjs";
import { readCommandLine } from "../lib/command-line.mjs";
import { prepare, root } from "../lib/prepare.mjs";
import { writeJson } from "../lib/write-json.mjs";
import { measure } from "../verify/soak/measure.mjs";

const HELP = `npm run bench -- start [flags]

  --rounds N       number of starts of each kind (default 3)
  --idle N         seconds without work before the memory is measured (default 30)
  --port-offset N  number to add to every port (default 3000)
  --json FILE      write the main figures of each kind to FILE`;

const { flags } = readCommandLine(HELP, {
  rounds: { type: "whole", default: 3 },
  idle: { type: "whole", default: 30, min: 0 },
  "port-offset": { type: "whole", default: 3_000, min: 0 },
  json: { type: "string" },
});
prepare();
run(["scripts/build/bundle.mjs"]); // Builds the package as programs import it.
// Imported after the build, which creates these modules.
const { connectWithKubeconfig } = await import("@sagong/client");
const { NODES, PODS } = await import("@sagong/api");
const { realClock, removeTreeSync } = await import("@sagong/base/real");

const MEBIBYTE = 1024 * 1024;
const POLL_MS = 10;
const LIMIT_MS = 60_000;
const POD = {
  metadata: { name: "first", namespace: "default" },
  spec: {
    terminationGracePeriodSeconds: 0,
    containers: [{ name: "main", image: "host", command: ["sleep", "1000"] }],
  },
};

const row = (/** @type {string} */ name, /** @type {number} */ value, unit = "ms") =>
  console.log(`  ${name.padEnd(38)} ${value.toFixed(0).padStart(6)} ${unit}`);

const objects = Array.from({ length: flags.rounds }, () =>
  JSON.parse(run(["scripts/bench/start/start-cluster.mjs"])),
);
const ofObjects = (/** @type {string} */ name) => median(objects.map((object) => object[name]));
console.log("\nstartCluster() in a test, each in a fresh process");
row("ready, with the import of the module", ofObjects("readyMs"));
row("of that, the import", ofObjects("importMs"));
row("first Running pod", ofObjects("runningMs"));
row("a second cluster beside it", ofObjects("secondMs"));
row("both stopped", ofObjects("stopMs"));
row("memory of the test's process", ofObjects("memoryBytes") / MEBIBYTE, "MiB");
row("more for the second cluster", ofObjects("secondBytes") / MEBIBYTE, "MiB");
const resets = JSON.parse(run(["--expose-gc", "scripts/bench/start/reset-cluster.mjs"]));
row("reset() after 100 changed objects", resets.resetMs);
row("the first reset()", resets.firstMs);
for (const [at, bytes] of resets.memory.entries())
  row(`live memory after ${(at + 1) * 100} resets`, bytes / MEBIBYTE, "MiB");
const clusters = [
  {
    name: "startCluster()",
    readyMs: ofObjects("readyMs"),
    runningMs: ofObjects("runningMs"),
    memoryMiB: ofObjects("memoryBytes") / MEBIBYTE,
  },
];

for (const single of [false, true]) {
  const first = await start(single, 0);
  /** @type {Awaited<ReturnType<typeof start>>[]} */
  const results = [];
  for (let round = 1; round <= flags.rounds; round++) {
    results.push(await start(single));
    console.error(`round ${round}: ready after ${results.at(-1)?.readyMs.toFixed(0)} ms`);
  }
  const memory = results.map((result) => Object.entries(result.memory));
  const command = `sagong start${single ? " --single" : ""}`;
  const readyMs = median(results.map((result) => result.readyMs));
  const runningMs = median(results.map((result) => result.runningMs));
  console.log(`\n${command}`);
  row("first answer of the API server", median(results.map(({ answerMs }) => answerMs)));
  row("ready, first start after a build", first.readyMs);
  row("ready", readyMs);
  row("first Running pod", runningMs);
  for (const [name] of memory[0] ?? []) {
    const values = results.map((result) => result.memory[name] ?? Number.NaN);
    row(`memory of ${name}`, median(values), "MiB");
  }
  const sums = memory.map((parts) => parts.reduce((sum, [, mebibytes]) => sum + mebibytes, 0));
  row("memory of all processes", median(sums), "MiB");
  clusters.push({ name: command, readyMs, runningMs, memoryMiB: median(sums) });
}
writeJson(flags.json, clusters);

/**
 * Runs a program of this repository and returns its output.
 * @param {readonly string[]} args
 */
function run(args) {
  /** @type {import("node:child_process").StdioOptions} */
  const stdio = ["ignore", "pipe", "inherit"];
  return execFileSync(process.execPath, args, { cwd: root, encoding: "utf8", stdio });
}

/** @param {boolean} single @param {number} idleMs Time without work before the memory is measured. */
async function start(single, idleMs = flags.idle * 1_000) {
  const dataDir = mkdtempSync(`${tmpdir()}/sagong-bench-`);
  const startedMs = performance.now();
  const child = spawn(
    process.execPath,
    [
      `${root}dist/program.js`, // The program as `npx sagong` runs it.
      "start",
      `--data-dir=${dataDir}`,
      `--port-offset=${flags["port-offset"]}`,
      ...(single ? ["--single"] : []),
    ],
    { stdio: ["ignore", "pipe", "pipe"] },
  );
  let said = "";
  let readyMs = Number.NaN;
  for (const stream of [child.stdout, child.stderr]) {
    stream.on("data", (chunk) => {
      said += chunk;
      if (Number.isNaN(readyMs) && said.includes("The cluster is ready")) {
        readyMs = performance.now() - startedMs;
      }
    });
  }
  const exited = once(child, "exit");
  try {
    const kubeconfig = `${dataDir}/kubeconfig`;
    await waitUntil(() => existsSync(kubeconfig));
    const { client } = connectWithKubeconfig(kubeconfig, { clock: realClock() });
    await waitUntil(() => client.list(NODES).then(() => true));
    const answerMs = performance.now() - startedMs;
    // The server creates the first namespaces shortly after its start.
    await waitUntil(() => client.create(PODS, POD).then(() => true));
    await waitUntil(async () => {
      const { status } = await client.get(PODS, POD.metadata);
      return status?.phase === "Running";
    });
    const runningMs = performance.now() - startedMs;
    await client.close();
    await waitUntil(() => !Number.isNaN(readyMs));
    await new Promise((resolve) => setTimeout(resolve, idleMs));
    return { answerMs, readyMs, runningMs, memory: memoryOf(child.pid ?? 0, dataDir) };
  } catch (error) {
    throw new Error(`the cluster did not start:\n${said}`, { cause: error });
  } finally {
    child.kill("SIGINT");
    await exited;
    removeTreeSync(dataDir);
  }
}

/** @param {() => boolean | Promise<boolean>} isDone */
async function waitUntil(isDone) {
  const end = performance.now() + LIMIT_MS;
  let last;
  while (performance.now() < end) {
    try {
      if (await isDone()) return;
    } catch (error) {
      last = error;
    }
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
  throw new Error("not in time", { cause: last });
}

/**
 * Memory of each process in MiB. Pages that several processes share count once in the sum.
 * @param {number} pid @param {string} dataDir
 * @returns {Record<string, number>}
 */
function memoryOf(pid, dataDir) {
  const unit = " memory MiB";
  return Object.fromEntries(
    Object.entries(measure(pid, dataDir))
      .filter(([name]) => name.endsWith(unit))
      .map(([name, value]) => [name.slice(0, -unit.length), value]),
  );
}
