import { type Logger, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { type Channel, createChannel, createServer, implement, type RpcServer } from "@sagong/rpc";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { Message } from "../core/message.ts";
import type { NodeId } from "../core/types.ts";
import {
  ExchangeAck,
  MessageBatch,
  PeerService,
  SnapshotChunk,
  SnapshotHeader,
  SnapshotResult,
} from "../gen/raft.ts";
import { ENTRY_FORMAT } from "../storage/entry-format.ts";
import { encodeMessages } from "./message-codec.ts";
import { RpcTransport } from "./rpc-transport.ts";

const CLUSTER = 9n;
const REMOVED: NodeId = 66n;
const heartbeat = (from: NodeId, to: NodeId, round = 0): Message => ({
  kind: "heartbeat",
  from,
  to,
  term: 1,
  commit: 0,
  round,
});
const append = (prevIndex: number, bytes: number): Message => ({
  kind: "append",
  from: 1n,
  to: 2n,
  term: 1,
  prevIndex,
  prevTerm: 1,
  commit: 0,
  entries: [{ index: prevIndex + 1, term: 1, kind: "normal", data: new Uint8Array(bytes) }],
});

const closers: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0).toReversed()) await close();
});

async function serve(services: Parameters<typeof createServer>[0]["services"]): Promise<string> {
  const server: RpcServer = createServer({ services, maxRequestBytes: 64_000_000 });
  const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
  closers.push(() => server.close(1));
  return `http://127.0.0.1:${port}`;
}

/** Member 1 of a group of two, whose peer is at `peerUrl`. */
function startMember(peerUrl: string, logger: Logger = silentLogger) {
  const received: Message[] = [];
  const events: string[] = [];
  const transport = new RpcTransport(
    { clusterId: CLUSTER, nodeId: 1n, peers: [{ nodeId: 2n, url: peerUrl }] },
    { clock: realClock(), logger },
  );
  transport.start({
    receive: (message) => received.push(message),
    receiveSnapshot: () => Promise.resolve(),
    unreachable: () => events.push("unreachable"),
    reachable: () => events.push("reachable"),
    isRemoved: (id) => id === REMOVED,
    mayLeave: (id) => id === REMOVED,
    removed: () => events.push("removed"),
  });
  closers.push(() => transport.close());
  return { transport, received, events };
}

