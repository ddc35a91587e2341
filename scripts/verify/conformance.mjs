// @ts-check
/**
 * `npm run conformance`: runs Kubernetes' own tests against a cluster of two nodes with
 * real containers. A table shows which tests passed, failed or were skipped, and why.
 */
import { setMaxListeners } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { readCommandLine, exitWithUsageError } from "../lib/command-line.mjs";
import { prepare, root } from "../lib/prepare.mjs";
import { writeJson } from "../lib/write-json.mjs";
import { loadExceptions } from "./conformance/exceptions.mjs";
import {
  formatTable,
  isConformant,
  classifyResults,
  summarizeRows,
} from "./conformance/report.mjs";
import { describeMissingRequirement } from "./conformance/requirements.mjs";
import { listWideTests, queryTestProgram, runTests } from "./conformance/run.mjs";
import { selectTests } from "./conformance/tests.mjs";

const PROGRESS_EVERY = 100;

const HELP = `npm run conformance -- --binary FILE [flags]

  Needs Linux and root.

  --binary FILE    e2e.test of a Kubernetes release
                   (kubernetes-test-linux-amd64.tar.gz contains it)
  --suite NAME     conformance (default), or wide: all other tests that are not marked Feature,
                   Slow, Serial, Disruptive or Flaky
  --focus REGEXP   run only tests whose names match
  --limit SECONDS  time limit of each test (default: 900)
  --kubectl FILE   kubectl for the tests (default: kubectl beside the binary, or .tools/kubectl)
  --programs DIR   folder with programs to build the test images from (default: the folder of the
                   binary); if it has none, the images are pulled from their registries
  --images DIR     folder that keeps the test images; if it exists, they are used as they are
  --workers N      number of parallel tests (default: three per processor)
  --results DIR    folder for the logs, the reports and pulled images (default .conformance)
  --json FILE      write the number of tests with each result, and the reasons of failures, to FILE
  --without-apps   run the program without the packages apps, compose and addons
  --no-build       use the existing build

Exit code 1 if a test failed for a reason that scripts/verify/conformance does not list, or hung.`;

const { flags } = readCommandLine(HELP, {
  binary: { type: "string" },
  suite: { type: "string", default: "conformance" },
  limit: { type: "whole", default: 900 },
  images: { type: "string" },
  focus: { type: "string" },
  kubectl: { type: "string" },
  programs: { type: "string" },
  workers: { type: "whole", default: 3 * availableParallelism() },
  results: { type: "string", default: `${root}.conformance` },
  json: { type: "string" },
  "without-apps": { type: "boolean" },
  "no-build": { type: "boolean" },
});
if (flags.binary === undefined) exitWithUsageError("--binary: expected Kubernetes' e2e.test");
const { suite } = flags;
if (suite !== "conformance" && suite !== "wide") {
  fail(`--suite ${suite}: expected conformance or wide`);
}

const binary = resolve(flags.binary);
const beside = dirname(binary);
const kubectl = resolve(
  flags.kubectl ??
    [join(beside, "kubectl"), `${root}.tools/kubectl`].find((path) => existsSync(path)) ??
    "kubectl",
);
for (const path of [binary, kubectl]) {
  if (!existsSync(path)) fail(`${path} does not exist`);
}
const { workers } = flags;
const programs = resolve(flags.programs ?? beside);
const areImagesBuilt = flags.programs !== undefined || existsSync(join(programs, "agnhost"));
const missing = describeMissingRequirement({ areImagesBuilt });
if (missing !== undefined) fail(missing);

if (!flags["no-build"]) prepare();
// Imported after the installation, which links the packages.
const { parseYaml } = await import("../../packages/apiserver/src/server/parse-yaml.ts");
const { buildImages, conformanceImages, describeMissingPrograms, pullImages } =
  await import("./conformance/images.mjs");
