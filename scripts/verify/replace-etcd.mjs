// @ts-check
/**
 * `npm run verify -- replace-etcd`: kubeadm creates three control planes, and their kubelets replace
 * etcd with our image while clients write. Then the leader is killed, a node joins again, and
 * Kubernetes and the store are upgraded. The steps are those of docs/store/replace-etcd.md.
 */
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { Agent, request } from "node:https";
import { tmpdir } from "node:os";
import { basename, resolve } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { SAGONG_VERSION, seededRandom } from "@sagong/base";
import { exitWithUsageError, readCommandLine } from "../lib/command-line.mjs";
import { runInNamespaces } from "../lib/run-in-namespaces.mjs";
import { KubeadmEtcd } from "./compare/kubeadm-etcd.mjs";
import { KubeadmMachine } from "./compare/kubeadm-machine.mjs";

const HELP = `npm run verify -- replace-etcd --image FILE --from FOLDER --to FOLDER [flags]

  Needs Linux with cgroup v1, root, and the containerd, runc, CNI plug-ins and busybox of \`npm run tools\`.

  --image FILE     the store's image, from \`npm run release\`
  --from FOLDER    has kubeadm, kubelet and the control plane, as conda-forge's kubernetes-server
  --to FOLDER      the same for the release to upgrade to, and kubectl
  --etcd FOLDER    has etcd 3.5.11 or later, etcdctl and etcdutl (default: /usr/bin)
  --rounds N       takeovers, with the way back to etcd between them (default: 5)
  --seed N         draws the moments and the order of the stops (default: 1)`;

const PATH = "/api/v1/namespaces/default/configmaps";
const OURS = `localhost/sagong/etcd:${SAGONG_VERSION}`;
const WRITE_GAP_MS = 200;
const REQUEST_LIMIT_MS = 5_000;
const LOAD_MS_MAX = 5_000;
const DAMAGED = "kill -9 and a damaged log";
/** The ways to stop etcd: the signal, if the kubelet does not send it, and the longest time between two members. */
const STOPS = /** @type {const} */ ([
  { name: "edit the manifests at once", signal: undefined, gapMsMax: 0 },
  { name: DAMAGED, signal: "SIGKILL", gapMsMax: 0 },
  { name: "kill -9 at once", signal: "SIGKILL", gapMsMax: 0 },
  { name: "edit the manifests in turn", signal: undefined, gapMsMax: 60_000 },
  { name: "kill -9 in turn", signal: "SIGKILL", gapMsMax: 6_000 },
]);

const { flags } = readCommandLine(HELP, {
  image: { type: "string" },
  from: { type: "string" },
  to: { type: "string" },
  etcd: { type: "string", default: "/usr/bin" },
  rounds: { type: "string", default: "5" },
  seed: { type: "string", default: "1" },
});
if (!flags.image || !flags.from || !flags.to)
  exitWithUsageError("expected --image, --from and --to");
const [rounds, seed] = [Number(flags.rounds), Number(flags.seed)];
if (!(rounds > 0) || !Number.isSafeInteger(seed)) {
  exitWithUsageError(`--rounds is ${flags.rounds} and --seed is ${flags.seed}, expected numbers`);
}
const folder = (process.env["REPLACE_ETCD_FOLDER"] ??= mkdtempSync(`${tmpdir()}/sagong-replace-`));
if (process.pid !== 1) {
  const code = await runInNamespaces([fileURLToPath(import.meta.url), ...process.argv.slice(2)]);
  KubeadmMachine.removeCgroups(basename(folder));
  if (code === 0) rmSync(folder, { recursive: true });
  else console.log(`The logs are in ${folder}/cp*/log`);
  process.exit(code);
}
process.once("disconnect", () => process.exit(2));

const random = seededRandom(seed);
/** @param {number} max */
const draw = (max) => random.nextUint32() % (max + 1);
const cluster = new KubeadmEtcd({
  folder,
  from: resolve(flags.from),
  to: resolve(flags.to),
  tools: resolve(flags.etcd),
  archive: resolve(flags.image),
});
const agent = new Agent({ keepAlive: true });
/** The resource version of each acknowledged object. @type {Map<string, string>} */
const acknowledged = new Map();
let sent = 0;

/** @param {KubeadmMachine} member @param {object} [body] */
async function send({ address }, body) {
  const headers = { "content-type": "application/json" };
  const how = body ? { method: "POST", signal: AbortSignal.timeout(REQUEST_LIMIT_MS) } : {};
  const url = `https://${address}:6443${PATH}`;
  const asked = request(url, { ...cluster.credentials, agent, headers, ...how });
  asked.end(body && JSON.stringify(body));
  const [answer] = await once(asked, "response");
  const content = await text(answer);
  if (answer.statusCode >= 300) throw new Error(content);
  return JSON.parse(content);
}

/** @param {KubeadmMachine} member */
async function create(member) {
  const { metadata } = await send(member, {
    metadata: { name: `c-${sent++}` },
    data: { a: "x".repeat(draw(3_000)) },
  });
  acknowledged.set(metadata.name, metadata.resourceVersion);
}

