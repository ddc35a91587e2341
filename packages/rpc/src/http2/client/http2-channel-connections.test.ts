import { once } from "node:events";
import { type AddressInfo, createServer as createTcpServer, type Socket } from "node:net";
import { VirtualClock } from "@sagong/base";
import { afterEach, describe, expect, it, vi } from "vitest";
import { StatusCode } from "../../status.ts";
import {
  check,
  closeAll,
  listen,
  open,
  REQUEST,
  serve,
  respondOk,
} from "./testing/channel-server.ts";

const EMPTY_SETTINGS = Buffer.from("000000040000000000", "hex");
const SETTINGS_ACK = "000000040100000000";

afterEach(closeAll);

describe("Http2Channel: broken servers", () => {
  it("fails calls as unavailable if the server speaks HTTP/1.1 or hangs up", async () => {
    const http1 = await listen((socket) => socket.end("HTTP/1.1 400 Bad Request\r\n\r\n"));
    const silent = await listen((socket) => socket.destroy());
    for (const endpoint of [http1, silent]) {
      await expect(open(endpoint).unary(check, REQUEST)).rejects.toMatchObject({
        name: "RpcError",
        code: StatusCode.unavailable,
        message: expect.stringMatching(/^No connection established/),
      });
    }
  });

  it("times out after 20 s if the server accepts but stays silent, and retries later", async () => {
    let accepted = 0;
    const endpoint = await listen(() => accepted++);
    const clock = new VirtualClock();
    const channel = open(endpoint, {}, { clock });
    const first = channel.unary(check, REQUEST);
    await vi.waitFor(() => expect(accepted).toBe(1));
    clock.advance(20_000);
    const failure = { code: StatusCode.unavailable, message: expect.stringMatching(/20000 ms/) };
    await expect(first).rejects.toMatchObject(failure);
    const second = channel.unary(check, REQUEST);
    await vi.waitFor(() => expect(accepted).toBe(2));
    clock.advance(20_000);
    await expect(second).rejects.toMatchObject(failure);
  });

  it("fails calls immediately between a failed connection attempt and the next attempt", async () => {
    const closed = createTcpServer().listen(0, "127.0.0.1");
    await once(closed, "listening");
    // A TCP server, like the one in serve().
    const endpoint = `http://127.0.0.1:${(closed.address() as AddressInfo).port}`;
    await new Promise((resolve) => closed.close(resolve));
    const clock = new VirtualClock();
    const channel = open(endpoint, {}, { clock });
    const message = expect.stringMatching(/^No connection established.*ECONNREFUSED/);
    await expect(channel.unary(check, REQUEST)).rejects.toMatchObject({ message });
    let isSettled = false;
    const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
    const failing = channel.unary(check, REQUEST).catch(() => {
      isSettled = true;
    });
    await turn();
    expect(isSettled).toBe(true);
    await failing;
    clock.advance(200);
    isSettled = false;
    const trying = channel.unary(check, REQUEST).catch(() => {
      isSettled = true;
    });
    // The operating system makes the connection attempt, and reports the result in a later turn.
    await Promise.resolve();
    expect(isSettled).toBe(false);
    await trying;
    expect(isSettled).toBe(true);
  });

  it("keeps a connection on which data arrives while the PING is still on its way", async () => {
    const clock = new VirtualClock();
    const sockets: Socket[] = [];
    const endpoint = await listen((socket) => {
      sockets.push(socket);
      socket.write(EMPTY_SETTINGS);
    });
    const call = open(endpoint, {}, { clock }).unary(check, REQUEST);
    const failure = call.catch((error: unknown) => error);
    let received = "";
    await vi.waitFor(() => expect(sockets).toHaveLength(1));
    const [server] = sockets as [Socket];
    server.on("data", (bytes: Buffer) => (received += bytes.toString("hex")));
    const acks = (): number => received.split(SETTINGS_ACK).length - 1;
    await vi.waitFor(() => expect(acks()).toBe(1));
    clock.advance(10_000);
    server.write(EMPTY_SETTINGS);
    await vi.waitFor(() => expect(acks()).toBe(2));
    clock.advance(5_000);
    server.end();
    expect(await failure).toMatchObject({ message: expect.stringContaining("server closed") });
  });

  it("pings a silent server during a call, and disconnects if it does not reply", async () => {
    const clock = new VirtualClock();
    const { endpoint, sessions } = await serve((stream, headers) => {
      if (headers[":path"] === check.path) respondOk(stream);
    });
    let pings = 0;
    const channel = open(endpoint, {}, { clock });
    await channel.unary(check, REQUEST);
    sessions[0]?.on("ping", () => pings++);
    const hanging = channel.unary({ ...check, path: "/hang" }, REQUEST);
    hanging.catch(() => {}); // The rejection is checked below.
    await channel.unary(check, REQUEST);
    clock.advance(10_000);
    await vi.waitFor(() => expect(pings).toBe(1));
    await channel.unary(check, REQUEST); // The answer to the PING came before this one's.
    clock.advance(5_000);
    expect(await channel.unary(check, REQUEST)).toMatchObject({ status: 7 });
    expect(sessions.length).toBe(1);
    // The second PING is sent, and times out before its answer arrives.
    clock.advance(20_000);
    await expect(hanging).rejects.toMatchObject({
      code: StatusCode.unavailable,
      message: expect.stringContaining("PING"),
    });
  });
});
