/**
 * Compares the store's metrics with etcd's. etcd-metric-names.txt lists the families that etcd 3.6
 * serves in a three-member cluster. A single entry stands for all Go runtime metrics.
 */
import { readFileSync } from "node:fs";
import { encodeUtf8 } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { afterAll, beforeAll, expect, it } from "vitest";
import { createEtcdClient } from "../src/client/create-etcd-client.ts";
import { ClusterService, WatchCreateRequest, WatchService } from "../src/gen/rpc.ts";
import {
  clusterConfigs,
  eventually,
  startMember,
  stopMember,
  temporaryDir,
  type TestMember,
} from "./member-cluster.ts";

const PUTS = 30;
const HEARTBEAT_MS = 50;
const key = encodeUtf8("a");
let dir: Awaited<ReturnType<typeof temporaryDir>>;
let members: TestMember[] = [];
/** The metrics of the leader, and of a member that has received a snapshot. */
let [ofLeader, ofFilled] = ["", ""];
let watchResponses = 0;

beforeAll(async () => {
  dir = await temporaryDir();
  const settings = {
    snapshotCount: 5,
    snapshotCatchUpEntries: 5,
    heartbeatIntervalMs: HEARTBEAT_MS,
    electionTimeoutMs: 2_000,
  };
  const configs = await clusterConfigs(dir.path, 3, settings);
  members = await Promise.all(configs.map((config, seed) => startMember(config, { seed })));
  const leader = await eventually(
    () => members.find(({ store }) => store.status().role === "leader"),
    "a leader",
  );
  const behind = members.find((member) => member !== leader) as TestMember;
  await eventually(async () => {
    const list = await behind.channel.unary(ClusterService.methods.memberList, {
      linearizable: false,
    });
    return list.members.every(({ clientUrls }) => clientUrls.length > 0);
  }, "all members have taken part");
  members = members.filter((member) => member !== behind);
  await stopMember(behind);
  await sendRequests(leader);
  const filled = await startMember(behind.config);
  members.push(filled);
  await (await fetch(`${leader.store.clientUrls[0]}/livez`)).text();
  // Blocks this thread, and with it the leader's heartbeats.
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3 * HEARTBEAT_MS);
  await eventually(async () => {
    [ofLeader, ofFilled] = await Promise.all([scrape(leader), scrape(filled)]);
    return (
      ofLeader.includes("snapshot_send_success") && ofFilled.includes("snapshot_receive_success")
    );
  }, "a snapshot is sent");
}, 60_000);

afterAll(async () => {
  await Promise.all(members.map(stopMember));
  await dir.remove();
});

it.skipIf(process.platform !== "linux")(
  "docs/store/monitoring.md lists exactly the etcd metrics that a member lacks",
  () => {
    const names = read("./etcd-metric-names.txt").trim().split("\n");
    const [, section = ""] = read("../../../docs/store/monitoring.md").split(
      "## Metrics of etcd that the store lacks",
    );
    const cells = [...section.matchAll(/^\| (`.*?) \|/gm)].map(([, cell]) => cell).join(" ");
    const listed = [...cells.matchAll(/`(.*?)`/g)].map(
      ([, name = ""]) => new RegExp(`^${name.replace("*", ".*")}$`),
    );
    const missing = names.filter((name) => !(ofLeader + ofFilled).includes(`# TYPE ${name} `));
    expect(missing).toEqual(names.filter((name) => listed.some((pattern) => pattern.test(name))));
    expect(listed.filter((pattern) => !missing.some((name) => pattern.test(name)))).toEqual([]);
  },
);

it.each([
  ['etcd_server_apply_duration_seconds_count{op="Put",success="true",version="v3"}', PUTS],
  ['etcd_server_apply_duration_seconds_count{op="Put",success="false",version="v3"}', 1],
  ['etcd_server_range_duration_seconds_count{success="true"}', 2], // One is that of /livez.
  ['etcd_server_range_duration_seconds_count{success="false"}', 1],
  ['grpc_server_msg_received_total{grpc_method="Put"', PUTS + 1],
  ['grpc_server_msg_sent_total{grpc_method="Put"', PUTS],
  ['grpc_server_msg_received_total{grpc_method="Watch"', 1],
  ["etcd_debugging_mvcc_events_total", PUTS],
  ["etcd_debugging_lease_ttl_total_sum", 600],
  ["etcd_network_known_peers{", 3],
  ['etcd_server_learner_promote_failures{Reason="etcdserver: member not found"}', 1],
])("counts %s as %i", (series, value) => {
  expect(sumSeries(series)).toBe(value);
});

it.each([
  "etcd_server_heartbeat_send_failures_total",
  "etcd_network_disconnected_peers_total",
  "etcd_server_apply_duration_seconds_sum",
  "etcd_mvcc_hash_rev_duration_seconds_count",
  "etcd_debugging_mvcc_db_compaction_last",
  "etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds_count",
])("has a value above 0 for %s", (series) => {
  expect(sumSeries(series)).toBeGreaterThan(0);
});

it("counts each response of a stream", () => {
  expect(sumSeries('grpc_server_msg_sent_total{grpc_method="Watch"')).toBe(watchResponses);
});

async function sendRequests({ channel }: TestMember): Promise<void> {
  const client = createEtcdClient({ channels: [channel] }, { clock: realClock() });
  for (let i = 0; i < PUTS; i++) await client.put({ key });
  await expect(client.put({ key, lease: 5n })).rejects.toThrow("lease not found");
  await client.range({ key });
  await expect(client.range({ key, revision: 1_000 })).rejects.toThrow("future revision");
  await client.leaseGrant({ ttl: 600 });
  const watch = channel.duplex(WatchService.methods.watch);
  await watch.send({
    requestUnion: {
      kind: "createRequest",
      value: WatchCreateRequest.create({ key, startRevision: 1 }),
    },
  });
  let eventCount = 0;
  for await (const { events } of watch.responses) {
    watchResponses++;
    eventCount += events.length;
    if (eventCount === PUTS) break;
  }
  await client.hashKv({});
  await client.compact({ revision: PUTS, physical: true });
  await expect(channel.unary(ClusterService.methods.memberPromote, { id: 1n })).rejects.toThrow(
    "member not found",
  );
}

async function scrape({ store }: TestMember): Promise<string> {
  return await (await fetch(`${store.clientUrls[0]}/metrics`)).text();
}

/** Adds up the leader's series that begin with `start`. */
function sumSeries(start: string): number {
  const lines = ofLeader.split("\n").filter((line) => line.startsWith(start));
  return lines.reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);
}

function read(path: string): string {
  return readFileSync(new URL(path, import.meta.url), "utf8");
}
