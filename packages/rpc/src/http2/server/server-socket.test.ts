import { once } from "node:events";
import {
  type AddressInfo,
  connect as connectTcp,
  createServer as createTcpServer,
  type Server,
  type Socket,
} from "node:net";
import { encodeUtf8, VirtualClock } from "@sagong/base";
import { afterEach, describe, expect, it, vi } from "vitest";
import { HealthCheckRequest, HealthService } from "../../gen/health.ts";
import { StatusCode } from "../../status.ts";
import { DEFAULT_LIMITS } from "../connection/limits.ts";
import { DeadlineTimer } from "../deadline-timer.ts";
import { ErrorCode } from "../frames/error-code.ts";
import {
  CLIENT_PREFACE,
  DEFAULT_FRAME_BYTES,
  FRAME_BYTES_LIMIT,
  type Frame,
} from "../frames/frame.ts";
import { FrameParser } from "../frames/frame-parser.ts";
import { FrameWriter } from "../frames/frame-writer.ts";
import { prefixMessage } from "../grpc/message-writer.ts";
import { HpackDecoder } from "../hpack/hpack-decoder.ts";
import { HpackEncoder } from "../hpack/hpack-encoder.ts";
import { fieldsOf } from "../testing/raw-peer.ts";
import { DEFAULT_TIMES } from "./connection-timeouts.ts";
import { ReceiveBudget } from "./receive-budget.ts";
import { ServerSocket } from "./server-socket.ts";

const { check } = HealthService.methods;
const BUDGET_BYTES = 100_000;
const CALL = fieldsOf({
  ":method": "POST",
  ":scheme": "http",
  ":path": check.path,
  ":authority": "localhost",
  "content-type": "application/grpc",
  te: "trailers",
});
const EMPTY = prefixMessage(new Uint8Array(0));

const open: { servers: Server[]; sockets: Socket[] } = { servers: [], sockets: [] };
afterEach(() => {
  for (const socket of open.sockets.splice(0)) socket.destroy();
  for (const server of open.servers.splice(0)) server.close();
});

/** A TCP client that sends the given frames, and keeps those that it receives. */
class RawTcpClient {
  readonly clock = new VirtualClock();
  readonly budget = new ReceiveBudget(BUDGET_BYTES);
  readonly encoder = new HpackEncoder();
  readonly frames: Frame[] = [];
  readonly #decoder = new HpackDecoder({ listBytesMax: 100_000 });
  readonly #parser = new FrameParser({ frameBytesMax: FRAME_BYTES_LIMIT });
  #socket: Socket | undefined;
  isClosed = false;

  /**
   * Connects, and sends the preface and SETTINGS. Acknowledges the server's SETTINGS if
   * `acknowledges` is set.
   */
  async open({ acknowledges = true } = {}): Promise<this> {
    const deadlines = new DeadlineTimer(this.clock);
    const methods = new Map([[check.path, { method: check, handler: () => ({ status: 1 }) }]]);
    const { budget, clock } = this;
    const options = {
      methods,
      http: undefined,
      requestBytesMax: 1_000_000,
      compresses: false,
      budget,
      limits: DEFAULT_LIMITS,
      times: DEFAULT_TIMES,
    };
    const server = createTcpServer((socket) => {
      open.sockets.push(socket);
      socket.on("error", () => {});
      new ServerSocket({ socket, peerIdentity: undefined }, options, { clock, deadlines }).start(
        Buffer.alloc(0),
      );
    }).listen(0, "127.0.0.1");
    open.servers.push(server);
    await once(server, "listening");
    const { port } = server.address() as AddressInfo; // A listening TCP server has this type of address.
    const socket = connectTcp({ host: "127.0.0.1", port, noDelay: true });
    open.sockets.push(socket);
    this.#socket = socket;
    socket.on("error", () => {});
    socket.on("close", () => {
      this.isClosed = true;
    });
    socket.on("data", (chunk: Buffer) => {
      // The chunk is copied, because the frames are kept and are views of it.
      this.#parser.parse(new Uint8Array(chunk), (frame) => this.frames.push(frame));
    });
    this.send((writer) => {
      writer.writeRaw(encodeUtf8(CLIENT_PREFACE));
      writer.settings([]);
      if (acknowledges) writer.settingsAck();
    });
    await this.waitUntil((frames) => frames.some(({ kind }) => kind === "settings-ack"));
    return this;
  }

  send(write: (writer: FrameWriter) => void): void {
    const writer = new FrameWriter();
    write(writer);
    for (const part of writer.take()) this.#socket?.write(new Uint8Array(part));
  }

  begin(streamId: number): void {
    const block = this.encoder.encode(CALL);
    this.send((writer) =>
      writer.headers(streamId, block, { endStream: false, frameBytesMax: DEFAULT_FRAME_BYTES }),
    );
  }

  data(streamId: number, data: Uint8Array, endStream = false): void {
    this.send((writer) => {
      for (let at = 0; at < data.length; at += DEFAULT_FRAME_BYTES) {
        const end = at + DEFAULT_FRAME_BYTES;
        writer.data(streamId, data.slice(at, end), { endStream: endStream && end >= data.length });
      }
    });
  }

  waitUntil(condition: (frames: readonly Frame[]) => boolean): Promise<void> {
    const check = (): void => {
      if (!condition(this.frames)) throw new Error("the frames that are waited for did not come");
    };
    return vi.waitFor(check, { interval: 1 });
  }

