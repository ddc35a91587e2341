// @ts-check
/** `npm run bench -- large-requests`: checks that no large request holds the members of a store. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { readCommandLine } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";
import { Cluster, freePorts } from "./shared/clusters.mjs";

const LIVEZ_MS_MAX = 250;
const HELP = `npm run bench -- large-requests [flags]

  --keys N       keys to compare and delete (1000000); a fifth as many more are on one lease
  --before DIR   measure the build of another checkout
  --no-build     use the existing build

The exit code is 1 after an election, or if /livez of a member takes more than ${LIVEZ_MS_MAX} ms.`;

const { flags } = readCommandLine(HELP, {
  keys: { type: "whole", default: 1_000_000 },
  before: { type: "string" },
  "no-build": { type: "boolean" },
});
if (!flags["no-build"]) prepare();
// Imported after the installation, which links the packages.
const { realClock } = await import("@sagong/base/real");
const { Compare, CompareResult, createEtcdClient } = await import("@sagong/kv/client");
const { DeleteRangeRequest, PutRequest } = await import("@sagong/kv/testing");

const TXN_PUTS = 1_000;
const PROBE_PAUSE_MS = 20;
/** The probes go on for this time after a request, because its writes and merges follow it. */
const AFTERMATH_MS = 3_000;
const PATIENT = { timeoutMs: 120_000 };
const ALL = { key: Buffer.from("/keys/"), rangeEnd: Buffer.from("/keys0") };

const folder = mkdtempSync(`${tmpdir()}/sagong-bench-large-`);
const cluster = new Cluster("sagong", {
  folder,
  ports: await freePorts(6),
  profile: undefined,
  ...(flags.before && { checkout: flags.before }),
  flags: { snapshotCount: 10_000, logLevel: "error", maxTxnOps: TXN_PUTS },
});
const client = createEtcdClient({ endpoints: cluster.endpoints }, { clock: realClock() });
try {
  cluster.start();
  await cluster.ready();
  const { id } = await client.leaseGrant({ ttl: 3_600 });
  await fill("/keys/", flags.keys, 0n);
  await fill("/leased/", flags.keys / 5, id);
  const compare = [Compare.create({ ...ALL, result: CompareResult.GREATER })];
  const value = DeleteRangeRequest.create({ key: Buffer.from("missing") });
  await measure("comparison in a read", () => client.txn({ compare }, PATIENT));
  await measure("comparison in a write", () =>
    client.txn({ compare, success: [{ request: { kind: "requestDeleteRange", value } }] }, PATIENT),
  );
  await measure("revocation", () => client.leaseRevoke(id, PATIENT));
  await measure("deletion", () => client.deleteRange(ALL, PATIENT));
  const { count } = await client.range({ key: ALL.key, rangeEnd: Buffer.of(0), countOnly: true });
  if (count > 0) throw new Error(`${count} keys are left, expected none`);
  const { header } = await client.put({ key: Buffer.from("last") });
  await measure("compaction", () =>
    client.compact({ revision: header?.revision ?? 0, physical: true }, PATIENT),
  );
} finally {
  await client.close();
  await cluster.stop();
  rmSync(folder, { recursive: true, force: true });
}

/** @param {string} prefix @param {number} count @param {bigint} lease @returns {Promise<void>} */
async function fill(prefix, count, lease) {
  for (let first = 0; first < count; first += TXN_PUTS) {
    const success = Array.from({ length: Math.min(TXN_PUTS, count - first) }, (_, i) => {
      const key = Buffer.from(`${prefix}${first + i}/`.padEnd(50, "k"));
      const value = PutRequest.create({ key, value: Buffer.alloc(10), lease });
      return /** @type {const} */ ({ request: { kind: "requestPut", value } });
    });
    await client.txn({ success }, PATIENT);
  }
}

/** @param {string} name @param {() => Promise<unknown>} request @returns {Promise<void>} */
async function measure(name, request) {
  const { id } = await client.leaseGrant({ ttl: 3_600 });
  const { raftTerm } = await client.status();
  const end = new AbortController();
  const probes = Promise.all([
    findLongestMs(() => client.leaseKeepAliveOnce(id, PATIENT), end.signal),
    ...cluster.endpoints.map((url) => findLongestMs(() => checkLivez(url), end.signal)),
  ]);
  const startedMs = performance.now();
  const outcome = await request().then(() => "answered", String);
  const tookMs = Math.round(performance.now() - startedMs);
  // A request that has timed out is still applied. A linearizable read waits for it.
  await client.range({ key: ALL.key }, PATIENT);
  await sleep(AFTERMATH_MS);
  end.abort();
  const [renewalMs, ...ofMembers] = await probes;
  const livezMs = Math.max(...ofMembers);
  const elections = (await client.status()).raftTerm - raftTerm;
  console.log(
    `${name}: ${outcome} after ${tookMs} ms; longest /livez ${livezMs} ms, longest renewal ${renewalMs} ms, ${elections} elections`,
  );
  if (elections > 0 || livezMs > LIVEZ_MS_MAX) process.exitCode = 1;
}

/** @param {string} url @returns {Promise<void>} */
async function checkLivez(url) {
  const response = await fetch(`${url}/livez`);
  const text = await response.text();
  if (!response.ok) throw new Error(`${url}/livez: ${text}`);
}

/** @param {() => Promise<unknown>} call @param {AbortSignal} signal @returns {Promise<number>} */
async function findLongestMs(call, signal) {
  let longestMs = 0;
  while (!signal.aborted) {
    const startedMs = performance.now();
    await call();
    longestMs = Math.max(longestMs, performance.now() - startedMs);
    await sleep(PROBE_PAUSE_MS);
  }
  return Math.round(longestMs);
}