/**
 * Runs `action` while a client writes to each API server. Then each pod must be ready with `image`,
 * and each member must have all acknowledged objects.
 * @param {string} name @param {() => Promise<unknown>} action
 */
async function step(name, action, image = OURS) {
  const startMs = performance.now();
  const writes = { isOver: false, lastMs: startMs, pauseMs: 0 };
  const writers = cluster.onAll(async (member) => {
    for (; !writes.isOver; await sleep(WRITE_GAP_MS)) {
      // A failed write was not acknowledged, so it may or may not exist.
      const [{ status }] = await Promise.allSettled([create(member)]);
      if (status === "rejected") continue;
      writes.pauseMs = Math.max(writes.pauseMs, performance.now() - writes.lastMs);
      writes.lastMs = performance.now();
    }
  });
  await sleep(draw(LOAD_MS_MAX));
  await action();
  const restarts = await cluster.onAll((member) => cluster.waitForPod(member, image));
  await cluster.onAll((member) => cluster.retry(() => create(member)));
  writes.isOver = true;
  await writers;
  const missing = await countMissing();
  await cluster.checkEqualHashes();
  const [seconds, pause] = [performance.now() - startMs, writes.pauseMs].map((ms) => ms / 1_000);
  console.log(
    `${name}: ${missing} of ${acknowledged.size} writes missing; longest pause ${pause?.toFixed(1)} s; ` +
      `restarts ${restarts.join(", ")}; ${seconds?.toFixed(0)} s`,
  );
  if (missing > 0) process.exit(1);
}

/** Counts the acknowledged objects that an API server or a member lacks. */
async function countMissing() {
  const views = await cluster.onAll(async (member) => {
    const { items } = await cluster.retry(() => send(member));
    return [
      new Map(
        items.map((/** @type {any} */ { metadata }) => [metadata.name, metadata.resourceVersion]),
      ),
      await cluster.readRevisions(member, "/registry/configmaps/default/"),
    ];
  });
  return [...acknowledged].filter(([name, version]) =>
    views.flat().some((view) => view.get(name) !== version),
  ).length;
}

/** @param {(typeof STOPS)[number]} stop */
async function takeOver({ name, signal, gapMsMax }) {
  await cluster.configureImage(OURS);
  const damaged = name === DAMAGED ? cluster.members[draw(2)] : undefined;
  await cluster.onAll(async (member) => {
    await sleep(draw(gapMsMax));
    if (signal) await cluster.stop(member, signal);
    if (member === damaged) cluster.damageLog(member);
    cluster.start(member, OURS);
  });
  await cluster.onAll(async (member) => {
    const line = await cluster.waitForTakeover(member);
    if (line.includes("took over") === (member === damaged))
      throw new Error(
        `${member.name} should ${member === damaged ? "refuse" : "take over"}: ${line}`,
      );
    if (member === damaged) await cluster.refill(member);
  });
}

async function upgradeKubernetes() {
  const pki = "/etc/kubernetes/pki/etcd";
  const tls = `--cacert=${pki}/ca.crt --cert=${pki}/healthcheck-client.crt --key=${pki}/healthcheck-client.key`;
  const save = `sagong kv --endpoints=https://127.0.0.1:2379 ${tls} snapshot save /var/lib/etcd/before.db`;
  await cluster.kubectl(`-n kube-system exec etcd-cp1 -- ${save}`);
  const readCertificates = () =>
    cluster.onAll((member) => member.run("cat /etc/kubernetes/pki/etcd/server.crt"));
  const before = await readCertificates();
  await cluster.upgrade();
  if ((await readCertificates()).some((certificate) => before.includes(certificate)))
    throw new Error("kubeadm has not renewed the certificate of each member");
}

/** The same image gets another tag. @param {string} image */
async function upgradeStore(image) {
  await cluster.onAll((member) => member.run(`ctr -n k8s.io images tag ${OURS} ${image}`));
  await cluster.configureImage(image);
  for (const member of cluster.members) {
    cluster.start(member, image);
    await cluster.waitForPod(member, image);
  }
}

await cluster.create(basename(folder));
await step("kubeadm init and join", async () => {}, cluster.etcdImage);
for (let round = 0; round < rounds; round++) {
  const stop = STOPS[round % STOPS.length] ?? STOPS[0];
  if (round > 0) await step("back to etcd", () => cluster.goBackToEtcd(), cluster.etcdImage);
  await step(stop.name, () => takeOver(stop));
}
await step("kill -9 of the leader", async () => cluster.kill(await cluster.findLeader()));
await step("kubeadm reset and join", async () => {
  const member = cluster.members.at(-1) ?? cluster.first;
  await cluster.reset(member);
  await cluster.join(member);
});
await step("kubeadm upgrade", upgradeKubernetes);
await step("a new image of the store", () => upgradeStore(`${OURS}-1`), `${OURS}-1`);
process.exit(0);
