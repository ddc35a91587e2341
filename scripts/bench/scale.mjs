// @ts-check
/** `npm run bench -- scale`: a cluster of `sagong start` at Kubernetes' largest supported size. */
import { writeFileSync } from "node:fs";
import { exitWithUsageError, readCommandLine } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";

const HELP = `npm run bench -- scale [flags]

Starts a cluster with simulated nodes, fills it with deployments, updates a tenth of them, and leaves
it idle. Reports times, the latency of writes, CPU time and memory. Needs Linux.
The exit code is 1 if a write fails.

  --nodes N        number of simulated nodes (default 5000)
  --pods N         number of pods, at most 100 per node (default 150000)
  --idle N         seconds of the idle phase (default 30)
  --limit N        seconds after which a phase fails (default 3600)
  --node FILE      Node.js for the cluster, such as .tools/node-26/bin/node (default: this one)
  --port-offset N  number to add to every port (default 29000)
  --json FILE      writes the figures to FILE`;

const PODS_PER_NODE_MAX = 100;

const { flags } = readCommandLine(HELP, {
  nodes: { type: "whole", default: 5_000 },
  pods: { type: "whole", default: 150_000 },
  idle: { type: "whole", default: 30 },
  limit: { type: "whole", default: 3_600 },
  node: { type: "string", default: process.execPath },
  "port-offset": { type: "whole", default: 29_000, min: 0 },
  json: { type: "string" },
});
if (process.platform !== "linux") exitWithUsageError(`${process.platform}: expected Linux`);
if (flags.pods > flags.nodes * PODS_PER_NODE_MAX)
  exitWithUsageError(`--pods=${flags.pods}: expected at most ${PODS_PER_NODE_MAX} per node`);
prepare();
// Imported after the build, which creates the modules that they need.
const { runPhases } = await import("./scale/run-phases.mjs");
const { reportOf } = await import("./scale/report.mjs");

const record = await runPhases({ ...flags, portOffset: flags["port-offset"] });
console.log(`\n${reportOf(record)}`);
if (flags.json !== undefined)
  writeFileSync(flags.json, `${JSON.stringify(record, undefined, 2)}\n`);
if (record.phases.some(({ writes }) => writes?.failed)) process.exitCode = 1;
