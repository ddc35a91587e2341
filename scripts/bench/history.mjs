// @ts-check
/**
 * `npm run bench -- history`: the cost of keeping one day of history. The script writes the changes of
 * an ordinary cluster's day to a store as fast as the store accepts them. For every five minutes of
 * that day it runs the compactor of the API server. Two stores are measured for comparison: one
 * that is compacted and keeps no history, and one that is never compacted.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { Cluster, freePorts } from "./shared/clusters.mjs";
import { ordinaryDay } from "./history/ordinary-day.mjs";
import { readCommandLine } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";

const HELP = `npm run bench -- history [--etcd]

  --etcd   Debian's etcd instead of ours`;

const { flags } = readCommandLine(HELP, { etcd: { type: "boolean" } });
prepare();
// Imported after the build, which creates these modules.
const { createEtcdClient } = await import("@sagong/kv/client");
const { realClock } = await import("@sagong/base/real");
const { encodeUtf8, silentLogger } = await import("@sagong/base");
const { History } = await import("@sagong/apiserver");
const { KvStorage } = await import("@sagong/apiserver/storage");

const MIB = 1024 * 1024;
const INTERVAL_SECONDS = 300;
const DAY_MS = 86_400_000;
const WIDTH = 14;
const ROWS = /** @type {const} */ (["compacted", "with history", "kept whole"]);

print([
  "store",
  "writes",
  "database MiB",
  "resident MiB",
  "turn p50 ms",
  "turn max ms",
  "list ms",
  "changes ms",
]);
for (const row of ROWS) await measure(row);

/** @param {typeof ROWS[number]} row */
async function measure(row) {
  const folder = mkdtempSync(`${tmpdir()}/sagong-history-`);
  const cluster = new Cluster(flags.etcd ? "etcd" : "sagong", {
    folder,
    ports: await freePorts(2),
    profile: undefined,
    flags: { snapshotCount: 10_000, logLevel: "error" },
  });
  cluster.start();
  try {
    await cluster.ready();
    const client = createEtcdClient({ endpoints: cluster.endpoints }, { clock: realClock() });
    print([row, ...(await simulateDay(row, client, cluster))]);
    await client.close();
  } finally {
    await cluster.remove();
    rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * @param {typeof ROWS[number]} row
 * @param {import("@sagong/kv/client").EtcdClient} client
 * @param {Cluster} cluster
 */
async function simulateDay(row, client, cluster) {
  const real = realClock();
  const startMs = Date.UTC(2026, 0, 1);
  let nowMs = startMs;
  const storage = new KvStorage(client);
  const history = new History(row === "with history" ? DAY_MS : 0, {
    store: client,
    clock: {
      wallMs: () => nowMs,
      monotonicMs: () => real.monotonicMs(),
      schedule: (delayMs, callback) => real.schedule(delayMs, callback),
    },
    logger: silentLogger,
    server: "one",
    read: (kv) => storage.read(kv),
    supportsProgressRequests: () => storage.supportsProgressRequests(),
  });
  /** @type {Map<string, number>} */
  const versions = new Map();
  /** @type {number[]} */
  const turns = [];
  let [writes, turnSecond, past] = [0, 0, 0];
  /**
   * Groups the writes by key, so that each object's writes keep their order.
   * @type {Map<string, import("./history/ordinary-day.mjs").Write[]>}
   */
  let byKey = new Map();
  for (const step of ordinaryDay()) {
    for (const write of step.writes) byKey.set(write.key, [...(byKey.get(write.key) ?? []), write]);
    writes += step.writes.length;
    if (step.second - turnSecond < INTERVAL_SECONDS) continue;
    nowMs = startMs + step.second * 1_000;
    await Promise.all([...byKey.values()].map((some) => writeAll(some)));
    byKey = new Map();
    turnSecond = step.second;
    if (row === "kept whole") continue;
    // CPU time that one run of the compactor costs the API server, independent of other work on the
    // machine.
    const before = process.cpuUsage();
    await history.record?.(0);
    const revision = await storage.currentVersion();
    if (past > 0) await client.compact({ revision: past });
    past = revision;
    const { user, system } = process.cpuUsage(before);
    turns.push((user + system) / 1_000);
  }
  await new Promise((resolve) => setTimeout(resolve, 2_000)); // Compaction runs in the background.
  const { dbSize, dbSizeInUse } = await client.status();
  const resident = cluster.residentBytes.reduce((a, b) => a + b, 0);
  const reads = row === "with history" ? await measureHistoricReads() : ["-", "-"];
  const sorted = turns.toSorted((a, b) => a - b);
  const [p50 = 0, max = 0] = [sorted[Math.floor(sorted.length / 2)], sorted.at(-1)];
  const mib = (/** @type {number} */ bytes) => (bytes / MIB).toFixed(1);
  return [
    writes,
    mib(dbSizeInUse || dbSize),
    mib(resident),
    p50.toFixed(0),
    max.toFixed(0),
    ...reads,
  ];

  /** @param {readonly import("./history/ordinary-day.mjs").Write[]} some */
  async function writeAll(some) {
    // Most writes are lease renewals. They are sent without waiting for the previous answer.
    if (some[0]?.key.startsWith("/leases/")) {
      await Promise.all(
        some.map(({ key, object }) =>
          client.put({
            key: encodeUtf8(`/registry${key}`),
            value: encodeUtf8(JSON.stringify(object)),
          }),
        ),
      );
      return;
    }
    for (const { key, object } of some) {
      const known = versions.get(key);
      const version = object
        ? known === undefined
          ? await storage.create(key, object)
          : await storage.update(key, object, known)
        : known === undefined
          ? 0
          : await storage.delete(key, known);
      if (version === undefined) throw new Error(`${key} is another than it was`);
      if (object) versions.set(key, version);
      else versions.delete(key);
      const folder = key.split("/")[1] ?? "";
      const kind = /** @type {Parameters<typeof history.recordAuthor>[0]} */ ({
        storage: { folder },
      });
      history.recordAuthor(kind, version, { user: { name: "system:node:node-1", groups: [] } });
    }
  }

  /** Reads all pods as they were 23 hours ago, and all changes of one node's status. */
  async function measureHistoricReads() {
    const { revision } = await history.past.resolveMoment("23h");
    const beganMs = performance.now();
    await history.past.list("/pods/", revision);
    const listedMs = performance.now();
    await history.past.changes("/minions/node-1");
    return [listedMs - beganMs, performance.now() - listedMs].map((ms) => ms.toFixed(0));
  }
}

/** @param {readonly unknown[]} columns */
function print(columns) {
  console.log(columns.map((column) => String(column).padStart(WIDTH)).join(""));
}
