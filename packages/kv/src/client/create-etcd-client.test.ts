/** Tests how the client handles members that answer, close or break in unusual ways. */
import { delay, encodeUtf8, VirtualClock } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { createMemoryChannel, implement, RpcError, StatusCode } from "@sagong/rpc";
import { describe, expect, it, vi } from "vitest";
import { Event, KeyValue } from "../gen/kv.ts";
import { KvService, PutResponse, ResponseHeader, WatchResponse, WatchService } from "../gen/rpc.ts";
import { createEtcdClient } from "./create-etcd-client.ts";
import type { EtcdClient } from "./etcd-client.ts";

const clock = realClock();

/** A mock member that counts puts and answers them with `put`. */
function mockMember(put: () => Promise<PutResponse>) {
  const counted = { puts: 0 };
  const refuse = (): never => {
    throw new RpcError(StatusCode.unimplemented, "not for this test");
  };
  const service = implement(KvService, {
    range: refuse,
    deleteRange: refuse,
    txn: refuse,
    compact: refuse,
    put: () => {
      counted.puts++;
      return put();
    },
  });
  const channel = createMemoryChannel([service], { clock });
  return { counted, channel };
}

const unavailable = (message: string) => () =>
  Promise.reject(new RpcError(StatusCode.unavailable, message));
const neverResolve = (): Promise<never> => new Promise(() => {});
const answerPut = (): Promise<PutResponse> => Promise.resolve(PutResponse.create());

describe("a harmless call of a client with several members", () => {
  /** Each member answers after its delay. Returns the delay of the member whose answer counts. */
  async function call(
    send: (client: EtcdClient) => Promise<{ readonly header?: ResponseHeader | undefined }>,
    delaysMs: readonly number[],
  ): Promise<number | undefined> {
    const time = new VirtualClock();
    const channels = delaysMs.map((revision) => {
      const channel = createMemoryChannel([], { clock: time });
      vi.spyOn(channel, "unary").mockImplementation(async (_method, _request, options) => {
        const timeoutMs = options?.timeoutMs ?? Infinity;
        await delay(time, Math.min(revision, timeoutMs));
        if (timeoutMs < revision) throw new RpcError(StatusCode.deadlineExceeded, "too late");
        return { header: ResponseHeader.create({ revision }) };
      });
      return channel;
    });
    const answer = send(createEtcdClient({ channels }, { clock: time }));
    for (let ms = 0; ms < 11_000; ms += 100) {
      await new Promise((resolve) => setImmediate(resolve));
      time.advance(100);
    }
    return (await answer).header?.revision;
  }
  const read = (client: EtcdClient) => client.range({ key: encodeUtf8("a") });
  const revoke = (client: EtcdClient) => client.leaseRevoke(1n, { isRepeatable: true });

  it.each([read, revoke])("asks the next member if its own is frozen (%#)", async (send) => {
    expect(await call(send, [60_000, 10])).toBe(10);
  });

  it("takes the first answer if all members are slow", async () => {
    expect(await call(read, [4_000, 5_000])).toBe(4_000);
  });
});

it("watch() leaves a member that fails its probe one second after its last event", async () => {
  const time = new VirtualClock();
  const openedMs = [];
  const watch = implement(WatchService, {
    async *watch(_requests, { signal }) {
      openedMs.push(time.monotonicMs());
      await delay(time, 2_500, signal);
      const kv = KeyValue.create({ modRevision: 2 });
      yield WatchResponse.create({ events: [Event.create({ kv })] });
      await delay(time, 60_000, signal);
    },
  });
  const channel = createMemoryChannel([watch], { clock: time });
  vi.spyOn(channel, "unary").mockImplementation(async (_method, _request, options) => {
    await delay(time, options.timeoutMs);
    throw new RpcError(StatusCode.deadlineExceeded, "too late");
  });
  const stop = new AbortController();
  const client = createEtcdClient({ channels: [channel] }, { clock: time });
  const spec = { key: encodeUtf8("a"), leaderWaitMs: Infinity, signal: stop.signal };
  const batches = Array.fromAsync(client.watch(spec));
  for (let ms = 0; ms < 4_000; ms += 100) {
    await new Promise((resolve) => setImmediate(resolve));
    time.advance(100);
  }
  stop.abort();
  expect(await batches).toHaveLength(1);
  expect(openedMs).toHaveLength(2);
  expect(openedMs[1]).toBeGreaterThanOrEqual(3_500);
});

it("watch() ends its probes when it is stopped, even if nobody reads on", async () => {
  const time = new VirtualClock();
  const watch = implement(WatchService, {
    async *watch(_requests, { signal }) {
      const kv = KeyValue.create({ modRevision: 2 });
      yield WatchResponse.create({ events: [Event.create({ kv })] });
      await delay(time, 60_000, signal);
    },
  });
  const channel = createMemoryChannel([watch], { clock: time });
  const probes = vi.spyOn(channel, "unary");
  const stop = new AbortController();
  const spec = { key: encodeUtf8("a"), leaderWaitMs: Infinity, signal: stop.signal };
  const batches = createEtcdClient({ channels: [channel] }, { clock: time }).watch(spec);
  await batches[Symbol.asyncIterator]().next();
  stop.abort();
  time.advance(5_000);
  expect(probes).not.toHaveBeenCalled();
});

