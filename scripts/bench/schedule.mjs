// @ts-check
/**
 * `npm run bench -- schedule`: measures pods scheduled per second, with simulated nodes and the
 * Sagong API server on a store with three members. Each component has its own process. As in
 * kube-scheduler's own benchmark, all pods exist before the scheduler starts. The time is measured
 * from the first binding to the last.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { readCommandLine } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";

const HELP = `npm run bench -- schedule [flags]

  --only CASE…    plain, affinity, anti-affinity, spread, preemption; comma-separated (default: all)
  --quick         use 100 nodes per case, which takes seconds
  --nodes N       number of nodes
  --placed N      number of pods that have a node before the measurement
  --pods N        number of measured pods
  --decisions     measure only the scheduler's own code, in this process
  --before DIR    measure the build of another checkout
  --profile DIR   write CPU profiles of all processes to DIR
  --no-build      use the existing build`;

const { flags } = readCommandLine(HELP, {
  only: { type: "string" },
  quick: { type: "boolean" },
  nodes: { type: "whole" },
  placed: { type: "whole" },
  pods: { type: "whole" },
  decisions: { type: "boolean" },
  before: { type: "string" },
  profile: { type: "string" },
  "no-build": { type: "boolean" },
});
if (!flags["no-build"]) prepare();
// Imported after the build, which creates these modules.
const { runWorkload } = await import("./schedule/run-workload.mjs");
const { measureDecisions } = await import("./schedule/decisions.mjs");
const { toQuickVariant, WORKLOADS } = await import("./schedule/workloads.mjs");

const names = flags.only?.split(",") ?? WORKLOADS.map(({ name }) => name);
const unknown = names.find((name) => !WORKLOADS.some((workload) => workload.name === name));
if (unknown !== undefined) {
  console.error(`--only ${unknown}: expected ${WORKLOADS.map(({ name }) => name).join(", ")}`);
  process.exit(1);
}
const folder = mkdtempSync(`${tmpdir()}/sagong-bench-schedule-`);
try {
  for (const workload of WORKLOADS.filter(({ name }) => names.includes(name))) {
    const sized = {
      ...(flags.quick ? toQuickVariant(workload) : workload),
      ...(flags.nodes ? { nodes: flags.nodes } : {}),
      ...(flags.placed ? { placed: flags.placed } : {}),
      ...(flags.pods ? { pods: flags.pods } : {}),
    };
    const { profile, before: checkout } = flags;
    if (flags.decisions) {
      showDecisions(sized, await measureDecisions(sized, checkout));
      continue;
    }
    show(sized, await runWorkload(sized, { folder, profile, checkout }));
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}

/**
 * @param {import("./schedule/workloads.mjs").Workload} workload
 * @param {import("./schedule/run-workload.mjs").Outcome} outcome
 */
function show(
  { title, pods, nodes, target },
  { bound, perSecond, later, decisionP99Ms, micros, stored, bytes },
) {
  const mb = (/** @type {number} */ size) => (size / 1e6).toFixed(0);
  const us = (/** @type {number} */ time) => time.toFixed(0);
  console.log(`${title}: ${pods} pods on ${nodes} nodes`);
  if (bound < pods) console.log(`  only ${bound} of them got a node`);
  if (bound === 0) return;
  console.log(`  ${perSecond.toFixed(0)} pods/s (asked: ${target})`);
  console.log(
    `  a decision takes ${decisionP99Ms.toFixed(2)} ms at most, but for one in a hundred`,
  );
  const cpu = (/** @type {typeof micros} */ { scheduler, api, store }) =>
    `CPU a pod: ${us(scheduler)} µs scheduler, ${us(api)} µs API server, ${us(store)} µs members`;
  console.log(`  ${cpu(micros)}`);
  if (later)
    console.log(`  the latter half: ${later.perSecond.toFixed(0)} pods/s, ${cpu(later.micros)}`);
  console.log(
    `  written for a pod: ${stored.writes.toFixed(1)} versions, ${(stored.writes / stored.batches).toFixed(0)} in a batch`,
  );
  console.log(
    `  memory: ${mb(bytes.scheduler)} MB scheduler, ${mb(bytes.api)} MB API server, ${mb(bytes.store)} MB members`,
  );
}

/**
 * @param {import("./schedule/workloads.mjs").Workload} workload
 * @param {Awaited<ReturnType<typeof measureDecisions>>} measured
 */
function showDecisions(
  { title, nodes, placed, pods },
  { p50Micros, cpuMicros, heapBytes, unplaced },
) {
  const figures = [
    `p50 ${p50Micros.toFixed(0)} µs`,
    `CPU ${cpuMicros.toFixed(0)} µs`,
    `heap ${(heapBytes / 1e6).toFixed(0)} MB`,
    ...(unplaced > 0 ? [`${unplaced} without a node`] : []),
  ];
  console.log(`${title}: ${pods} pods to ${placed} on ${nodes} nodes: ${figures.join(", ")}`);
}
