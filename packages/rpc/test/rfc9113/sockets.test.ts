/** RFC 9113 §5.4.1, §6.8: how a server closes the socket of its connection. */
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { concatBytes, encodeUtf8 } from "@sagong/base";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { createHttp2Server } from "../../src/http2/server/http2-server.ts";
import type { RpcServer } from "../../src/server.ts";
import { FrameSplitter } from "../support/auditor.ts";
import { data, ping, settings, SETTINGS_ACK, Type } from "../support/frame-bytes.ts";

const PREFACE = encodeUtf8("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");

describe("a server's socket", () => {
  let server: RpcServer;
  let port: number;
  beforeAll(async () => {
    server = createHttp2Server({ services: [] });
    port = (await server.listen({ host: "127.0.0.1", port: 0 })).port;
  });
  afterAll(() => server.close(0));

  /** Collects the types of all frames until the server closes the socket. */
  const framesOf = async (socket: Socket): Promise<{ type: number; payload: Uint8Array }[]> => {
    const cutter = new FrameSplitter();
    const frames: { type: number; payload: Uint8Array }[] = [];
    socket.on("data", (bytes: Buffer) => {
      frames.push(...cutter.split(bytes).map(({ frame }) => frame));
    });
    await new Promise((resolve) => socket.on("close", resolve)); // once() would reject on EPIPE.
    return frames;
  };
  const openSocket = (): Socket => {
    const socket = connect(port, "127.0.0.1");
    socket.write(concatBytes([PREFACE, settings(), SETTINGS_ACK]));
    return socket;
  };

  it("§5.4.1: answers earlier frames, then closes after a GOAWAY with an error", async () => {
    const socket = openSocket();
    socket.write(concatBytes([ping(), data(0), ping()]));
    const types = (await framesOf(socket)).map(({ type }) => type);
    expect(types.at(-1)).toBe(Type.goaway);
    expect(types.filter((type) => type === Type.ping)).toHaveLength(1);
  });

  it("§5.4.1: closes even if the client keeps sending", async () => {
    const socket = openSocket();
    socket.on("error", () => {}); // The test writes to a closed socket on purpose.
    socket.write(data(0));
    const frames = framesOf(socket);
    const more = setInterval(() => socket.write(new Uint8Array(10_000)), 1);
    socket.on("close", () => clearInterval(more));
    expect((await frames).at(-1)?.type).toBe(Type.goaway);
  });

  it("§6.8: sends GOAWAY without an error before a graceful close", async () => {
    const own = createHttp2Server({ services: [] });
    const { port: ownPort } = await own.listen({ host: "127.0.0.1", port: 0 });
    const socket = connect(ownPort, "127.0.0.1");
    socket.write(concatBytes([PREFACE, settings(), SETTINGS_ACK, ping()]));
    const frames = framesOf(socket);
    await once(socket, "data");
    await own.close(100);
    const goaways = (await frames).filter(({ type }) => type === Type.goaway);
    expect(goaways.map(({ payload }) => [...payload.subarray(4, 8)])).toContainEqual([0, 0, 0, 0]);
  });
});