describe("put() of a client with several members", () => {
  it("is retried on the next member if the request was definitely not sent", async () => {
    const [first, second] = [
      mockMember(unavailable("No connection established. Last error: connect ECONNREFUSED")),
      mockMember(answerPut),
    ];
    const client = createEtcdClient({ channels: [first.channel, second.channel] }, { clock });
    await client.put({ key: encodeUtf8("a") });
    expect([first.counted.puts, second.counted.puts]).toEqual([1, 1]);
    await client.close();
  });

  it.each(["Connection dropped", "etcdserver: request timed out", "read ECONNRESET"])(
    "is not retried if the first member may have applied it (%s)",
    async (message) => {
      const [first, second] = [mockMember(unavailable(message)), mockMember(answerPut)];
      const client = createEtcdClient({ channels: [first.channel, second.channel] }, { clock });
      const put = client.put({ key: encodeUtf8("a") });
      await expect(put).rejects.toMatchObject({ message, mayHaveHappened: true });
      expect([first.counted.puts, second.counted.puts]).toEqual([1, 0]);
      await client.close();
    },
  );

  it.each([
    { texts: ["etcdserver: too many requests"], mayHaveHappened: false },
    { texts: ["etcdserver: mvcc: database space exceeded"], mayHaveHappened: true },
    { texts: ["Connection dropped", "etcdserver: too many requests"], mayHaveHappened: true },
  ])("has a verdict on all its attempts: $texts", async ({ texts, mayHaveHappened }) => {
    const channels = texts.map((text) => {
      const code = text.startsWith("etcd") ? StatusCode.resourceExhausted : StatusCode.unavailable;
      return mockMember(() => Promise.reject(new RpcError(code, text))).channel;
    });
    const client = createEtcdClient({ channels }, { clock });
    const put = client.put({ key: encodeUtf8("a") }, { isRepeatable: true });
    await expect(put).rejects.toMatchObject({ message: texts.at(-1), mayHaveHappened });
    await client.close();
  });

  it("is not retried if the channel is closed while it is in flight", async () => {
    const [first, second] = [mockMember(neverResolve), mockMember(answerPut)];
    const client = createEtcdClient({ channels: [first.channel, second.channel] }, { clock });
    const put = client.put({ key: encodeUtf8("a") }).then(String, String);
    await vi.waitFor(() => expect(first.counted.puts).toBe(1));
    await first.channel.close();
    expect(await put).toContain("the channel was closed");
    expect(second.counted.puts).toBe(0);
    await client.close();
  });
});

describe("watch() of a client whose connection breaks", () => {
  /**
   * A member that answers one watch with `responses` and then breaks. It records where watches
   * start.
   */
  function watchMember(responses: readonly Partial<WatchResponse>[]) {
    const starts: number[] = [];
    const service = implement(WatchService, {
      watch: async function* (requests) {
        for await (const { requestUnion } of requests) {
          if (requestUnion?.kind !== "createRequest") continue;
          starts.push(requestUnion.value.startRevision);
          if (starts.length > 1) await neverResolve();
          for (const response of responses) yield WatchResponse.create(response);
          throw new RpcError(StatusCode.unavailable, "the connection broke");
        }
      },
    });
    return { starts, channel: createMemoryChannel([service], { clock }) };
  }
  const header = (revision: number): ResponseHeader => ResponseHeader.create({ revision });
  const event = (modRevision: number): Event =>
    Event.create({ kv: KeyValue.create({ key: encodeUtf8("a"), modRevision }) });

  async function watchStartRevisions(
    responses: readonly Partial<WatchResponse>[],
    startRevision?: number,
  ) {
    const { starts, channel } = watchMember(responses);
    const client = createEtcdClient({ channels: [channel] }, { clock });
    const abort = new AbortController();
    const revisions: number[] = [];
    const spec = { key: encodeUtf8("a"), signal: abort.signal };
    const run = (async () => {
      const watch = client.watch(startRevision === undefined ? spec : { ...spec, startRevision });
      for await (const { revision } of watch) revisions.push(revision);
    })();
    await vi.waitFor(() => expect(starts).toHaveLength(2));
    abort.abort();
    await run;
    await client.close();
    return { again: starts[1], revisions };
  }

  it("resumes after the last event, even if the response header has a later revision", async () => {
    const responses = [
      { created: true, header: header(100) },
      { header: header(100), events: [event(5), event(6)] },
    ];
    expect(await watchStartRevisions(responses, 5)).toEqual({ again: 7, revisions: [6] });
  });

  it("resumes after a progress notification", async () => {
    const responses = [
      { created: true, header: header(9) },
      { header: header(12), events: [event(12)] },
      { header: header(20) },
    ];
    expect(await watchStartRevisions(responses)).toEqual({ again: 21, revisions: [12, 20] });
  });

  it("misses no change made between the watch's creation and its first event", async () => {
    expect(await watchStartRevisions([{ created: true, header: header(9) }])).toEqual({
      again: 10,
      revisions: [],
    });
  });
});

it("a client switches from a hanging member to another for the next call", async () => {
  const [first, second] = [mockMember(neverResolve), mockMember(answerPut)];
  const client = createEtcdClient({ channels: [first.channel, second.channel] }, { clock });
  const put = () => client.put({ key: encodeUtf8("a") }, { timeoutMs: 50 });
  await expect(put()).rejects.toMatchObject({ code: StatusCode.deadlineExceeded });
  await client.put({ key: encodeUtf8("a") });
  expect([first.counted.puts, second.counted.puts]).toEqual([1, 1]);
  await client.close();
});
