// @ts-check
/**
 * `npm run verify -- replace-etcd`: three members of etcd under a real kube-apiserver are stopped
 * while clients write, and ours start on their folders. Each round ends with the way back to etcd.
 * The steps are those of docs/store/replace-etcd.md.
 */
import { once } from "node:events";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { Agent, request } from "node:https";
import { tmpdir } from "node:os";
import { resolve } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { exitWithUsageError, readCommandLine } from "../lib/command-line.mjs";
import { prepare, root } from "../lib/prepare.mjs";
import { runInNamespaces } from "../lib/run-in-namespaces.mjs";

const HELP = `npm run verify -- replace-etcd --kubeadm FILE [flags]

  Needs Linux, root, ip, curl, and the kube-apiserver of \`npm run tools\`.

  --kubeadm FILE   writes the certificates and etcd's arguments
  --etcd FOLDER    has etcd, etcdctl and, from 3.5 on, etcdutl (default: /usr/bin)
  --rounds N       default: 10
  --seed N         draws the moments and the order of the stops (default: 1)
  --no-build       use the existing bundle`;

const PATH = "/api/v1/namespaces/default/configmaps";
const WRITERS = 8;
const REQUEST_LIMIT_MS = 5_000;
const LOAD_MS_MAX = 1_500;
const DAMAGED = "kill -9 and a damaged log";
/** The ways to stop etcd: the signal, the longest time between two members, and whether ours starts at once. */
const STOPS = /** @type {const} */ ([
  { name: "kill -9 at once", signal: "SIGKILL", gapMsMax: 0, isRolling: false },
  { name: "kill -9 in turn", signal: "SIGKILL", gapMsMax: 400, isRolling: false },
  { name: "kill -9 and replace in turn", signal: "SIGKILL", gapMsMax: 3_000, isRolling: true },
  { name: "SIGTERM", signal: "SIGTERM", gapMsMax: 0, isRolling: false },
  { name: DAMAGED, signal: "SIGKILL", gapMsMax: 0, isRolling: false },
]);

const { flags } = readCommandLine(HELP, {
  kubeadm: { type: "string" },
  etcd: { type: "string", default: "/usr/bin" },
  rounds: { type: "string", default: "10" },
  seed: { type: "string", default: "1" },
  "no-build": { type: "boolean" },
});
if (flags.kubeadm === undefined) exitWithUsageError("expected --kubeadm");
const [rounds, seed] = [Number(flags.rounds), Number(flags.seed)];
if (!(rounds > 0) || !Number.isSafeInteger(seed)) {
  exitWithUsageError(`--rounds is ${flags.rounds} and --seed is ${flags.seed}, expected numbers`);
}
if (process.pid !== 1) {
  if (!flags["no-build"]) prepare();
  process.exit(await runInNamespaces([fileURLToPath(import.meta.url), ...process.argv.slice(2)]));
}
process.once("disconnect", () => process.exit(2));
const { seededRandom } = await import("@sagong/base");
const { KubeadmEtcd } = await import("./compare/kubeadm-etcd.mjs");
const { KubeApiServer } = await import("./compare/kube-apiserver.mjs");

const random = seededRandom(seed);
/** @param {number} max */
const draw = (max) => random.nextUint32() % (max + 1);
const folder = mkdtempSync(`${tmpdir()}/sagong-replace-`);
const ours = `${folder}/etcd`;
symlinkSync(`${root}bin/sagong.mjs`, ours);
const cluster = new KubeadmEtcd({
  folder,
  kubeadm: resolve(flags.kubeadm),
  tools: resolve(flags.etcd),
});
const server = new KubeApiServer(`${folder}/api`);
const agent = new Agent({ keepAlive: true });
/** The resource version of each acknowledged object. @type {Map<string, string>} */
const acknowledged = new Map();
let sent = 0;

