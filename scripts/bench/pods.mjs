// @ts-check
/**
 * `npm run bench -- pods`: measures the time from a local image to a running container for each
 * container runtime of Sagong and for containerd's own `ctr run`, the memory of a pod, and the
 * speed of image pulls from a registry on this machine. It uses its own containerd in temporary
 * namespaces.
 */
import { mkdtempSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { quantile } from "./shared/statistics.mjs";
import { readCommandLine } from "../lib/command-line.mjs";
import { prepare, root } from "../lib/prepare.mjs";

const HELP = `npm run bench -- pods [flags]

  Needs Linux, root and containerd.

  --only PART…   single, many, memory, pull; comma-separated (default: all)
  --rounds N     number of single pods per runtime (default 20)
  --at-once N    number of pods that start together (default 20)
  --no-build     use the existing build`;

const { flags } = readCommandLine(HELP, {
  only: { type: "string", default: "single,many,memory,pull" },
  rounds: { type: "whole", default: 20 },
  "at-once": { type: "whole", default: 20 },
  "no-build": { type: "boolean" },
});
if (!flags["no-build"]) prepare();
// Imported after the build, which creates these modules.
const { findMissingContainerdRequirements, startContainerd } =
  await import("../../packages/node/dist/agent/runtime/cri/testing/containerd.js");
const lacks = findMissingContainerdRequirements(process.env);
if (lacks !== undefined) {
  console.error(`bench pods ${lacks}`);
  process.exit(1);
}

/** @typedef {import("./pods/inside.mjs").PodResults} PodResults */

const folder = mkdtempSync(`${tmpdir()}/sagong-bench-pods-`);
const containerd = await startContainerd();
try {
  const words = [
    process.execPath,
    `${root}scripts/bench/pods/inside.mjs`,
    containerd.endpoint,
    folder,
    flags.only,
    flags.rounds,
    flags["at-once"],
  ];
  await containerd.run(words.map((word) => `'${word}'`).join(" "));
  // The program above has written this file.
  report(/** @type {PodResults} */ (JSON.parse(readFileSync(`${folder}/results.json`, "utf8"))));
} finally {
  await containerd.close();
  const { removeTreeSync } = await import("@sagong/base/real");
  removeTreeSync(folder);
}

/** @param {PodResults} results */
function report({ single, many, memory, pull }) {
  const cell = (/** @type {number} */ value, unit = "ms") =>
    `${value.toFixed(0)} ${unit}`.padStart(9);
  const table = (/** @type {string} */ title, /** @type {Record<string, number[]>} */ all) => {
    if (Object.keys(all).length === 0) return;
    console.log(`\n${title}\n${"".padEnd(34)}      p50       p99`);
    for (const [name, times] of Object.entries(all)) {
      console.log(name.padEnd(32) + cell(quantile(times, 0.5)) + cell(quantile(times, 0.99)));
    }
  };
  table("A pod with one container, from its image to its process", single);
  table(`The same, ${flags["at-once"]} at once: until each runs`, many);
  for (const [name, bytes] of Object.entries(memory)) {
    console.log(`memory of a pod, ${name}`.padEnd(32) + cell(bytes / 1024, "KiB"));
  }
  for (const [name, speed] of Object.entries(pull)) {
    console.log(`pull, unpack: ${name}`.padEnd(32) + cell(speed / 1e6, "MB/s"));
  }
}
