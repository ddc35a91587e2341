// @ts-check
/** `npm run verify -- plan`: compares the predictions of `plan` and `what-if` with real clusters. */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { exitWithUsageError, readCommandLine } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";
import { checkChanges } from "./plan/check-changes.mjs";
import { isAboutNextPod } from "./plan/compare.mjs";
import { lifeOfShop } from "./plan/generate-changes.mjs";

const HELP = `npm run verify -- plan [flags] [-- flags of sagong start]

  Generates changes of a small shop. Predicts each with sagong plan or what-if, applies it to a
  real cluster of three nodes, and compares: refusals, the pods of each workload, their nodes where
  the rules leave no choice, waiting pods and their reasons, completion, deleted claims and volumes,
  the next pod of each deployment, and what breaks or is repaired.
  Needs Linux, perl and kubectl.

  --changes N      number of changes (default 300)
  --seed N         seed of the first cluster (default: random)
  --clusters N     clusters that run side by side; each has the next seed (default 3)
  --original       use kube-apiserver with its own controller manager and scheduler (needs root).
                   With an even seed, users of one namespace predict what they may change
  --edits TEXT     try only the edits whose title matches this regular expression
  --patience N     seconds for which a difference must last (default 200)
  --without NAME   plant a fault: the copy lacks this controller, such as StatefulSetController
  --port-offset N  number to add to every port of the first cluster (default 0)
  --no-build       use the code as it was last built
  --verbose        print each change

Exit code: 0 no difference; 1 differences; 2 a wrong command line.

Examples:
  npm run verify -- plan --changes 50 --seed 7
  npm run verify -- plan --original
  npm run verify -- plan --original --edits 'retention|owners|ephemeral'
  npm run verify -- plan --changes 3 --patience 10 --without StatefulSetController`;

/** Edits between the creation and the deletion of a shop. */
const EDITS = 22;
const PORTS_PER_CLUSTER = 1_000;

const { flags, words: clusterFlags } = readCommandLine(
  HELP,
  {
    changes: { type: "whole", default: 300 },
    seed: { type: "whole", default: 1 + Math.floor(Math.random() * 1e9), min: 0 },
    clusters: { type: "whole", default: 3 },
    patience: { type: "number", default: 200 },
    edits: { type: "string" },
    original: { type: "boolean" },
    without: { type: "string" },
    "port-offset": { type: "whole", default: 0, min: 0 },
    "no-build": { type: "boolean" },
    verbose: { type: "boolean" },
  },
  { mayHaveWords: true },
);
if (!flags["no-build"]) prepare();
if (flags.original && !process.env["SAGONG_OWN_NETWORK"]) {
  // kube-apiserver refuses loopback addresses in endpoints, so the pods need a range of their own.
  const setUp = 'ip link set lo up && ip address add 10.244.255.1/16 dev lo && exec "$@"';
  const { status, error } = spawnSync(
    "unshare",
    ["--net", "sh", "-c", setUp, "sh", ...process.argv],
    {
      stdio: "inherit",
      env: { ...process.env, SAGONG_OWN_NETWORK: "1" },
    },
  );
  if (error) throw error;
  process.exit(status ?? 1);
}
// Imported after the installation, which links the packages.
const { seededRandom } = await import("@sagong/base");
const { RealCluster } = await import("./plan/real-cluster.mjs");
const { startOriginal, startSagong } = await import("./plan/control-planes.mjs");
const { startWebhookServer } = await import("./plan/webhook-server.mjs");
if (flags.without !== undefined) await disableController(flags.without);

const folder = mkdtempSync(join(tmpdir(), "sagong-plan-"));
const webhooks = await startWebhookServer(join(folder, "webhooks"));
/** @type {import("./plan/check-changes.mjs").Result[]} */
const results = [];
console.log(`Seed ${flags.seed}, ${flags.changes} changes, ${flags.clusters} clusters`);
let hasFailed = false;
await Promise.all(
  Array.from({ length: flags.clusters }, (_, index) =>
    runCluster(index).catch((error) => {
      hasFailed = true;
      console.error(error);
    }),
  ),
);
report();
if (hasFailed || results.some(({ differences }) => differences.length > 0)) {
  console.log(`Changes, predictions and logs: ${folder}`);
  process.exitCode = 1;
} else rmSync(folder, { recursive: true, force: true });

