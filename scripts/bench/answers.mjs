// @ts-check
/** `npm run bench -- answers`: measures the CPU time of `why` and `plan` in a large cluster. */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { promisify } from "node:util";
import { readCommandLine } from "../lib/command-line.mjs";
import { prepare, root } from "../lib/prepare.mjs";
import { writeJson } from "../lib/write-json.mjs";
import { median } from "./shared/statistics.mjs";

const HELP = `npm run bench -- answers [flags]

  Fills an API server with deployments of ten ready pods, each with a service, a config map and a
  secret. Prints the median CPU time of each command's process, with its start and all its threads.

  --pods N        number of pods (default 10000)
  --namespaces N  number of namespaces (default 50)
  --runs N        runs of each command (default 5)
  --keep          keep the server until Ctrl-C, for profiling
  --json FILE     write the seconds of each command to FILE
  --no-build      use the existing build`;

const { flags } = readCommandLine(HELP, {
  pods: { type: "whole", default: 10_000 },
  namespaces: { type: "whole", default: 50 },
  runs: { type: "whole", default: 5, min: 0 },
  keep: { type: "boolean" },
  json: { type: "string" },
  "no-build": { type: "boolean" },
});
if (!flags["no-build"]) prepare();
// Imported after the installation, which links the packages.
const { realClock } = await import("@sagong/base/real");
const { connectAsAdmin } =
  await import("../../packages/orchestrator/src/layout/write-kubeconfigs.ts");
const { BenchmarkServer } = await import("./api/api-server.mjs");
const { createApps, createBrokenObjects, deploymentOf } = await import("./answers/create-apps.mjs");

const COMMANDS = [
  "why pod/web-0-a-0",
  "why deployment/web-0",
  "why service/web-0",
  "why configmap/web-0",
  "plan -f new-image.json",
];
/** The answers about these objects need other pods than their own. */
const ABOUT_BROKEN = ["why pod/too-large", "why pod/too-large --nodes", "why service/misspelt"];
const PRINT_CPU = `data:text/javascript,process.on("exit", () => console.error(JSON.stringify(process.cpuUsage())))`;

/** @type {Record<string, number>} */
const cpuSeconds = {};
const folder = mkdtempSync(`${tmpdir()}/sagong-bench-answers-`);
const kubeconfig = `${folder}/kubeconfig`;
const server = await BenchmarkServer.start({ folder, profile: undefined, checkout: undefined }, 1);
try {
  const { client } = connectAsAdmin(kubeconfig, realClock());
  await createApps(client, flags).finally(() => client.close());
  const changed = deploymentOf("team-0", "web-0", "registry.example/web:2");
  writeFileSync(`${folder}/new-image.json`, JSON.stringify(changed));
  console.log(`Pods: ${flags.pods}; namespaces: ${flags.namespaces}; KUBECONFIG=${kubeconfig}`);
  for (const command of COMMANDS) await printMedian(command);
  const admin = connectAsAdmin(kubeconfig, realClock()).client;
  await createBrokenObjects(admin, "team-0").finally(() => admin.close());
  for (const command of ABOUT_BROKEN) await printMedian(command);
  writeJson(flags.json, { pods: flags.pods, namespaces: flags.namespaces, cpuSeconds });
  if (flags.keep) await once(process, "SIGINT");
} finally {
  await server.stop();
  rmSync(folder, { recursive: true, force: true });
}

/** @param {string} command */
async function printMedian(command) {
  const seconds = [];
  for (let run = 0; run < flags.runs; run++) seconds.push(await measureCpuSeconds(command));
  if (flags.runs === 0) return;
  cpuSeconds[command] = median(seconds);
  console.log(`${command.padEnd(26)} ${median(seconds).toFixed(2)} s`);
}

/** Rejects if the command fails. @param {string} command */
async function measureCpuSeconds(command) {
  const program = ["--import", PRINT_CPU, `${root}packages/cli/bin/sagong.mjs`];
  const { stderr } = await promisify(execFile)(
    process.execPath,
    [...program, ...command.split(" "), "-n", "team-0"],
    { cwd: folder, env: { ...process.env, KUBECONFIG: kubeconfig } },
  );
  const { user, system } = JSON.parse(stderr.trim().split("\n").at(-1) ?? "");
  return (user + system) / 1e6;
}
