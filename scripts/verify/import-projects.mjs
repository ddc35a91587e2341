// @ts-check
/**
 * `npm run verify -- import-projects FOLDER`: imports Compose projects, and lets kubectl create the
 * manifests as dry runs in Sagong's API server and in a real kube-apiserver. Nothing of a project
 * runs. The script starts its own servers on free loopback ports.
 */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, resolve } from "node:path";
import { readCommandLine, exitWithUsageError } from "../lib/command-line.mjs";
import { prepare, root } from "../lib/prepare.mjs";
import { findKubeApiServer } from "./compare/find-kube-apiserver.mjs";

const HELP = `npm run verify -- import-projects [FOLDER] [--generated N] [--warnings]

  FOLDER          has one folder for each Compose project
  --generated N   also check N generated projects with odd names and values
  --warnings      print the warnings of each import

It needs kubectl and kube-apiserver from \`npm run tools\`. The exit code is 1 if an import fails, if
a server refuses an object, or if kubectl reads other values than Sagong.`;

const { flags, words } = readCommandLine(
  HELP,
  { generated: { type: "whole", min: 0, default: 0 }, warnings: { type: "boolean" } },
  { mayHaveWords: true },
);
if (words.length === 0 && flags.generated === 0)
  exitWithUsageError("expected a folder, or --generated");
const missing = words.find((path) => !existsSync(path));
if (missing !== undefined) exitWithUsageError(`${missing} does not exist`);
const binary = findKubeApiServer();
const kubectl = `${root}.tools/kubectl`;
if (binary === undefined || !existsSync(kubectl))
  exitWithUsageError("it needs kubectl and kube-apiserver: `npm run tools` installs them");
prepare();
// Imported after the installation, which links the packages.
const { compactJson, sortFields } = await import("@sagong/api/codec");
const { LAST_APPLIED, parseManifests } = await import("@sagong/client/objects");
const { importCommand } = await import("../../packages/cli/src/import/import-command.ts");
const { writeOddProject } = await import("../../packages/cli/src/testing/odd-projects.ts");
const { typeCommand } = await import("../../packages/base/src/real/testing/type-command.ts");
const { BenchmarkServer } = await import("../bench/api/api-server.mjs");
const { KubeApiServer } = await import("./compare/kube-apiserver.mjs");

const folder = mkdtempSync(`${tmpdir()}/sagong-import-projects-`);
/** Each object that was printed, in the form of `canonicalJson()`, with its project. @type {[string, string][]} */
const printed = [];
/** @type {Set<string>} */
const failed = new Set();
const projects = findProjects();
let warned = 0;
try {
  mkdirSync(`${folder}/manifests`);
  for (const path of projects) await importProject(path);
  await checkWithServers(binary);
} finally {
  const { removeTreeSync } = await import("@sagong/base/real");
  removeTreeSync(folder);
}
console.log(
  `${projects.length} projects with ${printed.length} objects: ${failed.size} failed, ${warned} have warnings`,
);
process.exit(failed.size === 0 ? 0 : 1);

function findProjects() {
  const given = words.flatMap((parent) =>
    readdirSync(parent, { withFileTypes: true })
      .filter((entry) => entry.isDirectory())
      .map(({ name }) => resolve(parent, name)),
  );
  const generated = Array.from({ length: flags.generated }, (_, seed) => {
    writeOddProject(`${folder}/seed-${seed}`, seed);
    return `${folder}/seed-${seed}`;
  });
  return [...given, ...generated];
}

/** @param {string} project @param {string} why */
function fail(project, why) {
  failed.add(project);
  console.log(`${project}: ${why}`);
}

/** @param {string} path */
async function importProject(path) {
  const project = basename(path);
  const { code, out, err } = await typeCommand(
    (args, io) => importCommand(args, io, async () => []),
    [path],
  );
  if (code !== 0) return fail(project, err.slice(err.indexOf("error: ")).trim());
  const warnings = err.split("\n").filter((line) => line.startsWith("Warning: "));
  if (warnings.length > 0) warned++;
  if (flags.warnings) for (const line of warnings) console.log(`${project}: ${line}`);
  writeFileSync(`${folder}/manifests/${project}.yaml`, out);
  const names = new Set();
  for (const read of parseManifests(out, project)) {
    if (read instanceof Error) return fail(project, read.message);
    const name = `${read.kind}/${read.object.metadata.name}`;
    if (names.has(name)) fail(project, `has ${name} twice`);
    names.add(name);
    printed.push([canonicalJson(read.object), project]);
  }
}

/** @param {string} reference path of kube-apiserver */
async function checkWithServers(reference) {
  const options = { profile: undefined, checkout: undefined };
  // Each server has its own store. The Sagong API server that belongs to the second store is not
  // used.
  const ours = await BenchmarkServer.start({ folder: `${folder}/ours`, ...options }, 1);
  try {
    createAll("Sagong", [`--kubeconfig=${folder}/ours/kubeconfig`]);
  } finally {
    await ours.stop();
  }
  const around = await BenchmarkServer.start({ folder: `${folder}/theirs`, ...options }, 1);
  const theirs = new KubeApiServer(`${folder}/theirs/api`);
  try {
    await around.stopApi();
    const { endpoints } = around.store;
    await theirs.start({ binary: reference, endpoints, flags: ["--etcd-prefix=/theirs"] });
    writeFileSync(`${folder}/empty`, "");
    createAll("kube-apiserver", [
      `--kubeconfig=${folder}/empty`,
      `--server=${theirs.url}`,
      `--certificate-authority=${folder}/theirs/api/certificates/apiserver.crt`,
      `--token=${theirs.headers.authorization.replace("Bearer ", "")}`,
    ]);
  } finally {
    await theirs.stop();
    await around.stop();
  }
}

/**
 * Creates all manifests as dry runs. `--save-config` adds the annotation of `kubectl apply`, which
 * shows how kubectl has read each object.
 * @param {string} server @param {readonly string[]} access kubectl's flags for the server
 */
function createAll(server, access) {
  const how = ["--dry-run=server", "--validate=strict", "--save-config"];
  const annotation = LAST_APPLIED.replaceAll(".", "\\.");
  const { stdout, stderr, error } = spawnSync(
    kubectl,
    [
      ...access,
      `--cache-dir=${folder}/cache`,
      "create",
      `--filename=${folder}/manifests`,
      `--output=jsonpath={.metadata.annotations.${annotation}}`,
      ...how,
    ],
    { encoding: "utf8", maxBuffer: Infinity },
  );
  if (error) throw error;
  const records = stdout.split("\n").filter((line) => line !== "");
  const accepted = new Set(records.map((line) => canonicalJson(JSON.parse(line))));
  const others = printed.filter(([object]) => !accepted.has(object));
  for (const [object, project] of others) {
    const { kind, metadata } = JSON.parse(object);
    fail(
      project,
      `${kind}/${metadata.name} is refused by ${server}, or kubectl reads it differently`,
    );
  }
  if (others.length > 0) console.log(stderr.replaceAll(/^Warning: .*\n/gm, ""));
  console.log(`${server} accepts ${printed.length - others.length} of ${printed.length} objects`);
}

/** The object as JSON, without the fields that kubectl adds. @param {import("@sagong/api").KubeObject} object */
function canonicalJson({ metadata: { namespace: _namespace, ...metadata }, ...rest }) {
  return compactJson(sortFields({ ...rest, metadata: { annotations: {}, ...metadata } }));
}