describe("RpcTransport, receiving", () => {
  let channel: Channel;
  let warnings: Record<string, unknown>[];
  let received: Message[];
  let transport: RpcTransport;

  beforeEach(async () => {
    warnings = [];
    const warn = (_text: string, fields: Record<string, unknown> = {}): void => {
      warnings.push(fields);
    };
    // Nobody listens at the peer's address, because only incoming messages matter here.
    const one = startMember("http://127.0.0.1:9", { ...silentLogger, warn });
    received = one.received;
    transport = one.transport;
    channel = createChannel({ endpoint: await serve([one.transport.service]) });
    closers.push(() => channel.close());
  });

  const exchange = (first: Partial<MessageBatch> = {}) => {
    const call = channel.duplex(PeerService.methods.exchange);
    void call.send(MessageBatch.create({ clusterId: CLUSTER, format: ENTRY_FORMAT, ...first }));
    return { call, responses: call.responses[Symbol.asyncIterator]() };
  };

  it("accepts messages that its peers address to it", async () => {
    const { call, responses } = exchange();
    await responses.next();
    await call.send(encodeMessages([heartbeat(2n, 1n)]));
    await vi.waitFor(() => expect(received).toEqual([heartbeat(2n, 1n)]));
    call.cancel();
  });

  it("drops messages with a wrong sender or recipient, and warns with backoff", async () => {
    const { call, responses } = exchange();
    await responses.next();
    const foreign = [heartbeat(3n, 1n), heartbeat(1n, 1n), heartbeat(2n, 7n), heartbeat(0n, 1n)];
    await call.send(encodeMessages([...foreign, ...foreign, heartbeat(2n, 1n)]));
    await vi.waitFor(() => expect(received).toHaveLength(1));
    expect(warnings.map(({ dropped }) => dropped)).toEqual([1, 2, 4, 8]);
    expect(warnings[0]).toMatchObject({ from: "3", to: "1", kind: "heartbeat" });
    call.cancel();
  });

  it("accepts and answers messages from a new member that it does not know yet", async () => {
    const url = await serve([
      implement(PeerService, {
        async *exchange() {
          yield ExchangeAck.create();
          await new Promise(() => {});
        },
        async *installSnapshot() {},
      }),
    ]);
    const { call, responses } = exchange({ from: 3n, url });
    await responses.next();
    await call.send(encodeMessages([heartbeat(3n, 1n)]));
    await vi.waitFor(() => expect(received).toEqual([heartbeat(3n, 1n)]));
    await vi.waitFor(() => expect(transport.isReachable(3n)).toBe(true));
    call.cancel();
  });

  it("notifies a removed member of its removal, and ignores its messages", async () => {
    const { responses } = exchange({ from: REMOVED, url: "http://127.0.0.1:9" });
    expect(await responses.next()).toEqual({
      done: false,
      value: {
        removed: true,
        resumesImages: true,
        bindsProposals: true,
        description: new Uint8Array(),
      },
    });
    expect((await responses.next()).done).toBe(true);
  });

  it("rejects a stream from another cluster or with another entry format", async () => {
    await expect(exchange({ clusterId: 8n }).responses.next()).rejects.toThrow(
      "cluster ID mismatch: the peer is of 8, this member of 9",
    );
    await expect(exchange({ format: 0 }).responses.next()).rejects.toThrow(
      "the peer's log entries have format 0, this member's have 2",
    );
    expect(received).toEqual([]);
  });

  it("refuses the vote of a version before 0.3.0, and tells both members", async () => {
    const { call, responses } = exchange();
    await responses.next();
    await call.send(
      encodeMessages([{ kind: "vote-response", from: 2n, to: 1n, term: 1, granted: true }]),
    );
    const error = "a version before 0.3.0, expected 0.3.0 or later";
    await expect(responses.next()).rejects.toThrow(error);
    expect(warnings).toContainEqual({ peer: "2", error: expect.stringContaining(error) });
    expect(received).toEqual([]);
  });

  it("rejects a stream that changes its cluster ID, or sends messages before the handshake", async () => {
    const { call, responses } = exchange();
    await responses.next();
    await call.send(MessageBatch.create({ clusterId: 8n }));
    await expect(responses.next()).rejects.toThrow("cluster ID mismatch: the peer is of 8");
    const early = channel.duplex(PeerService.methods.exchange);
    void early.send(encodeMessages([heartbeat(2n, 1n)]));
    await expect(early.responses[Symbol.asyncIterator]().next()).rejects.toThrow(
      "cluster ID mismatch: the peer is of 0",
    );
    expect(received).toEqual([]);
  });

  it("rejects a snapshot with chunks before its header or a second header", async () => {
    const data = Uint8Array.of(1);
    const early = channel.duplex(PeerService.methods.installSnapshot);
    void early.send(SnapshotChunk.create({ data }));
    await expect(early.responses[Symbol.asyncIterator]().next()).rejects.toThrow(
      "the first chunk carries no snapshot header",
    );
    const call = channel.duplex(PeerService.methods.installSnapshot);
    const snapshot = { index: 5, term: 1, voters: [1n, 2n], learners: [] };
    const fields = { clusterId: CLUSTER, from: 2n, to: 1n, term: 1, transfer: 1, snapshot };
    const header = SnapshotHeader.create(fields);
    void call.send(SnapshotChunk.create({ header }));
    const responses = call.responses[Symbol.asyncIterator]();
    expect((await responses.next()).value).toMatchObject({ isProgress: true, receivedBytes: 0 });
    await call.send(SnapshotChunk.create({ header, data }));
    await expect(responses.next()).rejects.toThrow("in the middle of an image");
  });

  it("rejects a snapshot from an unknown member", async () => {
    const call = channel.duplex(PeerService.methods.installSnapshot);
    const snapshot = { index: 5, term: 1, voters: [1n], learners: [] };
    const header = { clusterId: CLUSTER, from: 3n, to: 1n, term: 1, snapshot };
    void call.send(SnapshotChunk.create({ header: SnapshotHeader.create(header) }));
    await expect(call.responses[Symbol.asyncIterator]().next()).rejects.toThrow(
      "an image of member 3 for 1: expected one of a peer, for 1",
    );
  });
});