/** @param {object} [body] */
async function send(body) {
  const headers = { ...server.headers, "content-type": "application/json" };
  const how = body ? { method: "POST", signal: AbortSignal.timeout(REQUEST_LIMIT_MS) } : {};
  const asked = request(`${server.url}${PATH}`, { ...server.options, agent, headers, ...how });
  asked.end(body && JSON.stringify(body));
  const [answer] = await once(asked, "response");
  const content = await text(answer);
  if (answer.statusCode >= 300) throw new Error(content);
  return JSON.parse(content);
}

async function create() {
  const { metadata } = await send({
    metadata: { name: `c-${sent++}` },
    data: { a: "x".repeat(draw(3_000)) },
  });
  acknowledged.set(metadata.name, metadata.resourceVersion);
}

/** Resolves with the result of `action`, during which clients write. @template T @param {() => Promise<T>} action */
async function underLoad(action) {
  let isOver = false;
  const writers = Array.from({ length: WRITERS }, async () => {
    // A failed write was not acknowledged, so it may or may not exist.
    for (; !isOver;) await create().catch(() => sleep(500));
  });
  try {
    return await action();
  } finally {
    isOver = true;
    await Promise.all(writers);
  }
}

/** Resolves with the messages of the members that refused. @param {(typeof STOPS)[number]} stop */
async function replace({ name, signal, gapMsMax, isRolling }) {
  await cluster.retry(create);
  await sleep(draw(LOAD_MS_MAX));
  await Promise.all(
    cluster.members.map(async (member) => {
      await sleep(draw(2 * gapMsMax));
      await cluster.stop(member, signal);
      if (isRolling) cluster.start(member, ours);
    }),
  );
  if (name === DAMAGED) cluster.damageLog(draw(cluster.members.length - 1));
  if (!isRolling) for (const member of cluster.members) cluster.start(member, ours);
  const refusals = await cluster.waitUntilReady();
  if (refusals.length === 0) await cluster.retry(create);
  return refusals;
}

/** Counts the acknowledged objects that the API server or a member lacks. */
async function countMissing() {
  const { items } = await cluster.retry(() => send());
  const views = [
    new Map(
      items.map((/** @type {any} */ { metadata }) => [metadata.name, metadata.resourceVersion]),
    ),
    ...(await Promise.all(
      cluster.members.map((member) =>
        cluster.readRevisions(member, "/registry/configmaps/default/"),
      ),
    )),
  ];
  return [...acknowledged].filter(([name, version]) =>
    views.some((view) => view.get(name) !== version),
  ).length;
}

const counts = { tookOver: 0, refused: 0, missing: 0 };
await cluster.create();
await server.start({ binary: `${root}.tools/kube-apiserver`, ...cluster.apiServerOptions });
for (let round = 0; round < rounds && counts.missing === 0; round++) {
  const stop = STOPS[round % STOPS.length] ?? STOPS[0];
  const refusals = await underLoad(() => replace(stop));
  const tails = cluster.members.map(
    ({ output }) => /took over .*?logEntries\W+(\d+)/.exec(output)?.[1] ?? "-",
  );
  for (const refusal of refusals) console.log(refusal);
  // The advice of a refusal: the member gets its data from the others.
  if (refusals.length > 0) await cluster.refillRefused(ours);
  counts[refusals.length > 0 ? "refused" : "tookOver"]++;
  counts.missing = await countMissing();
  await cluster.checkEqualHashes();
  console.log(
    `${stop.name}: ${counts.missing} of ${acknowledged.size} writes missing; entries only in the logs: ${tails.join(", ")}`,
  );
  if (round + 1 < rounds) await cluster.goBackToEtcd();
}
await server.stop("SIGKILL");
await Promise.all(cluster.members.map((member) => cluster.stop(member, "SIGKILL")));
rmSync(folder, { recursive: true });
console.log(`rounds that took over: ${counts.tookOver}, refused: ${counts.refused}`);
process.exit(counts.missing === 0 && counts.tookOver > 0 ? 0 : 1);
