// @ts-check
/** `npm run bench -- scale`: a cluster of `sagong start` with many nodes and pods, alone or beside the original. */
import { spawnSync } from "node:child_process";
import { existsSync, writeFileSync } from "node:fs";
import { exitWithUsageError, readCommandLine } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";
import { programIn } from "./scale/program-in.mjs";

const HELP = `npm run bench -- scale [flags]

Starts a cluster, adds simulated nodes, fills it with deployments, and updates a tenth of them. Reports
times, the latency of writes, CPU time and memory. Also counts the requests, store writes, watch events,
wake-ups and bytes of an idle minute, a heartbeat and a pod. Needs Linux.
The exit code is 1 if a write to this build fails.

  --nodes N        number of simulated nodes (default 5000)
  --pods N         number of pods, at most 100 per node (default 150000)
  --before DIR     also measures another build: a package's folder, or a built checkout
  --original DIR   also measures etcd with the kube-apiserver, kube-controller-manager and
                   kube-scheduler in DIR, such as .tools
  --etcd FILE      etcd for --original (default: the one on the PATH)
  --writes N       writes per second whose latency is measured; 0 gives clearer counts (default 20)
  --idle N         seconds of each of the three idle phases (default 30)
  --rest N         seconds between the start and the first idle phase (default 90)
  --settle N       seconds after each busy phase that still count for it (default 10)
  --steady         waits until the update's history is compacted, and lets the last idle phase
                   last one compaction interval. Adds 16 minutes to each control plane
  --limit N        seconds after which a phase fails (default 3600)
  --node FILE      Node.js for the cluster (default: this one)
  --port-offset N  number to add to every port (default 29000)
  --json FILE      writes the figures to FILE after each control plane`;

const PODS_PER_NODE_MAX = 100;

const { flags } = readCommandLine(HELP, {
  nodes: { type: "whole", default: 5_000 },
  pods: { type: "whole", default: 150_000 },
  idle: { type: "whole", default: 30 },
  before: { type: "string" },
  original: { type: "string" },
  etcd: { type: "string", default: "etcd" },
  writes: { type: "whole", default: 20, min: 0 },
  // A store member writes its ballast a minute after its start.
  rest: { type: "whole", default: 90, min: 0 },
  settle: { type: "whole", default: 10, min: 0 },
  steady: { type: "boolean" },
  limit: { type: "whole", default: 3_600 },
  node: { type: "string", default: process.execPath },
  "port-offset": { type: "whole", default: 29_000, min: 0 },
  json: { type: "string" },
});
if (process.platform !== "linux") exitWithUsageError(`${process.platform}: expected Linux`);
if (flags.pods > flags.nodes * PODS_PER_NODE_MAX)
  exitWithUsageError(`--pods=${flags.pods}: expected at most ${PODS_PER_NODE_MAX} per node`);
if (flags.before !== undefined && programIn(flags.before) === undefined)
  exitWithUsageError(
    `--before=${flags.before}: expected a folder with bin/sagong.mjs, or a checkout`,
  );
for (const name of ["kube-apiserver", "kube-controller-manager", "kube-scheduler"])
  if (flags.original !== undefined && !existsSync(`${flags.original}/${name}`))
    exitWithUsageError(`--original=${flags.original}: expected a folder with ${name}`);
if (flags.original !== undefined && spawnSync(flags.etcd, ["--version"]).status !== 0)
  exitWithUsageError(`--etcd=${flags.etcd}: expected a program that answers --version`);
prepare();
// Imported after the installation, which links the packages.
const { runPhases } = await import("./scale/run-phases.mjs");
const { comparisonOf, countsOf, reportOf } = await import("./scale/report.mjs");

const record = await runPhases({ ...flags, portOffset: flags["port-offset"] }, (figures) => {
  if (flags.json !== undefined)
    writeFileSync(flags.json, `${JSON.stringify(figures, undefined, 2)}\n`);
});
console.log(`\n${[reportOf, countsOf, comparisonOf].map((text) => text(record)).join("\n\n")}`);
if (record.phases.some(({ writes }) => writes?.failed)) process.exitCode = 1;
