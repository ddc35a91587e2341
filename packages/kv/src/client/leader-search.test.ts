/**
 * Tests where a client with `prefersLeader` sends its calls and watches when the leader changes.
 */
import { encodeUtf8, VirtualClock } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { createMemoryChannel, implement, RpcError, StatusCode } from "@sagong/rpc";
import { expect, it, vi } from "vitest";
import {
  KvService,
  MaintenanceService,
  PutResponse,
  RangeResponse,
  ResponseHeader,
  StatusResponse,
  WatchResponse,
  WatchService,
} from "../gen/rpc.ts";
import { createEtcdClient } from "./create-etcd-client.ts";

const clock = realClock();
const refuse = (): never => {
  throw new RpcError(StatusCode.unimplemented, "not for this test");
};

/**
 * Members 1 to 3, which report the leader and term of `group`. `puts` and `watches` record what
 * each one received. The member `paused` answers only watches.
 */
function mockMembers(group: { leader: bigint; term: number; paused?: bigint }) {
  const puts = [0, 0, 0];
  const watches: number[][] = [[], [], []];
  const channels = puts.map((_, i) => {
    const memberId = BigInt(i + 1);
    const header = (revision = 7): ResponseHeader =>
      ResponseHeader.create({ memberId, raftTerm: group.term, revision });
    const run = () => (group.paused === memberId ? new Promise(() => {}) : undefined);
    const kv = implement(KvService, {
      range: async () => {
        await run();
        return RangeResponse.create({ header: header() });
      },
      deleteRange: refuse,
      txn: refuse,
      compact: refuse,
      put: async () => {
        await run();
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
      status: async () => {
        await run();
        return StatusResponse.create({
          header: header(),
          leader: group.leader,
          raftTerm: group.term,
        });
      },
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

it.each([3, 1])(
  "a client writes to the leader of term 2, and then to that of term %i",
  async (term) => {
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
    Object.assign(group, { leader: 2n, term });
    await vi.waitFor(async () => {
      await put();
      expect(puts[1]).toBeGreaterThan(0);
    });
    await client.close();
  },
);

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

it("the client leaves a paused leader, and repeats its open reads but not its writes", async () => {
  const group = { leader: 1n, term: 2, paused: 0n };
  const { puts, watches, channels } = mockMembers(group);
  const time = new VirtualClock();
  const client = createEtcdClient({ channels, prefersLeader: true }, { clock: time });
  const key = encodeUtf8("a");
  const abort = new AbortController();
  const watch = client.watch({ key, signal: abort.signal })[Symbol.asyncIterator]();
  await watch.next();
  const moved = watch.next();
  await client.put({ key });
  group.paused = 1n;
  const unanswered = client.put({ key }, { timeoutMs: 600_000 }).catch((error) => error);
  const read = client.range({ key }, { timeoutMs: 600_000 });
  // The first search comes before the election.
  time.advance(1_000);
  await new Promise(setImmediate);
  Object.assign(group, { leader: 3n, term: 3 });
  await vi.waitFor(() => {
    time.advance(500);
    expect(watches[2]).toEqual([8]);
  }, 20_000);
  await moved;
  expect((await read).header?.memberId).toBe(3n);
  await client.put({ key });
  expect(puts).toEqual([1, 0, 1]);
  abort.abort();
  await client.close();
  expect(await unanswered).toBeInstanceOf(RpcError);
}, 30_000);

it("a client that does not prefer the leader keeps its endpoint", async () => {
  const { puts, channels } = mockMembers({ leader: 3n, term: 2 });
  const client = createEtcdClient({ channels }, { clock });
  for (let i = 0; i < 5; i++) await client.put({ key: encodeUtf8("a") });
  expect(puts).toEqual([5, 0, 0]);
  await client.close();
});
