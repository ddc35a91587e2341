// @ts-check
/**
 * `npm run verify -- compare-validation`: sends thousands of objects, each with one unusual field, as dry
 * runs to a real kube-apiserver and to Sagong's API server. Prints every request that they judge
 * differently, unless a rule in `compare/validation/known-differences.mjs` explains it. The script starts
 * its own processes on free loopback ports.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { findKubeApiServer } from "./compare/find-kube-apiserver.mjs";
import { readCommandLine, exitWithUsageError } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";

const HELP = `npm run verify -- compare-validation [--binary FILE] [--fields] [--resource NAME] [--write]

  --binary FILE     a kube-apiserver of release 1.34 (default: that of \`npm run tools\`)
  --fields          also compare the fields that both servers name when they refuse a request
  --resource NAME   compare only this resource, for example flowschemas. Can be repeated
  --write           save the answers of kube-apiserver as data for the unit test

The exit code is 1 if a difference has no explanation.`;

const { flags } = readCommandLine(HELP, {
  binary: { type: "string" },
  fields: { type: "boolean" },
  resource: { type: "list" },
  write: { type: "boolean" },
});
const binary = flags.binary ?? findKubeApiServer();
if (binary === undefined) {
  exitWithUsageError(
    "there is no kube-apiserver: `npm run tools` installs one, --binary names another",
  );
}
prepare();
// Imported after the installation, which links the packages.
const { BenchmarkServer } = await import("../bench/api/api-server.mjs");
const { freePorts } = await import("../bench/shared/clusters.mjs");
const { KubeApiServer } = await import("./compare/kube-apiserver.mjs");
const { packAnswers } = await import("./compare/validation/answers.mjs");
const { DISABLED_PLUGINS } = await import("./compare/validation/ask-in-process.mjs");
const { RunningServer } = await import("./compare/validation/ask-server.mjs");
const { casesOf, nameOf, SAMPLES } = await import("./compare/validation/cases.mjs");
const { differencesOf, isExplained, isAcceptanceDifference } =
  await import("./compare/validation/differences.mjs");

const { KNOWN_DIFFERENCES } = await import("./compare/validation/known-differences.mjs");

const ANSWERS = new URL("compare/validation/answers.json", import.meta.url);
const ABOUT =
  "Answers of kube-apiserver 1.34.3 to the requests of cases.mjs. Written by `npm run verify -- compare-validation --write`.";

const known = [...new Set(SAMPLES.map(({ resource }) => resource))];
const wrong = flags.resource?.find((name) => !known.includes(name));
if (wrong !== undefined) {
  console.log(`--resource ${wrong}: expected one of ${known.join(", ")}`);
  process.exit(1);
}
const samples = SAMPLES.filter(({ resource }) => (flags.resource ?? known).includes(resource));

const folder = mkdtempSync(`${tmpdir()}/sagong-compare-`);
const options = { profile: undefined, checkout: undefined };
const plugins = `--disable-admission-plugins=${DISABLED_PLUGINS.join(",")}`;
// Each server has its own store, because both write the same objects.
const ours = new BenchmarkServer({ folder: `${folder}/ours`, ...options }, await freePorts(6));
const around = new BenchmarkServer({ folder: `${folder}/theirs`, ...options }, await freePorts(6));
const server = ours.addServer(`${folder}/ours/api`, [plugins]);
const reference = new KubeApiServer(`${folder}/theirs/api`);
let asked = 0;
/** @type {string[]} */
const differences = [];
try {
  for (const one of [ours, around]) one.store.start();
  await Promise.all([ours.store.ready(), around.store.ready()]);
  await server.startApi();
  const { endpoints } = around.store;
  await reference.start({ binary, endpoints, flags: [plugins] });
  const right = new RunningServer(reference);
  const own = new RunningServer({ url: server.url, options: server.tls });
  /** @type {Record<string, import("./compare/validation/answers.mjs").Kept>} */
  const kept = {};
  for (const sample of samples) {
    const cases = casesOf(sample);
    const answers = await Promise.all([right, own].map((one) => one.askAll(sample, cases)));
    const [wanted = [], given = []] = answers;
    differences.push(...differencesOf(cases, wanted, given));
    kept[nameOf(sample)] = packAnswers(wanted);
    asked += cases.length;
  }
  right.close();
  own.close();
  if (flags.write) {
    const others = flags.resource ? JSON.parse(readFileSync(ANSWERS, "utf8")).answers : {};
    const answers = { ...others, ...kept };
    writeFileSync(ANSWERS, `${JSON.stringify({ about: ABOUT, answers }, null, 2)}\n`);
  }
} finally {
  await reference.stop();
  await Promise.all([ours.stop(), around.stop()]);
  rmSync(folder, { recursive: true, force: true });
}
const compared = flags.fields ? differences : differences.filter(isAcceptanceDifference);
const unexplained = compared.filter((one) => !isExplained(one));
for (const one of unexplained) console.log(one);
const unused = flags.resource
  ? []
  : KNOWN_DIFFERENCES.filter(({ explains }) => !differences.some((one) => explains.test(one)));
for (const { why } of unused) console.log(`explains nothing: ${why}`);
console.log(
  `${asked} requests: ${compared.length} answered differently, ${unexplained.length} without an explanation`,
);
process.exit(unexplained.length + unused.length === 0 ? 0 : 1);
