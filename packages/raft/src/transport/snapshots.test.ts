/** Snapshots between two transports, over connections that break. */
import { connect, createServer as createProxy, type Server, type Socket } from "node:net";
import { type Clock, silentLogger, VirtualClock } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { createServer, type RpcServer } from "@sagong/rpc";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { WINDOW_BYTES } from "./outgoing-snapshot.ts";
import { RpcTransport } from "./rpc-transport.ts";
import type { IncomingSnapshot } from "./transport.ts";

const CHUNK_BYTES = 64 * 1024;
const metadata = { index: 5, term: 1, confState: { voters: [1n, 2n] } };
const never = new AbortController().signal;

/** A proxy between the two transports, which can break the connection. */
class Proxy {
  readonly sockets = new Set<Socket>();
  breaks = 0;
  /** Bytes that are sent to the peer before the connection breaks. */
  breakAfterBytes = Number.POSITIVE_INFINITY;
  isCut = false;
  #server: Server | undefined;

  async listen(port: number): Promise<string> {
    this.#server = createProxy((client) => this.#forwardConnection(client, port));
    await new Promise<void>((resolve) => this.#server?.listen(0, "127.0.0.1", resolve));
    const address = this.#server.address();
    if (address === null || typeof address === "string") throw new Error("no port");
    return `http://127.0.0.1:${address.port}`;
  }

  #forwardConnection(client: Socket, port: number): void {
    if (this.isCut) return void client.destroy();
    const peer = connect(port, "127.0.0.1");
    for (const socket of [client, peer]) {
      this.sockets.add(socket);
      socket.on("error", () => {}); // The socket is destroyed on purpose.
      socket.on("close", () => {
        this.sockets.delete(socket);
        client.destroy();
        peer.destroy();
      });
    }
    let bytes = 0;
    client.on("data", (data: Buffer) => {
      bytes += data.length;
      if (bytes < this.breakAfterBytes) return;
      this.breaks++;
      this.breakAll();
    });
    client.pipe(peer);
    peer.pipe(client);
  }

  breakAll(): void {
    for (const socket of this.sockets) socket.destroy();
  }

