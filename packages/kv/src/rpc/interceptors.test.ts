import { silentLogger, VirtualClock } from "@sagong/base";
import {
  type CallOptions,
  type Channel,
  createMemoryChannel,
  implement,
  Outbox,
  StatusCode,
} from "@sagong/rpc";
import { describe, expect, it } from "vitest";
import { BackendError } from "../backend/backend-error.ts";
import {
  ClusterService,
  type LeaseKeepAliveResponse,
  LeaseService,
  WatchService,
} from "../gen/rpc.ts";
import { MetricsRegistry } from "@sagong/base";
import { StoreError } from "../errors/store-error.ts";
import { DamagedDatabaseError } from "../mvcc/damaged-database-error.ts";
import { intercept } from "./interceptors.ts";

function setup(options: { hasLeader?: boolean; fail?: Error } = {}) {
  const metrics = new MetricsRegistry();
  const clock = new VirtualClock();
  const logger = silentLogger;
  const unreadable: unknown[] = [];
  const onUnreadable = (error: unknown): void => void unreadable.push(error);
  const listeners = new Set<() => void>();
  const leader = {
    hasLeader: () => options.hasLeader ?? true,
    onLeaderMissing: (listener: () => void) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
  const services = [
    implement(ClusterService, {
      memberList: () => {
        if (options.fail) throw options.fail;
        return { header: undefined, members: [] };
      },
    }),
    implement(WatchService, { watch: () => new Outbox() }),
    implement(LeaseService, {
      leaseKeepAlive: async function* (requests) {
        for await (const { id } of requests) {
          if (options.fail) throw options.fail;
          yield { header: undefined, id, ttl: 1 };
        }
      },
    }),
  ].map((service) =>
    intercept(service, { leader, metrics, timesRequests: true, clock, logger, onUnreadable }),
  );
  return { metrics, unreadable, listeners, channel: createMemoryChannel(services, { clock }) };
}

const list = ClusterService.methods.memberList;
const { leaseKeepAlive } = LeaseService.methods;
const { watch } = WatchService.methods;

describe("intercept()", () => {
  it("counts an answered call", async () => {
    const { channel, metrics } = setup();
    await channel.unary(list, { linearizable: true });
    expect(metrics.render()).toContain(
      'grpc_server_handled_total{grpc_code="OK",grpc_method="MemberList",' +
        'grpc_service="etcdserverpb.Cluster",grpc_type="unary"} 1',
    );
  });

  it("maps a store error to etcd's status and text, and counts it under that code", async () => {
    const { channel, metrics } = setup({ fail: new StoreError("tooManyRequests") });
    await expect(channel.unary(list, { linearizable: true })).rejects.toMatchObject({
      code: StatusCode.resourceExhausted,
      message: "etcdserver: too many requests",
    });
    expect(metrics.render()).toContain('grpc_code="ResourceExhausted",grpc_method="MemberList"');
  });

  it.each([new DamagedDatabaseError("a bit"), new BackendError("EIO")])(
    "reports a request that hit an unreadable database (%s)",
    async (fail) => {
      const { channel, unreadable } = setup({ fail });
      await expect(channel.unary(list, { linearizable: true })).rejects.toThrow(fail.message);
      const leases = channel.duplex(LeaseService.methods.leaseKeepAlive);
      await leases.send({ id: 1n });
      await expect(leases.responses[Symbol.asyncIterator]().next()).rejects.toThrow(fail.message);
      expect(unreadable).toEqual([fail, fail]);
    },
  );

  it("answers Unknown with the text of an unexpected error", async () => {
    const { channel, unreadable } = setup({ fail: new Error("surprise") });
    await expect(channel.unary(list, { linearizable: true })).rejects.toMatchObject({
      code: StatusCode.unknown,
      message: "surprise",
    });
    expect(unreadable).toEqual([]);
  });

  it("fails only calls with hasleader metadata while there is no leader", async () => {
    const { channel } = setup({ hasLeader: false });
    await channel.unary(list, { linearizable: true });
    const metadata = { hasleader: "true" };
    await expect(channel.unary(list, { linearizable: true }, { metadata })).rejects.toMatchObject({
      code: StatusCode.unavailable,
      message: "etcdserver: no leader",
    });
  });

  it.each<readonly [string, (channel: Channel, options: CallOptions) => AsyncIterable<unknown>]>([
    ["keepalives", (channel, options) => channel.duplex(leaseKeepAlive, options).responses],
    ["watches", (channel, options) => channel.duplex(watch, options).responses],
  ])("ends a stream of %s with hasleader metadata when the leader is gone", async (_, stream) => {
    const { channel, listeners } = setup();
    const open = (metadata: Record<string, string>) =>
      stream(channel, { metadata })[Symbol.asyncIterator]().next();
    const required = open({ hasleader: "true" });
    const other = open({});
    expect(listeners.size).toBe(1);
    for (const tell of listeners) tell();
    await expect(required).rejects.toMatchObject({ message: "etcdserver: no leader" });
    expect(listeners.size).toBe(0);
    expect(await Promise.race([other, Promise.resolve("still open")])).toBe("still open");
  });

  it("maps errors inside a stream", async () => {
    const { channel } = setup({ fail: new StoreError("timeout") });
    const call = channel.duplex(LeaseService.methods.leaseKeepAlive);
    await call.send({ id: 7n });
    const read = async (): Promise<LeaseKeepAliveResponse[]> => {
      const all = [];
      for await (const response of call.responses) all.push(response);
      return all;
    };
    await expect(read()).rejects.toMatchObject({
      code: StatusCode.unavailable,
      message: "etcdserver: request timed out",
    });
  });
});
