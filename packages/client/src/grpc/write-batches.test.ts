import { CONFIG_MAPS, LEASES, PODS } from "@sagong/api";
import type { ConfigMap, Pod } from "@sagong/api/gen/core-v1";
import { ObjectService } from "@sagong/api/gen/grpc/object";
import { createObjectService } from "@sagong/apiserver";
import { silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import { type Channel, createMemoryChannel, implement, type ServerCall } from "@sagong/rpc";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { GrpcObjectClient } from "./grpc-object-client.ts";

const clock = realClock();
const namespace = "default";
const configMap = (name: string): ConfigMap => ({ metadata: { name, namespace } });
const pod = (name: string): Pod => ({
  metadata: { name, namespace },
  spec: { containers: [{ name: "main", image: "a" }] },
});

describe("WriteBatches", () => {
  let cluster: MemoryCluster;
  let called: string[];
  beforeEach(async () => {
    cluster = await openMemoryCluster({ clock });
    called = [];
  });
  afterEach(() => cluster.close());

  const connect = (): GrpcObjectClient => {
    const options = { clientFor: () => cluster.client };
    const { handlers } = createObjectService(options, { logger: silentLogger });
    const peerIdentity = { commonName: "scheduler", organizations: [] };
    const counted = Object.entries(handlers).map(([name, handler]) => [
      name,
      (request: unknown, { signal, metadata, peer }: ServerCall): unknown => {
        called.push(name);
        const inner = handler as (request: unknown, call: ServerCall) => unknown; // The handler may have any type.
        return inner(request, { signal, metadata, peer, peerIdentity });
      },
    ]);
    const service = implement(ObjectService, Object.fromEntries(counted));
    const channel: Channel = createMemoryChannel([service], { clock });
    return new GrpcObjectClient(channel, { endpoint: "memory", clock });
  };

  it("write() batches the writes of one event loop turn, and each write gets its own response", async () => {
    await Promise.all(["a", "b"].map((name) => cluster.client.create(PODS, pod(name))));
    const client = connect();
    const bind = (name: string, node: string): Promise<unknown> => {
      const binding = { metadata: { name, namespace }, target: { kind: "Node", name: node } };
      return client.createSubresource(PODS, { namespace, name }, "binding", binding);
    };
    const outcomes = await Promise.allSettled([
      bind("a", "node-1"),
      bind("a", "node-2"),
      bind("gone", "node-1"),
      bind("b", "node-1"),
      client.create(CONFIG_MAPS, configMap("made")),
      client.delete(CONFIG_MAPS, { namespace, name: "gone" }),
    ]);
    expect(called).toEqual(["write"]);
    const reasons = outcomes.map((one) => (one.status === "fulfilled" ? "" : one.reason.reason));
    expect(reasons).toEqual(["", "Conflict", "NotFound", "", "", "NotFound"]);
    expect(outcomes[4]).toMatchObject({ value: { metadata: { name: "made" } } });
    const bound = await cluster.client.list(PODS);
    expect(bound.items.map(({ spec }) => spec?.nodeName)).toEqual(["node-1", "node-1"]);
  });

  it("write() cancels only the write whose signal is aborted", async () => {
    const client = connect();
    const abort = new AbortController();
    const options = { signal: abort.signal };
    const given = client.create(CONFIG_MAPS, configMap("given-up"), options);
    const kept = client.create(CONFIG_MAPS, configMap("kept"));
    abort.abort(new Error("no longer wanted"));
    await expect(given).rejects.toThrow("no longer wanted");
    await kept;
    const { items } = await cluster.client.list(CONFIG_MAPS, { namespace });
    expect(items.map(({ metadata }) => metadata.name)).toEqual(["kept"]);
  });

  it("sends a lease renewal immediately, outside the batches, while 1,000 other writes are pending", async () => {
    const client = connect();
    const others = Array.from({ length: 1_000 }, (_, i) =>
      client.create(CONFIG_MAPS, configMap(`c${i}`)),
    );
    await client.create(LEASES, { metadata: { name: "lead", namespace } });
    await Promise.all(others);
    expect(called).toEqual(["create", "write", "write", "write", "write"]);
  });

  it("sends the heartbeats of many nodes in one call of their own", async () => {
    const client = connect();
    const keys = ["a", "b", "c"].map((name) => ({ name, namespace }));
    for (const metadata of keys) await client.create(LEASES, { metadata });
    called.length = 0;
    const patch = { spec: { holderIdentity: "node" } };
    await Promise.all([
      client.create(CONFIG_MAPS, configMap("other")),
      ...keys.map((key) => client.patch(LEASES, key, patch, { type: "merge" })),
    ]);
    expect(called.toSorted()).toEqual(["create", "write"]);
  });
});