  async close(): Promise<void> {
    this.breakAll();
    await new Promise((resolve) => this.#server?.close(resolve));
  }
}

let proxy: Proxy;
let server: RpcServer;
let sender: RpcTransport;
let receiver: RpcTransport;
let install: (snapshot: IncomingSnapshot) => Promise<void>;

beforeEach(() => {
  proxy = new Proxy();
});
afterEach(async () => {
  await Promise.all([sender.close(), receiver.close()]);
  await proxy.close();
  await server.close(0);
});

/** Starts the transports. `clock` is the receiver's clock. */
async function start(clock: Clock = realClock()): Promise<void> {
  receiver = transportOf(2n, "http://127.0.0.1:9", clock);
  server = createServer({ services: [receiver.service] });
  const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
  sender = transportOf(1n, await proxy.listen(port), realClock());
  await vi.waitFor(() => expect(sender.isReachable(2n)).toBe(true));
}

function transportOf(nodeId: bigint, url: string, clock: Clock): RpcTransport {
  const peers = [{ nodeId: nodeId === 1n ? 2n : 1n, url }];
  const transport = new RpcTransport(
    { clusterId: 9n, nodeId, peers },
    { clock, logger: silentLogger },
  );
  transport.start({
    receive: () => {},
    receiveSnapshot: (snapshot) => install(snapshot),
    unreachable: () => {},
    reachable: () => {},
    isRemoved: () => false,
    mayLeave: () => false,
    removed: () => {},
  });
  return transport;
}

/** Each chunk is filled with its number. */
async function* chunks(count: number, onRead: (i: number) => void = () => {}) {
  for (let i = 0; i < count; i++) {
    onRead(i);
    yield new Uint8Array(CHUNK_BYTES).fill(i);
  }
}

const snapshot = (source: AsyncIterable<Uint8Array>, term = 1) => ({
  from: 1n,
  to: 2n,
  term,
  metadata,
  chunks: source,
});

describe("a snapshot transfer between two members", () => {
  it("resumes after a broken connection, and reads the snapshot only once", async () => {
    const seen: number[] = [];
    install = async ({ chunks: received }) => {
      for await (const chunk of received) {
        expect(chunk.every((byte) => byte === chunk[0])).toBe(true);
        seen.push(chunk[0] ?? -1);
      }
    };
    await start();
    proxy.breakAfterBytes = 30 * CHUNK_BYTES;
    const read: number[] = [];
    await sender.sendSnapshot(snapshot(chunks(100, (i) => read.push(i))), never);
    const all = Array.from({ length: 100 }, (_, i) => i);
    expect(proxy.breaks).toBeGreaterThan(2);
    expect(seen).toEqual(all);
    expect(read).toEqual(all);
  });

  it("completes even if the connection breaks while the peer installs the snapshot", async () => {
    let arrived = false;
    let finish: () => void = () => {};
    install = async ({ chunks: received }) => {
      for await (const chunk of received) expect(chunk).toHaveLength(CHUNK_BYTES);
      arrived = true;
      await new Promise<void>((resolve) => (finish = resolve));
    };
    await start();
    const sent = sender.sendSnapshot(snapshot(chunks(3)), never);
    await vi.waitFor(() => expect(arrived).toBe(true));
    proxy.breakAll();
    finish();
    await sent;
  });

  it("reads no faster than the peer receives", async () => {
    let [read, taken, ahead] = [0, 0, 0];
    install = async ({ chunks: received }) => {
      for await (const _ of received) {
        ahead = Math.max(ahead, read - ++taken);
        await new Promise((resolve) => setImmediate(resolve)); // Simulates a write to disk.
      }
    };
    await start();
    await sender.sendSnapshot(snapshot(chunks(400, () => read++)), never);
    expect(taken).toBe(400);
    expect(ahead).toBeLessThanOrEqual(WINDOW_BYTES / CHUNK_BYTES);
  });

  it("fails if the peer has restarted, and asks for a new snapshot", async () => {
    install = async ({ chunks: received }) => {
      for await (const _ of received) if (!proxy.isCut) proxy.isCut = true;
    };
    await start();
    const sent = sender.sendSnapshot(snapshot(chunks(300)), never);
    const refused = sent.catch(String);
    await vi.waitFor(() => expect(proxy.isCut).toBe(true));
    proxy.breakAll();
    await receiver.close(); // The receiver loses all its state.
    proxy.isCut = false;
    expect(await refused).toContain(
      "image 1 of term 1 is no longer available, expected a new image",
    );
  });

  it("is replaced by a transfer from a later leader", async () => {
    const ends: string[] = [];
    install = recordingInstaller(ends);
    await start();
    let goOn: () => void = () => {};
    const first = sender.sendSnapshot(
      snapshot(
        haltingSnapshot((go) => (goOn = go)),
        1,
      ),
      never,
    );
    const refused = first.catch(String);
    await vi.waitFor(() => expect(ends).toEqual(["1 begins"]));
    await sender.sendSnapshot(snapshot(chunks(2), 2), never);
    goOn();
    expect(await refused).toContain("member 1 sends a new image");
    const why = "Error: the image is incomplete: member 1 sends a new image";
    expect(ends).toEqual(["1 begins", `1 ${why}`, "2 begins", "2 is whole"]);
  });

  it("fails if the remaining chunks never arrive", async () => {
    const clock = new VirtualClock();
    const ends: string[] = [];
    install = recordingInstaller(ends);
    await start(clock);
    let goOn: () => void = () => {};
    const sent = sender.sendSnapshot(snapshot(haltingSnapshot((go) => (goOn = go))), never);
    const refused = sent.catch(String);
    await vi.waitFor(() => expect(ends).toEqual(["1 begins"]));
    clock.advance(30_000);
    await vi.waitFor(() => expect(ends).toHaveLength(2));
    goOn();
    expect(await refused).toContain("did not arrive within 30 s");
  });
});

/** A snapshot that halts after its first chunk. `onHalt` receives the function that resumes it. */
async function* haltingSnapshot(onHalt: (goOn: () => void) => void): AsyncGenerator<Uint8Array> {
  yield new Uint8Array(1);
  await new Promise<void>((resolve) => onHalt(resolve));
  yield new Uint8Array(1);
}

function recordingInstaller(ends: string[]): typeof install {
  return async ({ term, chunks: received }) => {
    let count = 0;
    try {
      for await (const _ of received) if (++count === 1) ends.push(`${term} begins`);
      ends.push(`${term} is whole`);
    } catch (error) {
      ends.push(`${term} ${String(error)}`);
      throw error;
    }
  };
}