describe("RpcTransport, sending", () => {
  /** A peer that stops reading a stream with entries while its gate is shut. */
  async function peer() {
    const batches: MessageBatch[] = [];
    /** The client's address and port for each batch. */
    const sources: string[] = [];
    const gate = { open: (): void => {}, opened: Promise.resolve() };
    const service = implement(PeerService, {
      async *exchange(requests, call) {
        yield ExchangeAck.create();
        for await (const batch of requests) {
          batches.push(batch);
          sources.push(call.peer);
          if (batch.messages.some(({ entries }) => entries.length > 0)) await gate.opened;
        }
      },
      async *installSnapshot() {
        yield SnapshotResult.create();
      },
    });
    const shut = (): void => {
      gate.opened = new Promise((resolve) => {
        gate.open = resolve;
      });
    };
    return { url: await serve([service]), batches, sources, gate, shut };
  }
  const kinds = (batches: readonly MessageBatch[]): number[] =>
    batches.map(({ messages }) => messages.length);

  it("sends the cluster ID and format first, and then batches messages that are sent together", async () => {
    const { url, batches } = await peer();
    const { transport } = startMember(url);
    await vi.waitFor(() => expect(transport.isReachable(2n)).toBe(true));
    transport.send([append(0, 10), append(1, 10_000)]);
    await vi.waitFor(() => expect(kinds(batches)).toEqual([0, 0, 2]));
    const hello = { clusterId: CLUSTER, format: ENTRY_FORMAT };
    expect(batches.slice(0, 2)).toMatchObject([hello, hello]);
  });

  it("learns from a peer that this member was removed", async () => {
    const service = implement(PeerService, {
      async *exchange() {
        yield ExchangeAck.create({ removed: true });
      },
      async *installSnapshot() {},
    });
    const { events, transport } = startMember(await serve([service]));
    await vi.waitFor(() => expect(events).toContain("removed"));
    expect(transport.isReachable(2n)).toBe(false);
  });

  it("setPeers() connects to added peers, and stops sending to removed ones", async () => {
    const [first, second] = [await peer(), await peer()];
    const { transport } = startMember(first.url);
    await vi.waitFor(() => expect(transport.isReachable(2n)).toBe(true));
    transport.send([heartbeat(1n, 2n)]);
    transport.setPeers([{ nodeId: 3n, url: second.url }]);
    expect(transport.isReachable(2n)).toBe(false);
    await vi.waitFor(() => expect(transport.isReachable(3n)).toBe(true));
    // The removed member still gets the reason.
    await vi.waitFor(() => expect(kinds(first.batches)).toEqual([0, 0, 1]));
  });

  it("is not blocked by a peer that stops reading, and drops messages above its limits", async () => {
    const { url, shut, batches } = await peer();
    shut();
    const { transport, events } = startMember(url);
    await vi.waitFor(() => expect(transport.isReachable(2n)).toBe(true));
    let sent = 0;
    while (!events.includes("unreachable") && sent < 100)
      transport.send([append(sent++, 1_000_000)]);
    // The transport has accepted little more than what fits into its queue and the stream.
    expect(sent).toBeGreaterThan(16);
    expect(sent).toBeLessThan(24);
    expect(batches.length).toBeLessThan(4);
  });

  it("sends heartbeats and acknowledgements on another connection than entries", async () => {
    const { url, shut, gate, batches, sources } = await peer();
    shut();
    const { transport } = startMember(url);
    await vi.waitFor(() => expect(transport.isReachable(2n)).toBe(true));
    const envelope = { from: 1n, to: 2n, term: 1 };
    for (let i = 0; i < 6; i++) transport.send([append(i, 1_000_000)]);
    transport.send([{ ...envelope, kind: "propose", data: [new Uint8Array(10)] }]);
    await vi.waitFor(() => expect(kinds(batches)).toEqual([0, 0, 1]), { timeout: 10_000 });
    const position = { index: 1, rejected: false, hintIndex: 0, hintTerm: 0 };
    transport.send([heartbeat(1n, 2n), { ...envelope, ...position, kind: "append-response" }]);
    await vi.waitFor(() => expect(kinds(batches)).toEqual([0, 0, 1, 2]));
    gate.open();
    await vi.waitFor(() => expect(batches.flatMap(({ messages }) => messages)).toHaveLength(9), {
      timeout: 10_000,
    });
    const [bulk, control, ...later] = sources.slice(2);
    expect(control).not.toBe(bulk);
    expect(new Set(later)).toEqual(new Set([bulk]));
  });

  it("counts a peer as unreachable while it accepts only one of the two streams", async () => {
    let streams = 0;
    const service = implement(PeerService, {
      async *exchange(batches) {
        if (streams++ % 2 === 1) return;
        yield ExchangeAck.create();
        for await (const _batch of batches);
      },
      async *installSnapshot() {},
    });
    const { events } = startMember(await serve([service]));
    await vi.waitFor(() => expect(events.length).toBeGreaterThan(1), { timeout: 10_000 });
    expect(events).not.toContain("reachable");
  });

  it("ends the stream of a failed snapshot, so that the peer is not left waiting", async () => {
    const ends: string[] = [];
    const service = implement(PeerService, {
      async *exchange() {
        yield ExchangeAck.create();
      },
      async *installSnapshot(chunks) {
        try {
          for await (const { data } of chunks) if (data.length > 0) ends.push("data");
          ends.push("whole");
        } catch {
          ends.push("broken");
        }
        yield SnapshotResult.create();
      },
    });
    const { transport } = startMember(await serve([service]));
    const metadata = { index: 5, term: 1, confState: { voters: [1n, 2n] } };
    const chunks = (async function* () {
      yield Uint8Array.of(1);
      await vi.waitFor(() => expect(ends).toEqual(["data"]));
      throw new Error("EIO: i/o error, read");
    })();
    const snapshot = { from: 1n, to: 2n, term: 1, metadata, chunks };
    await expect(transport.sendSnapshot(snapshot, new AbortController().signal)).rejects.toThrow(
      "EIO",
    );
    await vi.waitFor(() => expect(ends).toEqual(["data", "broken"]));
  });

  it("reports why a peer is unreachable after retrying for a while", async () => {
    const told: Record<string, unknown>[] = [];
    const warn = (text: string, fields: Record<string, unknown> = {}): void => {
      if (text === "cannot reach a peer") told.push(fields);
    };
    startMember("http://127.0.0.1:9", { ...silentLogger, warn });
    await vi.waitFor(() => expect(told.length).toBeGreaterThan(0), { timeout: 20_000 });
    expect(told[0]).toMatchObject({ peer: "2", attempts: 8 });
    expect(String(told[0]?.["error"])).toContain("ECONNREFUSED");
  });
});
