// @ts-check
/**
 * `npm run verify -- conformance`: runs Kubernetes' own conformance tests against a cluster of two nodes with
 * real containers. A table shows which tests passed, failed or were skipped, and why.
 */
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { readCommandLine, exitWithUsageError } from "../lib/command-line.mjs";
import { prepare, root } from "../lib/prepare.mjs";
import { EXCEPTIONS } from "./conformance/exceptions.mjs";
import { formatTable, isConformant, classifyResults } from "./conformance/report.mjs";
import { describeMissingRequirement } from "./conformance/requirements.mjs";
import { queryTestProgram, runTests } from "./conformance/run.mjs";
import { selectTests } from "./conformance/tests.mjs";

const HELP = `npm run verify -- conformance --binary FILE [flags]

  Needs Linux and root.

  --binary FILE    e2e.test of a Kubernetes release
                   (kubernetes-test-linux-amd64.tar.gz contains it and ginkgo)
  --focus REGEXP   run only tests whose names match
  --ginkgo FILE    program that runs the tests (default: ginkgo beside the binary)
  --kubectl FILE   kubectl for the tests (default: kubectl beside the binary, or .tools/kubectl)
  --programs DIR   folder with programs to build the test images from (default: the folder of the
                   binary); if it has none, the images are pulled from their registries
  --workers N      number of parallel tests (default: three per processor)
  --results DIR    folder for the logs, the reports and pulled images (default .conformance)
  --no-build       use the existing build

Exit code 1 if a test failed for a reason that is not listed in scripts/verify/conformance/exceptions.mjs.`;

const { flags } = readCommandLine(HELP, {
  binary: { type: "string" },
  focus: { type: "string" },
  ginkgo: { type: "string" },
  kubectl: { type: "string" },
  programs: { type: "string" },
  workers: { type: "whole", default: 3 * availableParallelism() },
  results: { type: "string", default: `${root}.conformance` },
  "no-build": { type: "boolean" },
});
if (flags.binary === undefined) exitWithUsageError("--binary: expected Kubernetes' e2e.test");

const binary = resolve(flags.binary);
const beside = dirname(binary);
const ginkgo = resolve(flags.ginkgo ?? join(beside, "ginkgo"));
const kubectl = resolve(
  flags.kubectl ??
    [join(beside, "kubectl"), `${root}.tools/kubectl`].find((path) => existsSync(path)) ??
    "kubectl",
);
for (const path of [binary, ginkgo, kubectl]) {
  if (!existsSync(path)) fail(`${path} does not exist`);
}
const { workers } = flags;
const programs = resolve(flags.programs ?? beside);
const areImagesBuilt = flags.programs !== undefined || existsSync(join(programs, "agnhost"));
const missing = describeMissingRequirement({ areImagesBuilt });
if (missing !== undefined) fail(missing);

if (!flags["no-build"]) prepare();
// Imported after the build, which creates these modules.
const { parseYaml } = await import("../../packages/apiserver/dist/server/parse-yaml.js");
const { buildImages, conformanceImages, describeMissingPrograms, pullImages } =
  await import("./conformance/images.mjs");
const { tagForRegistry, REPO_LIST } = await import("./conformance/registry.mjs");
const { startCluster } = await import("./conformance/cluster.mjs");

const all = /** @type {readonly { readonly codename: string }[]} */ (
  parseYaml(queryTestProgram(binary, "--list-conformance-tests")).value
);
const { parallel, serial } = selectTests(
  all.map(({ codename }) => codename),
  flags.focus === undefined ? undefined : new RegExp(flags.focus),
);
const selected = [...parallel, ...serial];
if (selected.length === 0) fail(`no conformance test matches ${flags.focus}`);

const folder = resolve(flags.results);
mkdirSync(folder, { recursive: true });
let images = join(folder, "images");
const names = conformanceImages(queryTestProgram(binary, "--list-images").trim().split("\n"));
if (areImagesBuilt) {
  const lacking = describeMissingPrograms(programs);
  if (lacking !== undefined) fail(lacking);
  console.log(`Making ${names.length} test images …`);
  images = mkdtempSync(`${tmpdir()}/sagong-conformance-`);
  process.once("exit", () => rmSync(images, { recursive: true, force: true }));
  await buildImages(images, names, programs);
} else {
  console.log(`Pulling ${names.length} test images …`);
  if (!pullImages(images, names)) {
    fail("cannot pull the test images; scripts/verify/conformance/README.md says how to make them");
  }
}

const registryImages = await tagForRegistry(images, names);
const repoList = join(folder, "repo-list.yaml");
writeFileSync(repoList, REPO_LIST);

const stopped = new AbortController();
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => stopped.abort());
console.log("Starting a cluster with two nodes …");
const cluster = await startCluster(images, registryImages);
/** @type {Map<string, import("./conformance/junit.mjs").TestResult>} */
const results = new Map();
try {
  for (const [kind, tests] of Object.entries({ parallel, serial })) {
    if (tests.length === 0 || stopped.signal.aborted) continue;
    const reports = join(folder, kind);
    mkdirSync(reports, { recursive: true });
    console.log(`Running ${tests.length} ${kind} tests; log: ${join(reports, "log")}`);
    const found = await runTests(cluster, {
      programs: { binary, ginkgo, kubectl },
      folder: reports,
      workers: kind === "serial" ? 1 : Math.min(workers, tests.length),
      tests,
      repoList,
      signal: stopped.signal,
    });
    for (const name of tests) {
      const result = found.get(name);
      if (result) results.set(name, result);
    }
  }
} finally {
  await cluster.stop();
}
const rows = classifyResults(selected, results, EXCEPTIONS);
console.log(`\n${formatTable(rows)}`);
process.exitCode = isConformant(rows) ? 0 : 1;

/** @param {string} message @returns {never} */
function fail(message) {
  console.error(`conformance: ${message}`);
  process.exit(1);
}
