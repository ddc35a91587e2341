// @ts-check
/**
 * `npm run verify -- leaks`: checks that pods leave nothing behind. A cluster with one node runs in
 * temporary namespaces. Half of the pods run one after another, the others in parallel. Processes,
 * mounts and other resources are counted before and after.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { readCommandLine } from "../lib/command-line.mjs";
import { prepare, root } from "../lib/prepare.mjs";

const HELP = `npm run verify -- leaks [flags]

  Needs Linux, root, containerd and runc.

  --pods N         number of pods to run (default 1000)
  --at-once N      number of parallel pods in the second half (default 20)
  --runtime KIND   oci or process (default oci)
  --kill-every S   kill the node agent with kill -9 about every S seconds (default: never)
  --no-build       use the existing build

Exit code 1 if something is left behind.`;

const { flags } = readCommandLine(HELP, {
  pods: { type: "whole", default: 1_000 },
  "at-once": { type: "whole", default: 20 },
  runtime: { type: "string", default: "oci" },
  "kill-every": { type: "whole", default: 0, min: 0 },
  "no-build": { type: "boolean" },
});
if (!flags["no-build"]) prepare();
// Imported after the build, which creates these modules.
const { findMissingContainerdRequirements, startContainerd } =
  await import("../../packages/node/dist/agent/runtime/cri/testing/containerd.js");
const lacks = findMissingContainerdRequirements(process.env);
if (lacks !== undefined) {
  console.error(`verify leaks ${lacks}`);
  process.exit(1);
}

/** Maximum number of leaked items that are printed per kind. */
const NAMED_MAX = 20;

/** @typedef {import("./leaks/inside.mjs").Found} Found */

const folder = mkdtempSync(`${tmpdir()}/sagong-leaks-`);
const machine = await startContainerd();
try {
  const program = `${root}scripts/verify/leaks/inside.mjs`;
  const { pods, runtime } = flags;
  const words = [process.execPath, program, folder, pods, flags["at-once"], runtime];
  words.push(flags["kill-every"]);
  await machine.run(words.map((word) => `'${word}'`).join(" "));
  // The program above has written this file.
  report(/** @type {Found[]} */ (JSON.parse(readFileSync(`${folder}/results.json`, "utf8"))));
} finally {
  await machine.close();
  rmSync(folder, { recursive: true, force: true });
}

/** @param {readonly Found[]} found */
function report([before = {}, after = {}]) {
  console.log(`\nafter ${flags.pods} pods${"".padEnd(17)}before    after`);
  for (const [kind, names] of Object.entries(after)) {
    const had = before[kind] ?? [];
    const isMore = names.length > had.length;
    const told = isMore ? "   more" : "";
    console.log(
      `${kind.padEnd(26)}${String(had.length).padStart(9)}${String(names.length).padStart(9)}${told}`,
    );
    if (!isMore) continue;
    process.exitCode = 1;
    const known = new Set(had);
    const added = names.filter((name) => !known.has(name));
    for (const name of added.slice(0, NAMED_MAX)) console.log(`  ${name}`);
  }
}
