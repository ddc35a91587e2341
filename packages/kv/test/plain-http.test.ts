/** Tests the client port without gRPC, as monitoring, curl and tools without proto files use it. */
import { once } from "node:events";
import { Agent, request } from "node:http";
import { json } from "node:stream/consumers";
import { encodeUtf8 } from "@sagong/base";
import { IS_LINUX } from "@sagong/base/real";
import { FileDescriptorProto, ServerReflectionService } from "@sagong/rpc";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { KvService, PutRequest } from "../src/gen/rpc.ts";
import {
  clusterConfigs,
  eventually,
  startMember,
  stopMember,
  temporaryDir,
  type TestMember,
} from "./member-cluster.ts";

/**
 * The metrics that etcd's own dashboard and alerts (contrib/mixin) and other well-known dashboards
 * query.
 */
const METRICS = `
  etcd_cluster_version etcd_debugging_lease_granted_total etcd_debugging_mvcc_db_total_size_in_bytes
  etcd_debugging_mvcc_put_total etcd_disk_wal_write_bytes_total etcd_mvcc_delete_total etcd_mvcc_put_total
  etcd_mvcc_range_total etcd_mvcc_txn_total etcd_network_active_peers etcd_server_health_failures
  etcd_server_id etcd_server_read_indexes_failed_total etcd_server_slow_apply_total etcd_server_version
  os_fd_limit os_fd_used process_virtual_memory_bytes
  etcd_disk_backend_commit_duration_seconds_bucket etcd_disk_wal_fsync_duration_seconds_bucket
  etcd_mvcc_db_total_size_in_bytes etcd_mvcc_db_total_size_in_use_in_bytes
  etcd_network_client_grpc_received_bytes_total etcd_network_client_grpc_sent_bytes_total
  etcd_network_peer_received_bytes_total etcd_network_peer_round_trip_time_seconds_bucket
  etcd_network_peer_sent_bytes_total etcd_network_peer_sent_failures_total
  etcd_server_has_leader etcd_server_leader_changes_seen_total etcd_server_proposals_applied_total
  etcd_server_proposals_committed_total etcd_server_proposals_failed_total etcd_server_proposals_pending
  etcd_server_quota_backend_bytes grpc_server_handled_total grpc_server_handling_seconds_bucket
  grpc_server_started_total process_resident_memory_bytes`;

let dir: Awaited<ReturnType<typeof temporaryDir>>;
let members: TestMember[];

beforeAll(async () => {
  dir = await temporaryDir();
  const configs = await clusterConfigs(dir.path, 2);
  members = await Promise.all(configs.map((config, i) => startMember(config, { seed: i })));
});

afterAll(async () => {
  await Promise.all(members.map(stopMember));
  await dir.remove();
});

const firstMember = () => {
  const [member] = members;
  if (!member) throw new Error("no member");
  return member;
};

async function get(path: string): Promise<string> {
  const response = await fetch(`${firstMember().store.clientUrls[0]}${path}`);
  expect(response.status).toBe(200);
  return response.text();
}

describe("the client port", () => {
  it("has every metric that etcd's dashboard and alerts use", async () => {
    const key = encodeUtf8("a");
    await firstMember().channel.unary(KvService.methods.put, PutRequest.create({ key }));
    // Some metrics have no value until the members have measured something.
    await expect
      .poll(async () => {
        const names = new Set((await get("/metrics")).match(/^\w+/gm));
        return METRICS.trim()
          .split(/\s+/)
          .filter((name) => IS_LINUX || !/^os_fd_|^process_virtual_/.test(name)) // From /proc.
          .filter((name) => !names.has(name));
      })
      .toEqual([]);
    const measured = /^(etcd_network_(?:client|peer)\w+(?:total|count))(?:{.*})? [1-9]/gm;
    await eventually(async () => {
      const found = [...(await get("/metrics")).matchAll(measured)].map(([, name]) => name);
      return found.length >= 5 || undefined;
    }, "traffic and round trips are counted");
  });

  it("returns JSON errors in a format that clients of every etcd release can read", async () => {
    const url = `${firstMember().store.clientUrls[0]}/v3/kv/range`;
    const response = await fetch(url, { method: "POST", body: "{}" });
    expect(response.status).toBe(400);
    const message = "etcdserver: key is not provided";
    expect(await response.json()).toEqual({ error: message, code: 3, message, details: [] });
  });

  // Java's HTTP client and `curl --http2` make this offer.
  it("reads the body of a request that offers an upgrade to HTTP/2", async () => {
    const headers = { connection: "Upgrade", upgrade: "h2c" };
    const url = `${firstMember().store.clientUrls[0]}/v3/kv/put`;
    const sent = request(url, { method: "POST", headers, agent: false }).end('{"key":"YQ=="}');
    const [response] = await once(sent, "response");
    expect(await json(response)).toMatchObject({ header: { revision: expect.any(String) } });
  });

  it("gains no listeners from a client that makes this offer with each request", async () => {
    const warn = vi.spyOn(process, "emitWarning");
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    onTestFinished(() => {
      warn.mockRestore();
      agent.destroy();
    });
    const headers = { connection: "Upgrade", upgrade: "h2c" };
    for (let count = 0; count < 30; count++) {
      const sent = request(`${firstMember().store.clientUrls[0]}/version`, { headers, agent });
      const [response] = await once(sent.end(), "response");
      expect(await json(response)).toHaveProperty("etcdserver");
      expect(sent.reusedSocket).toBe(count > 0);
    }
    expect(warn.mock.calls.map(String)).toEqual([]);
  });

  it("serves memory and Raft status at /debug/vars", async () => {
    expect(JSON.parse(await get("/debug/vars"))).toMatchObject({
      memstats: { HeapAlloc: expect.any(Number) as number },
      "raft.status": { term: expect.any(Number) as number },
    });
  });

  it("describes its services to tools that have no proto files", async () => {
    const call = firstMember().channel.duplex(ServerReflectionService.methods.serverReflectionInfo);
    const messageRequest = { kind: "fileContainingSymbol", value: "v3lockpb.Lock" } as const;
    await call.send({ host: "", messageRequest });
    call.end();
    const names: string[] = [];
    for await (const { messageResponse } of call.responses) {
      if (messageResponse?.kind !== "fileDescriptorResponse") throw new Error("no files");
      for (const file of messageResponse.value.fileDescriptorProto) {
        names.push(FileDescriptorProto.decode(file).name);
      }
    }
    expect(names).toEqual([
      "v3lockpb/lock.proto",
      "etcdserverpb/rpc.proto",
      "mvccpb/kv.proto",
      "authpb/auth.proto",
    ]);
  });
});