/** The real clusters run in other processes, and keep the controller. @param {string} name */
async function disableController(name) {
  /** @type {Record<string, any>} */
  const controllers = await import("@sagong/controllers");
  const names = Object.keys(controllers).filter((one) => controllers[one].prototype?.start);
  if (!names.includes(name))
    exitWithUsageError(`--without=${name}: expected one of ${names.join(", ")}`);
  controllers[name].prototype.start = () => {};
}

/** @param {number} index */
async function runCluster(index) {
  const seed = flags.seed + index;
  const count = Math.floor((flags.changes + flags.clusters - 1 - index) / flags.clusters);
  if (count === 0) return;
  const offset = flags["port-offset"] + index * PORTS_PER_CLUSTER;
  const own = join(folder, `seed-${seed}`);
  mkdirSync(own);
  const cluster = new RealCluster(
    await (flags.original
      ? startOriginal(index)
      : startSagong(own, [`--port-offset=${offset}`, ...clusterFlags])),
  );
  try {
    const changes = generateChanges(seed, count, await cluster.open());
    let number = 0;
    for await (const result of checkChanges(cluster, changes, flags.patience * 1000)) {
      const { change, prediction, differences } = result;
      results.push(result);
      number++;
      if (flags.verbose || differences.length > 0)
        console.log(
          `${differences.length > 0 ? "DIFFERS" : "same"}: seed ${seed}, change ${number}: ${change.title}${change.user ? " as a user" : ""} (exit code ${prediction.code})`,
        );
      for (const text of differences) console.log(`    ${text}`);
      if (differences.length > 0)
        writeFileSync(join(own, `change-${number}.json`), JSON.stringify(result));
    }
  } finally {
    await cluster.close();
  }
}

/** @param {number} seed @param {number} count @param {number} milliCpu */
function generateChanges(seed, count, milliCpu) {
  const random = seededRandom(seed);
  const isOriginal = Boolean(flags.original);
  const setting = {
    milliCpu,
    webhooks,
    isOriginal,
    titles: new RegExp(flags.edits ?? ""),
    hasUser: isOriginal && seed % 2 === 0,
  };
  const changes = [];
  for (let shop = 1; changes.length < count; shop++)
    changes.push(...lifeOfShop(random, { name: String(shop), edits: EDITS, ...setting }));
  return changes.slice(0, count);
}

function report() {
  const count = (/** @type {(result: (typeof results)[number]) => unknown} */ test) =>
    results.filter(test).length;
  console.log(
    [
      `${results.length} changes of ${new Set(results.map(({ change }) => change.title)).size} kinds:`,
      `${count(({ change }) => change.user)} are predicted by users,`,
      `${count(({ prediction }) => prediction.outcome.workloads.length)} change pods,`,
      `${count(({ prediction }) => prediction.code === 1)} are refused,`,
      `${count(({ prediction }) => prediction.code === 3)} do not complete,`,
      `${count(({ prediction }) => prediction.outcome.breaks.length)} break and`,
      `${count(({ prediction }) => prediction.outcome.repairs.length)} repair something.`,
    ].join(" "),
  );
  console.log(`Changes with differences: ${count(({ differences }) => differences.length)}`);
  const breaks = results.flatMap(({ prediction }) => prediction.outcome.breaks);
  const lost = (/** @type {string} */ kind) =>
    breaks.filter(({ isLoss, about }) => isLoss && about.startsWith(`${kind}/`)).length;
  console.log(
    `Named as deleted: ${lost("persistentvolumeclaim")} claims and ${lost("persistentvolume")} volumes, by ${count(({ prediction }) => prediction.outcome.breaks.some(({ isLoss }) => isLoss))} changes. Refused next pods: ${breaks.filter(isAboutNextPod).length}`,
  );
}