  /** Returns the stream's trailers, or its only field section. Call this method in stream order. */
  async readTrailers(streamId: number): Promise<Readonly<Record<string, string>>> {
    const isEnd = (frame: Frame): boolean =>
      frame.kind === "headers" && frame.streamId === streamId && frame.endStream;
    await this.waitUntil((frames) => frames.some(isEnd));
    const fields: Record<string, string> = {};
    for (const frame of this.frames) {
      if (frame.kind !== "headers") continue;
      for (const { name, value } of this.#decoder.decode(frame.fragment).fields) {
        if (frame.streamId === streamId) fields[name] = value;
      }
    }
    this.frames.length = 0;
    return fields;
  }

  get goaway(): number | undefined {
    const frame = this.frames.findLast(({ kind }) => kind === "goaway");
    return frame?.kind === "goaway" ? frame.errorCode : undefined;
  }
}

describe("ServerSocket", () => {
  it("rejects only the request that exceeds the byte limit for unfinished requests", async () => {
    const client = await new RawTcpClient().open();
    const half = prefixMessage(HealthCheckRequest.encode({ service: "x".repeat(50_000) })).subarray(
      0,
      40_000,
    );
    for (const streamId of [1, 3, 5]) {
      client.begin(streamId);
      client.data(streamId, half);
    }
    const refused = await client.readTrailers(5);
    expect(refused["grpc-status"]).toBe(String(StatusCode.resourceExhausted));
    expect(refused["grpc-message"]).toContain(`expected at most ${BUDGET_BYTES}`);
    expect(client.budget.heldBytes).toBe(80_000);
    client.send((writer) => writer.rstStream(1, ErrorCode.cancel));
    await vi.waitFor(() => expect(client.budget.heldBytes).toBe(40_000));
    const rest = prefixMessage(HealthCheckRequest.encode({ service: "x".repeat(50_000) })).subarray(
      40_000,
    );
    client.data(3, rest, true);
    expect((await client.readTrailers(3))["grpc-status"]).toBe("0");
    expect(client.budget.heldBytes).toBe(0);
  });

  it("closes with SETTINGS_TIMEOUT if a client does not acknowledge SETTINGS", async () => {
    const client = await new RawTcpClient().open({ acknowledges: false });
    client.clock.advance(30_000);
    await vi.waitFor(() => expect(client.goaway).toBe(ErrorCode.settingsTimeout));
    await vi.waitFor(() => expect(client.isClosed).toBe(true));
  });

  it("pings a client that is silent for two hours, and keeps it if it answers", async () => {
    const client = await new RawTcpClient().open();
    client.clock.advance(30_000 + 7_200_000);
    await client.waitUntil((frames) => frames.some(({ kind }) => kind === "ping"));
    client.send((writer) => writer.ping(new Uint8Array(8), { isAck: true }));
    client.begin(1);
    client.data(1, EMPTY, true);
    expect((await client.readTrailers(1))["grpc-status"]).toBe("0");
    client.clock.advance(20_000);
    expect(client.isClosed).toBe(false);
    client.clock.advance(7_200_000);
    await client.waitUntil((frames) => frames.some(({ kind }) => kind === "ping"));
    client.clock.advance(20_000);
    await vi.waitFor(() => expect(client.isClosed).toBe(true));
  });

  it("disconnects a client that never finishes a header section", async () => {
    const client = await new RawTcpClient().open();
    // Sends HEADERS without END_HEADERS, and no CONTINUATION.
    client.send((writer) => writer.writeRaw(Uint8Array.of(0, 0, 1, 1, 0, 0, 0, 0, 1, 0x82)));
    await vi.waitFor(() => {
      client.clock.advance(10_000);
      expect(client.isClosed).toBe(true);
    });
  });

  it("accepts a ping every ten seconds for hours, like grpc-js and Go keepalives", async () => {
    const client = await new RawTcpClient().open();
    let acks = 0;
    for (let round = 0; round < 100; round++) {
      client.frames.length = 0;
      client.send((writer) => {
        for (let i = 0; i < 10; i++) writer.ping(new Uint8Array(8), { isAck: false });
      });
      await client.waitUntil((frames) => frames.filter(({ kind }) => kind === "ping").length >= 10);
      acks += client.frames.filter((frame) => frame.kind === "ping" && frame.isAck).length;
      client.clock.advance(100_000);
    }
    expect(acks).toBe(1_000);
    expect(client.goaway).toBeUndefined();
    expect(client.isClosed).toBe(false);
  });

  it("answers calls that share one TCP segment, including unknown and partly received calls", async () => {
    const client = await new RawTcpClient().open();
    const block = (): Uint8Array => client.encoder.encode(CALL);
    const end = { endStream: false, frameBytesMax: DEFAULT_FRAME_BYTES };
    client.send((writer) => {
      for (const streamId of [1, 3, 5]) writer.headers(streamId, block(), end);
      writer.data(5, EMPTY, { endStream: true });
      writer.data(1, EMPTY.slice(0, 3), { endStream: false });
      writer.data(3, EMPTY, { endStream: false });
      writer.data(1, EMPTY.slice(3), { endStream: true });
      writer.data(3, new Uint8Array(0), { endStream: true });
    });
    await client.waitUntil(
      (frames) =>
        frames.filter((frame) => frame.kind === "headers" && frame.endStream).length === 3,
    );
    const answered = client.frames.flatMap((frame) =>
      frame.kind === "data" ? [frame.streamId] : [],
    );
    expect(answered).toEqual([5, 1, 3]);
  });
});
