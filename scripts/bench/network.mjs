// @ts-check
/**
 * `npm run bench -- network`: measures the cost of services and ingresses.
 * With `--churn` it checks whether connections are lost while endpoints come and go. Everything
 * runs in a temporary network namespace.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { fileURLToPath } from "node:url";
import { readCommandLine } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";

const HELP = `npm run bench -- network [flags]

  Needs Linux and root. Also measures haproxy and nginx if they are installed.

  --only PART…     speed, tunnels (needs WireGuard); comma-separated (default: speed)
  --requests N     number of requests for each measured way (default 50000)
  --churn          only check connections while endpoints come and go
  --seconds N      duration of --churn for each proxy (default 300)
  --no-build       use the existing build`;

const { flags } = readCommandLine(HELP, {
  only: { type: "string", default: "speed" },
  requests: { type: "whole", default: 50_000 },
  churn: { type: "boolean" },
  seconds: { type: "number", default: 300 },
  "no-build": { type: "boolean" },
});
/** Environment variable that is set for the program inside the namespace. */
const INSIDE = "SAGONG_BENCH_NETWORK";
if (process.env[INSIDE] !== "inside") {
  if (process.platform !== "linux" || process.getuid?.() !== 0) {
    console.error("bench network makes a network namespace: needs Linux and root");
    process.exit(1);
  }
  if (!flags["no-build"]) prepare();
  // Inside the namespace, service addresses belong to this machine.
  const enter =
    'ip link set lo up && ip route add local 10.96.0.0/16 dev lo src 127.0.0.1 && exec "$@"';
  const words = [
    "--net",
    "sh",
    "-c",
    enter,
    "sh",
    process.execPath,
    fileURLToPath(import.meta.url),
  ];
  const env = { ...process.env, [INSIDE]: "inside" };
  const inside = spawn("unshare", [...words, ...process.argv.slice(2)], { stdio: "inherit", env });
  // The child cleans up. Ctrl-C reaches it directly from the terminal.
  for (const signal of /** @type {const} */ (["SIGTERM", "SIGHUP"]))
    process.on(signal, () => inside.kill(signal));
  process.on("SIGINT", () => {});
  const [status] = await once(inside, "exit");
  process.exit(status ?? 1);
}

// Imported after the installation, which links the packages.
const { MODES, NetworkBench } = await import("./network/network-bench.mjs");
const { measureChurn: churn } = await import("./network/churn.mjs");
const { measureSpeed } = await import("./network/speed.mjs");
const { measureTunnels } = await import("./network/tunnels.mjs");

const chosen = new Set(flags.only.split(","));
const folder = mkdtempSync(`${tmpdir()}/sagong-bench-network-`);
const bench = await NetworkBench.start(folder);
// Remove all processes and the folder, however the program ends.
for (const signal of /** @type {const} */ (["SIGINT", "SIGTERM", "SIGHUP"]))
  process.once(signal, () => void cleanUp().then(() => process.exit(1)));
const ms = (/** @type {number} */ value) => `${value.toFixed(value < 10 ? 1 : 0)} ms`;
try {
  if (flags.churn) {
    for (const mode of MODES) await showChurn(mode);
  } else {
    const load = { folder, requests: flags.requests };
    const parts = { speed: () => measureSpeed(bench, load), tunnels: () => measureTunnels(load) };
    for (const [part, measure] of Object.entries(parts)) {
      for (const row of chosen.has(part) ? await measure() : []) {
        const { name, perSecond, p50Ms, p99Ms, cpuMicros, ofHaproxy = Number.NaN } = row;
        const latency = `p50 ${ms(p50Ms)}, p99 ${ms(p99Ms)}`;
        const cpu =
          cpuMicros === undefined ? "" : `, ${cpuMicros.toFixed(0)} µs of its CPU a request`;
        const share = Number.isNaN(ofHaproxy)
          ? ""
          : `, ${(ofHaproxy * 100).toFixed(0)} % of haproxy`;
        console.log(
          `${name.padEnd(24)} ${perSecond.toFixed(0).padStart(7)} a second  ${latency}${cpu}${share}`,
        );
      }
    }
  }
} finally {
  await cleanUp();
}

/** @param {import("./network/network-bench.mjs").Mode} mode */
async function showChurn(mode) {
  const result = await churn(bench, { mode, seconds: flags.seconds });
  const { changes, connections, held, faults, lateP50Ms, lateMaxMs } = result;
  console.log(`${mode}: ${changes} changes, ${connections} new connections, ${held} that stayed
  lost                ${faults.length}
  an endpoint that left got its last connection after p50 ${ms(lateP50Ms)}, longest ${ms(lateMaxMs)}`);
  if (faults.length === 0) return;
  console.log(faults.slice(0, 10).join("\n"));
  process.exitCode = 1;
}

async function cleanUp() {
  await bench.stop();
  const { removeTreeSync } = await import("@sagong/base/real");
  removeTreeSync(folder);
}
