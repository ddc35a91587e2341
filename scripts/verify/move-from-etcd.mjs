// @ts-check
/**
 * `npm run verify -- move-from-etcd`: a real kube-apiserver moves from etcd to Sagong's store while
 * a client writes and others watch. It follows docs/store/from-etcd.md, on free loopback ports.
 */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { Agent, request } from "node:https";
import { tmpdir } from "node:os";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { findKubeApiServer } from "./compare/find-kube-apiserver.mjs";
import { readCommandLine, exitWithUsageError } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";

const HELP = `npm run verify -- move-from-etcd [--etcd FILE] [--binary FILE]

  --etcd FILE     the etcd to move from, with three members (default: that on the PATH)
  --binary FILE   a kube-apiserver (default: that of \`npm run tools\`)`;

const SAGONG = fileURLToPath(new URL("../../packages/cli/bin/sagong.mjs", import.meta.url));
const PATH = "/api/v1/namespaces/default/configmaps";
const PAUSE_MS_MAX = 2_000;
const WRITE_INTERVAL_MS = 20;
/** Time of writing before and after the promotion. */
const PHASE_MS = 6_000;
const WATCHERS = 5;

const { flags } = readCommandLine(HELP, { etcd: { type: "string" }, binary: { type: "string" } });
const binary = flags.binary ?? findKubeApiServer();
if (binary === undefined) {
  exitWithUsageError("there is no kube-apiserver: `npm run tools` installs one");
}
prepare();
// Imported after the installation, which links the packages.
const { Cluster, freePorts } = await import("../bench/shared/clusters.mjs");
const { KubeApiServer } = await import("./compare/kube-apiserver.mjs");

const folder = mkdtempSync(`${tmpdir()}/sagong-move-`);
const ports = await freePorts(8);
const common = { folder, profile: undefined, flags: { snapshotCount: 100_000, logLevel: "warn" } };
const etcd = new Cluster("etcd", { ...common, ports: ports.slice(2), etcd: flags.etcd ?? "etcd" });
const store = new Cluster("sagong", { ...common, ports: ports.slice(0, 2) });
const server = new KubeApiServer(`${folder}/api`);
const agent = new Agent({ keepAlive: true });
const writes = { names: /** @type {string[]} */ ([]), refused: 0, pauseMs: 0, isOver: false };

/** @param {string} path @param {object} [body] @returns {Promise<import("node:http").IncomingMessage>} */
async function send(path, body) {
  const headers = { ...server.headers, "content-type": "application/json" };
  const method = body ? "POST" : "GET";
  const asked = request(`${server.url}${path}`, { ...server.options, agent, headers, method });
  asked.end(body && JSON.stringify(body));
  return (await once(asked, "response"))[0];
}

/** Creates objects one by one, and records the longest time between two acknowledgements. */
async function write() {
  let lastMs = performance.now();
  for (let i = 0; !writes.isOver; i++) {
    const answer = await send(PATH, { metadata: { name: `move-${i}` } });
    await text(answer);
    if (answer.statusCode === 201) writes.names.push(`move-${i}`);
    else writes.refused++;
    writes.pauseMs = Math.max(writes.pauseMs, performance.now() - lastMs);
    if (answer.statusCode === 201) lastMs = performance.now();
    await sleep(WRITE_INTERVAL_MS);
  }
}

/** Opens one watch, and never opens it again. */
async function watch() {
  const { metadata } = JSON.parse(await text(await send(PATH)));
  const answer = await send(`${PATH}?watch=1&resourceVersion=${metadata.resourceVersion}`);
  const watcher = { names: new Set(), isBroken: false };
  createInterface({ input: answer })
    .on("line", (line) => {
      const { type, object } = JSON.parse(line);
      if (type !== "ADDED" || watcher.names.has(object.metadata.name)) watcher.isBroken = true;
      else watcher.names.add(object.metadata.name);
    })
    .on("error", () => (watcher.isBroken = true))
    .on("close", () => (watcher.isBroken = true));
  return watcher;
}

/** Number of times that kube-apiserver has filled a watch cache from a list. */
async function countCacheFills() {
  const metrics = await text(await send("/metrics"));
  const rows = [...metrics.matchAll(/^apiserver_watch_cache_initializations_total\S* (\d+)$/gm)];
  if (rows.length === 0) throw new Error("kube-apiserver does not count the fills of its caches");
  return rows.reduce((sum, [, count]) => sum + Number(count), 0);
}

/** @returns {Promise<boolean>} whether the move met its goals */
async function move() {
  const watchers = await Promise.all(Array.from({ length: WATCHERS }, watch));
  const writing = write();
  await sleep(PHASE_MS);
  const fills = await countCacheFills();
  const pids = etcd.members.map(({ child }) => child?.pid).join(" ");
  const promote = ["follow", "promote", "--", "sh", "-c", `kill -9 ${pids}`];
  const args = [SAGONG, "kv", `--endpoints=${store.endpoints.join(",")}`, ...promote];
  console.log((await promisify(execFile)(process.execPath, args)).stdout.trim());
  const before = writes.names.length;
  await sleep(PHASE_MS);
  writes.isOver = true;
  await writing;
  const { items } = JSON.parse(await text(await send(PATH)));
  const stored = new Set(items.map((/** @type {any} */ { metadata }) => metadata.name));
  const refills = (await countCacheFills()) - fills;
  const lost = writes.names.filter((name) => !stored.has(name)).length;
  const broken = watchers.filter(
    ({ names, isBroken }) => isBroken || !writes.names.every((name) => names.has(name)),
  ).length;
  const after = writes.names.length - before;
  console.log(`writes: ${before} before, ${after} after, ${writes.refused} refused, ${lost} lost`);
  console.log(`longest time without an acknowledged write: ${Math.round(writes.pauseMs)} ms`);
  console.log(`watches that ended or missed an event: ${broken} of ${WATCHERS}`);
  console.log(`watch caches of kube-apiserver that listed again: ${refills}`);
  return writes.pauseMs <= PAUSE_MS_MAX && after > 0 && lost + broken + refills === 0;
}

let isGood = false;
try {
  etcd.start();
  await etcd.ready();
  const follow = [`--follow=${etcd.endpoints.join(",")}`, "--follow-as-learner"];
  for (const member of store.members) member.flags = [...member.flags, ...follow];
  store.start();
  await store.ready();
  await server.start({ binary, endpoints: [...etcd.endpoints, ...store.endpoints] });
  isGood = await move();
} finally {
  for (const { log } of isGood ? [] : store.members) console.log(readFileSync(log, "utf8"));
  agent.destroy();
  await server.stop();
  await Promise.all([etcd.stop(), store.stop()]);
  rmSync(folder, { recursive: true, force: true });
}
console.log(isGood ? "passed" : "failed");
process.exit(isGood ? 0 : 1);
