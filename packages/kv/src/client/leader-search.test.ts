/**
 * Tests where a client with `prefersLeader` sends its calls and watches when the leader changes.
 */
import { encodeUtf8 } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { createMemoryChannel, implement, RpcError, StatusCode } from "@sagong/rpc";
import { expect, it, vi } from "vitest";
import {
  KvService,
  MaintenanceService,
  PutResponse,
  ResponseHeader,
  StatusResponse,
  WatchResponse,
  WatchService,
} from "../gen/rpc.js";
import { createEtcdClient } from "./create-etcd-client.js";

const clock = realClock();
const refuse = (): never => {
  throw new RpcError(StatusCode.unimplemented, "not for this test");
};

/**
 * Members 1 to 3, which report the leader and term of `group`. `puts` and `watches` record what
 * each one received.
 */
function mockMembers(group: { leader: bigint; term: number }) {
  const puts = [0, 0, 0];
  const watches: number[][] = [[], [], []];
  const channels = puts.map((_, i) => {
    const memberId = BigInt(i + 1);
    const header = (revision = 7): ResponseHeader =>
      ResponseHeader.create({ memberId, raftTerm: group.term, revision });
    const kv = implement(KvService, {
      range: refuse,
      deleteRange: refuse,
      txn: refuse,
      compact: refuse,
      put: async () => {
        puts[i] = (puts[i] ?? 0) + 1;
        return PutResponse.create({ header: header() });
      },
    });
    const maintenance = implement(MaintenanceService, {
      alarm: refuse,
      defragment: refuse,
      hash: refuse,
      hashKv: refuse,
      downgrade: refuse,
      moveLeader: refuse,
      snapshot: refuse,
      status: async () =>
        StatusResponse.create({ header: header(), leader: group.leader, raftTerm: group.term }),
    });
    const watch = implement(WatchService, {
      watch: async function* (requests) {
        for await (const { requestUnion } of requests) {
          if (requestUnion?.kind !== "createRequest") continue;
          watches[i]?.push(requestUnion.value.startRevision);
          yield WatchResponse.create({ created: true, header: header() });
          yield WatchResponse.create({ header: header(7 + i) });
        }
      },
    });
    return createMemoryChannel([kv, maintenance, watch], { clock });
  });
  return { puts, watches, channels };
}

it("a client that prefers the leader writes to it, and switches to the next leader", async () => {
  const group = { leader: 3n, term: 2 };
  const { puts, channels } = mockMembers(group);
  const client = createEtcdClient({ channels, prefersLeader: true }, { clock });
  const put = () => client.put({ key: encodeUtf8("a") });
  await put();
  expect(puts).toEqual([1, 0, 0]);
  await vi.waitFor(async () => {
    await put();
    expect(puts[2]).toBeGreaterThan(0);
  });
  Object.assign(group, { leader: 2n, term: 3 });
  await vi.waitFor(async () => {
    await put();
    expect(puts[1]).toBeGreaterThan(0);
  });
  await client.close();
});

it("the client's watches also move to the new leader, and resume where they stopped", async () => {
  const { watches, channels } = mockMembers({ leader: 3n, term: 2 });
  const client = createEtcdClient({ channels, prefersLeader: true }, { clock });
  const abort = new AbortController();
  const revisions: number[] = [];
  const run = (async () => {
    const spec = { key: encodeUtf8("a"), startRevision: 5, signal: abort.signal };
    for await (const { revision } of client.watch(spec)) revisions.push(revision);
  })();
  await vi.waitFor(() => expect(revisions).toEqual([7]));
  await client.put({ key: encodeUtf8("a") });
  await vi.waitFor(() => expect(revisions).toEqual([7, 9]));
  expect(watches).toEqual([[5], [], [8]]);
  abort.abort();
  await run;
  await client.close();
});

it("a client that does not prefer the leader keeps its endpoint", async () => {
  const { puts, channels } = mockMembers({ leader: 3n, term: 2 });
  const client = createEtcdClient({ channels }, { clock });
  for (let i = 0; i < 5; i++) await client.put({ key: encodeUtf8("a") });
  expect(puts).toEqual([5, 0, 0]);
  await client.close();
});
