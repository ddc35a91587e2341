// @ts-check
/**
 * `npm run verify -- compare-charts PROJECT…`: installs, upgrades and removes charts or manifests on a
 * real kube-apiserver and on Sagong's API server, and prints each difference of their answers. No
 * controller or node runs. The servers have a network of their own, because they call webhooks.
 */
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { readCommandLine, exitWithUsageError } from "../lib/command-line.mjs";
import { prepare, root } from "../lib/prepare.mjs";
import { KNOWN_DIFFERENCES } from "./compare/charts/known-differences.mjs";
import { findKubeApiServer } from "./compare/find-kube-apiserver.mjs";

const HELP = `npm run verify -- compare-charts PROJECT... [--binary FILE] [--helm FILE] [--known]

  PROJECT         a folder with two releases, old/ and new/, each a chart or plain manifests.
                  It may also have values.yaml, and manifests in examples/
  --binary FILE   a kube-apiserver (default: that of \`npm run tools\`)
  --helm FILE     helm 3 or 4 (default: helm 4 of \`npm run tools\`)
  --known         also print the known differences

It needs Linux and root. The exit code is 1 if a step fails or a difference is unknown.`;

const { flags, words } = readCommandLine(
  HELP,
  { binary: { type: "string" }, helm: { type: "string" }, known: { type: "boolean" } },
  { mayHaveWords: true },
);
if (words.length === 0) exitWithUsageError("expected the folder of a project");
const binary = flags.binary ?? findKubeApiServer();
if (binary === undefined) exitWithUsageError("`npm run tools` installs the missing kube-apiserver");
const helm = resolve(flags.helm ?? `${root}.tools/helm`);
for (const path of [binary, helm, ...words.flatMap((one) => [`${one}/old`, `${one}/new`])])
  if (!existsSync(path)) exitWithUsageError(`${path} does not exist`);

if (process.env["COMPARE_IN_OWN_NETWORK"] === undefined) {
  prepare();
  const env = { ...process.env, WORKER_NODE: process.execPath, COMPARE_IN_OWN_NETWORK: "1" };
  const args = [fileURLToPath(import.meta.url), ...process.argv.slice(2)];
  const child = spawnSync(`${root}scripts/test/own-network.sh`, args, { env, stdio: "inherit" });
  process.exit(child.status ?? 1);
}
// Imported after the installation, which links the packages.
const { EtcdProcess } = await import("../../test/support/etcd-process.ts");
const { BenchmarkServer } = await import("../bench/api/api-server.mjs");
const { freePorts } = await import("../bench/shared/clusters.mjs");
const { Mirror } = await import("./compare/charts/mirror.mjs");
const { Project } = await import("./compare/charts/project.mjs");
const { KubeApiServer } = await import("./compare/kube-apiserver.mjs");

const folder = mkdtempSync(`${tmpdir()}/sagong-compare-`);
const options = { folder, profile: undefined, checkout: undefined };
const around = new BenchmarkServer(options, await freePorts(2));
const ours = around.addServer(`${folder}/ours`, ["--service-cluster-ip-range=10.96.0.0/16"]);
const etcd = new EtcdProcess();
const theirs = new KubeApiServer(`${folder}/theirs`);
let failed = 0;
try {
  around.store.start();
  await Promise.all([around.store.ready(), etcd.start("etcd", ["--unsafe-no-fsync"])]);
  await Promise.all([
    ours.startApi(),
    theirs.start({ binary, endpoints: [`http://${etcd.endpoint}`] }),
  ]);
  for (const path of words) if (!(await compareProject(resolve(path)))) failed++;
} finally {
  await Promise.all([theirs.stop("SIGKILL"), etcd.stop("SIGKILL"), around.stop()]);
  const { removeTreeSync } = await import("@sagong/base/real");
  removeTreeSync(folder);
}
console.log(`${words.length} projects: ${failed} failed`);
process.exit(failed === 0 ? 0 : 1);

/** Returns whether the project passed. @param {string} path */
async function compareProject(path) {
  const name = basename(path);
  const mirror = new Mirror(theirs, { url: ours.url, options: ours.tls });
  const project = new Project({ path, home: `${folder}/homes/${name}`, helm, mirror });
  /** @type {string[]} */
  const problems = [];
  await project.compare().catch((error) => problems.push(String(error)));
  for (const line of mirror.differences) {
    const known = Object.entries(KNOWN_DIFFERENCES).find(([, pattern]) => pattern.test(line));
    if (known === undefined) problems.push(line);
    else if (flags.known) console.log(`  known (${known[0]}): ${line}`);
  }
  for (const line of problems) console.log(`  ${line}`);
  console.log(
    `${name}: ${mirror.requests} requests, ${mirror.written.size} objects, ${project.storedExamples} examples, ${problems.length} problems`,
  );
  return problems.length === 0;
}
