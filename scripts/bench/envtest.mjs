// @ts-check
/**
 * `npm run bench -- envtest`: the time from the start of envtest's two programs to the first created
 * object, and their memory. Sagong and the real programs run in alternation. The results are medians.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, readlinkSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { readCommandLine } from "../lib/command-line.mjs";
import { prepare, root } from "../lib/prepare.mjs";
import { median } from "./shared/statistics.mjs";

const HELP = `npm run bench -- envtest [flags]

  --kube-apiserver FILE  the real API server (default: the one of \`npm run tools\`)
  --etcd FILE            the real etcd (default: the one on the PATH)
  --rounds N             number of starts of each pair (default 5)`;

const { flags } = readCommandLine(HELP, {
  "kube-apiserver": { type: "string", default: `${root}.tools/kube-apiserver` },
  etcd: { type: "string", default: "etcd" },
  rounds: { type: "whole", default: 5 },
});
prepare();
execFileSync(process.execPath, [`${root}scripts/build/bundle.mjs`], { stdio: "inherit" });
const { programsIn, TestEnvironment } = await import("./envtest/start-sequence.mjs");

/** Both API servers create further objects shortly after their start. */
const SETTLING_MS = 2_000;
/** kube-apiserver does not start without a default route. It only stores this address. */
const WITHOUT_ROUTE = ["--advertise-address=192.0.2.1"];
const COLUMNS = /** @type {const} */ ([
  ["ms", "first created object, ms"],
  ["memory", "memory, MiB"],
  ["resident", "sum of the resident sizes, MiB"],
]);

const work = mkdtempSync(`${tmpdir()}/sagong-bench-envtest-`);
try {
  const output = execFileSync(process.execPath, [`${root}dist/program.js`, "envtest"], {
    env: { ...process.env, XDG_CACHE_HOME: work },
    encoding: "utf8",
  });
  const sagong = await programsIn(output);
  const etcd = flags.etcd.includes("/") ? resolve(flags.etcd) : flags.etcd;
  const real = { etcd, apiServer: resolve(flags["kube-apiserver"]) };
  const rounds = [];
  // The first round does not count. It reads the programs from disk, and Sagong caches its code.
  for (let round = 0; round <= flags.rounds; round++)
    rounds.push({ sagong: await measure(sagong), real: await measure(real, WITHOUT_ROUTE) });
  console.log(`${"".padEnd(32)}  Sagong    real   ratio`);
  for (const [name, title] of COLUMNS) {
    const ours = median(rounds.slice(1).map((round) => round.sagong[name]));
    const theirs = median(rounds.slice(1).map((round) => round.real[name]));
    const cells = [ours.toFixed(0), theirs.toFixed(0), (ours / theirs).toFixed(2)];
    console.log(`${title.padEnd(32)}${cells.map((cell) => cell.padStart(8)).join("")}`);
  }
} finally {
  rmSync(work, { recursive: true, force: true });
}

/**
 * @param {import("./envtest/start-sequence.mjs").Programs} programs
 * @param {readonly string[]} serverFlags
 */
async function measure(programs, serverFlags = []) {
  const environment = new TestEnvironment(mkdtempSync(`${work}/round-`));
  await environment.prepare();
  try {
    const startedMs = performance.now();
    await environment.start(programs, serverFlags);
    const first = { metadata: { name: "first" } };
    const { code, body } = await environment.call("POST", "/api/v1/namespaces", first);
    const ms = performance.now() - startedMs;
    if (code !== 201) throw new Error(`the object was not created: ${JSON.stringify(body)}`);
    await sleep(SETTLING_MS);
    return { ms, ...memoryOf(environment.children.map(({ pid }) => Number(pid))) };
  } finally {
    await environment.stop();
  }
}

/**
 * Returns MiB. `memory` counts the mapped files of a program once, if two processes run it.
 * @param {readonly number[]} pids
 */
function memoryOf(pids) {
  /** @type {Map<string, number>} */
  const mapped = new Map();
  let [own, resident] = [0, 0];
  for (const pid of pids) {
    const status = readFileSync(`/proc/${pid}/status`, "utf8");
    const [all = 0, files = 0] = ["VmRSS", "RssFile"].map(
      (name) => Number(new RegExp(`${name}:\\s+(\\d+)`).exec(status)?.[1]) / 1024,
    );
    const program = readlinkSync(`/proc/${pid}/exe`);
    mapped.set(program, Math.max(files, mapped.get(program) ?? 0));
    own += all - files;
    resident += all;
  }
  return { memory: [...mapped.values()].reduce((sum, size) => sum + size, own), resident };
}
