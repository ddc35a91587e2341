// @ts-check
/**
 * `npm run bench -- limits`: checks that no request can hold the API server. Each row is one kind of
 * request, which is measured from its usual size to past its limit. docs/reference/limits.md has the method.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { loadavg, tmpdir } from "node:os";
import { cellsOf, COLUMNS, failuresOf } from "./limits/result-table.mjs";
import { machineFacts } from "./shared/machine.mjs";
import { readCommandLine, exitWithUsageError } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";

const HELP = `npm run bench -- limits [flags]

  --only TEXT     only rows whose name contains the text; may be given several times
  --json FILE     write the run to FILE
  --before DIR    measure the build of another checkout
  --profile DIR   write CPU profiles of the API server and the store to DIR
  --no-build      use the existing build

The exit code is 1 if a row fails. Needs Linux.`;

const { flags } = readCommandLine(HELP, {
  only: { type: "list" },
  before: { type: "string" },
  profile: { type: "string" },
  json: { type: "string" },
  "no-build": { type: "boolean" },
});
if (!flags["no-build"]) prepare();
// Imported after the installation, which links the packages.
const { ProbedServer } = await import("./limits/probed-server.mjs");
const { prepareRows, ROWS, runRow } = await import("./limits/run-rows.mjs");

const rows = ROWS.filter(({ name }) => flags.only?.some((text) => name.includes(text)) ?? true);
if (rows.length === 0)
  exitWithUsageError(`no row has such a name: ${ROWS.map(({ name }) => name).join("; ")}`);
const folder = mkdtempSync(`${tmpdir()}/sagong-bench-limits-`);
// The servers end with this process. The handlers let it remove their folder.
process.once("exit", () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
for (const signal of /** @type {const} */ (["SIGINT", "SIGTERM"]))
  process.once(signal, () => process.exit(1));
const server = await ProbedServer.start({ folder, profile: flags.profile, checkout: flags.before });
const results = [];
try {
  await prepareRows(server, rows);
  print(COLUMNS);
  for (const row of rows) {
    const result = await runRow(server, row);
    results.push(result);
    print(cellsOf(result));
    for (const why of failuresOf(result)) console.log(`  fails: ${why}`);
  }
} finally {
  await server.stop();
}
if (flags.json !== undefined) {
  const date = new Date().toISOString().slice(0, 10);
  record(flags.json, {
    machine: machineFacts({ date, folder, etcd: "etcd" }),
    load: loadavg()[0] ?? 0,
    results,
  });
}
if (results.some((result) => failuresOf(result).length > 0)) process.exitCode = 1;

/** @param {readonly string[]} cells */
function print([name = "", ...cells]) {
  console.log(name.padEnd(44) + cells.map((cell) => cell.padStart(11)).join(""));
}

/** @param {string} path @param {import("./limits/result-table.mjs").LimitsRecord} run */
function record(path, run) {
  const roundNumbers = (/** @type {string} */ _key, /** @type {unknown} */ value) =>
    typeof value === "number" ? Number(value.toFixed(1)) : value;
  const text = JSON.stringify(run, roundNumbers, 2);
  writeFileSync(path, `${text}\n`);
}
