import { constants, type ServerHttp2Stream } from "node:http2";
import { afterEach, describe, expect, it, vi } from "vitest";
import { HealthCheckRequest } from "../../gen/health.ts";
import { StatusCode } from "../../status.ts";
import { prefixMessage } from "../grpc/message-writer.ts";
import {
  check,
  closeAll,
  HEAD,
  MESSAGE,
  open,
  REQUEST,
  serve,
  respondOk,
  watch,
} from "./testing/channel-server.ts";

afterEach(closeAll);

describe("Http2Channel: streams and connections that the server does not process", () => {
  it("retries a refused stream exactly once", async () => {
    let calls = 0;
    let refusals = 1;
    const { endpoint } = await serve((stream) => {
      calls++;
      if (refusals-- > 0) stream.close(constants.NGHTTP2_REFUSED_STREAM);
      else respondOk(stream);
    });
    const channel = open(endpoint);
    expect(await channel.unary(check, REQUEST)).toMatchObject({ status: 7 });
    expect(calls).toBe(2);
    refusals = 2;
    await expect(channel.unary(check, REQUEST)).rejects.toMatchObject({
      code: StatusCode.unavailable,
    });
    expect(calls).toBe(4);
  });

  it("retries a refused duplex call with the messages sent so far", async () => {
    let isFirst = true;
    const { endpoint } = await serve((stream) => {
      if (isFirst) {
        isFirst = false;
        stream.once("data", () => stream.close(constants.NGHTTP2_REFUSED_STREAM));
        return;
      }
      const parts: Buffer[] = [];
      stream.on("data", (part: Buffer) => parts.push(part));
      stream.on("end", () => respondOk(stream, Buffer.concat(parts)));
    });
    const mirror = { ...check, kind: "duplex", response: HealthCheckRequest } as const;
    const call = open(endpoint).duplex(mirror);
    await call.send(HealthCheckRequest.create({ service: "one" }));
    await call.send(HealthCheckRequest.create({ service: "two" }));
    call.end();
    const services: string[] = [];
    for await (const { service } of call.responses) services.push(service);
    expect(services).toEqual(["one", "two"]);
  });

  it("does not retry a stream that is reset after the response has begun", async () => {
    let calls = 0;
    const { endpoint } = await serve((stream) => {
      calls++;
      stream.respond(HEAD);
      stream.write(prefixMessage(MESSAGE), () => stream.close(constants.NGHTTP2_REFUSED_STREAM));
    });
    const responses = open(endpoint).serverStream(watch, REQUEST)[Symbol.asyncIterator]();
    await responses.next();
    await expect(responses.next()).rejects.toMatchObject({ name: "RpcError" });
    expect(calls).toBe(1);
  });

  it("GOAWAY moves new calls and unprocessed calls to a new connection", async () => {
    const held: ServerHttp2Stream[] = [];
    const { endpoint, sessions } = await serve((stream) => {
      if (sessions.length === 1) held.push(stream);
      else respondOk(stream);
    });
    const channel = open(endpoint);
    const calls = [1, 2, 3].map(() => channel.unary(check, REQUEST));
    await vi.waitFor(() => expect(held.length).toBe(3));
    sessions[0]?.goaway(constants.NGHTTP2_NO_ERROR, 3);
    expect(await calls[2]).toMatchObject({ status: 7 });
    expect(sessions.length).toBe(2);
    expect(await channel.unary(check, REQUEST)).toMatchObject({ status: 7 });
    expect(sessions.length).toBe(2);
    for (const stream of held.slice(0, 2)) respondOk(stream);
    expect(await Promise.all(calls)).toMatchObject([{ status: 7 }, { status: 7 }, { status: 7 }]);
    await vi.waitFor(() => expect(sessions[0]?.destroyed).toBe(true));
  });

  it("fails the calls of a lost connection as unavailable, and reconnects", async () => {
    const { endpoint, sessions, sockets } = await serve((stream, headers) => {
      if (headers[":path"] === check.path) respondOk(stream);
    });
    const channel = open(endpoint);
    await channel.unary(check, REQUEST);
    const hanging = channel.unary({ ...check, path: "/hang" }, REQUEST);
    const stream = channel.serverStream(watch, REQUEST)[Symbol.asyncIterator]().next();
    const ends = [hanging, stream].map((call) =>
      expect(call).rejects.toMatchObject({ name: "RpcError", code: StatusCode.unavailable }),
    );
    await channel.unary(check, REQUEST); // By then both are there.
    sockets[0]?.destroy(); // Closes the socket without a GOAWAY.
    await Promise.all(ends);
    expect(await channel.unary(check, REQUEST)).toMatchObject({ status: 7 });
    expect(sessions.length).toBe(2);
  });

  it("queues calls above the server's stream limit until their deadlines", async () => {
    const held: ServerHttp2Stream[] = [];
    const { endpoint } = await serve((stream) => held.push(stream), { maxConcurrentStreams: 2 });
    const channel = open(endpoint);
    const calls = [1, 2, 3, 4].map(() => channel.unary(check, REQUEST));
    const late = channel.unary(check, REQUEST, { timeoutMs: 50 });
    await expect(late).rejects.toMatchObject({ code: StatusCode.deadlineExceeded });
    const cancel = new AbortController();
    const left = channel.unary(check, REQUEST, { signal: cancel.signal });
    cancel.abort();
    await expect(left).rejects.toMatchObject({ code: StatusCode.cancelled });
    for (let answered = 0; answered < 4; answered++) {
      await vi.waitFor(() => expect(held.length).toBeGreaterThan(answered));
      expect(held.length).toBeLessThanOrEqual(answered + 2);
      respondOk(held[answered] as ServerHttp2Stream); // The test has waited for that many streams.
    }
    expect(await Promise.all(calls)).toHaveLength(4);
    expect(held.length).toBe(4);
  });
});