const { tagForRegistry, REPO_LIST } = await import("./conformance/registry.mjs");
const { startCluster } = await import("./conformance/cluster.mjs");

const folder = resolve(flags.results);
mkdirSync(folder, { recursive: true });
const findException = await loadExceptions(suite);
const { parallel, serial } = selectTests(
  suite === "wide" ? listWideTests(binary, join(folder, "list")) : listConformanceTests(),
  flags.focus === undefined ? undefined : new RegExp(flags.focus),
);
const selected = [...parallel, ...serial].toSorted();
if (selected.length === 0) fail(`no test of the suite ${suite} matches ${flags.focus}`);

const names = conformanceImages(queryTestProgram(binary, "--list-images").trim().split("\n"));
const images = await provideImages();
const registryImages = await tagForRegistry(images, names);
const repoList = join(folder, "repo-list.yaml");
writeFileSync(repoList, REPO_LIST);

const stopped = new AbortController();
setMaxListeners(workers + 1, stopped.signal);
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => stopped.abort());
console.log("Starting a cluster with two nodes …");
const hasApps = !flags["without-apps"];
const cluster = await startCluster({ images, registryImages, folder, kubectl, hasApps });
/** @type {Map<string, import("./conformance/junit.mjs").TestResult>} */
const results = new Map();
try {
  for (const [kind, all] of Object.entries({ serial, parallel })) {
    const tests = all.filter((name) => !findException(name)?.isLeftOut);
    if (tests.length === 0 || stopped.signal.aborted) continue;
    console.log(`Running ${tests.length} ${kind} tests; kubeconfig: ${cluster.kubeconfig}`);
    await runTests(cluster, {
      programs: { binary, kubectl },
      folder: join(folder, kind),
      workers: kind === "serial" ? 1 : workers,
      tests,
      limitSeconds: flags.limit,
      repoList,
      signal: stopped.signal,
      onResult: record,
    });
  }
} finally {
  await cluster.stop();
}
const rows = classifyResults(selected, results, findException);
console.log(`\n${formatTable(rows)}`);
writeJson(flags.json, summarizeRows(rows));
process.exitCode = isConformant(rows) ? 0 : 1;

function listConformanceTests() {
  const all = /** @type {readonly { readonly codename: string }[]} */ (
    parseYaml(queryTestProgram(binary, "--list-conformance-tests")).value
  );
  return all.map(({ codename }) => codename);
}

/** Returns the folder with the test images, after it has built or pulled them. */
async function provideImages() {
  if (flags.images !== undefined && existsSync(flags.images)) return resolve(flags.images);
  if (!areImagesBuilt) {
    const pulled = resolve(flags.images ?? join(folder, "images"));
    console.log(`Pulling ${names.length} test images …`);
    if (pullImages(pulled, names)) return pulled;
    fail("cannot pull the test images; scripts/verify/conformance/README.md says how to make them");
  }
  const lacking = describeMissingPrograms(programs);
  if (lacking !== undefined) fail(lacking);
  console.log(`Making ${names.length} test images …`);
  const built = resolve(flags.images ?? mkdtempSync(`${tmpdir()}/sagong-conformance-`));
  if (flags.images === undefined) {
    process.once("exit", () => rmSync(built, { recursive: true, force: true }));
  }
  await buildImages(built, names, programs);
  return built;
}

/**
 * Keeps a result. Prints a failure at once, because a run takes long.
 * @param {string} name @param {import("./conformance/junit.mjs").TestResult} result @param {string} log
 */
function record(name, result, log) {
  results.set(name, result);
  if (result.state === "failed" || result.state === "hung") {
    console.log(`${result.state}: ${name}\n    ${result.reason}\n    ${log}`);
  }
  if (results.size % PROGRESS_EVERY === 0) console.log(`${results.size} tests have ended`);
}

/** @param {string} message @returns {never} */
function fail(message) {
  console.error(`conformance: ${message}`);
  process.exit(1);
}
