import { once } from "node:events";
import { connect } from "node:http2";
import { encodeUtf8 } from "@sagong/base";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { HealthCheckRequest, HealthCheckResponse, HealthService } from "../../gen/health.ts";
import { createGrpcJsChannel } from "../../grpc-js/channel.ts";
import { implement, type ServerCall } from "../../handler.ts";
import { EncodedMessage } from "../../message/encoded-message.ts";
import type { MethodDescriptor } from "../../message/method.ts";
import { StatusCode } from "../../status.ts";
import { EchoService, echoService } from "../../testing/echo-service.ts";
import { createHttp2Channel } from "../client/http2-channel.ts";
import { DEFAULT_LIMITS } from "../connection/limits.ts";
import { prefixMessage } from "../grpc/message-writer.ts";
import { createHttp2Server } from "./http2-server.ts";

const LARGE_BYTES = 300_000;
const LARGE = {
  name: "test.Large",
  methods: {
    get: {
      path: "/test.Large/get",
      kind: "unary",
      request: HealthCheckRequest,
      response: HealthCheckRequest,
    },
  },
} as const;

describe("createHttp2Server()", () => {
  it("applies the configured keepalive pings and limit on concurrent calls", async () => {
    const keepalive = { silenceMs: 10, answerMs: 10_000 };
    const server = createHttp2Server({ services: [], streamsMax: 7, keepalive });
    const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
    const client = connect(`http://127.0.0.1:${port}`);
    const [[settings]] = await Promise.all([once(client, "remoteSettings"), once(client, "ping")]);
    expect(settings).toMatchObject({ maxConcurrentStreams: 7 });
    client.destroy();
    await server.close(10);
  });

  it("only clients that a handler has admitted may send large requests and keep their connection", async () => {
    const service = implement(HealthService, {
      check: (request, call) => {
        if (request.service === "a member") call.admit?.();
        return { status: 1 };
      },
    });
    const server = createHttp2Server({
      services: [service],
      maxRequestBytes: 10_000_000,
      strangers: { requestBytesMax: 1_000, unfinishedBytesMax: 100_000 },
      connectionsMax: 2,
    });
    const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
    const open = () => createHttp2Channel({ endpoint: `http://127.0.0.1:${port}` });
    const [member, ...strangers] = [open(), open(), open(), open()];
    const { check } = HealthService.methods;
    const large = HealthCheckRequest.create({ service: "x".repeat(1_000_000) });
    const refusal = { code: StatusCode.resourceExhausted };
    await expect(member?.unary(check, large)).rejects.toMatchObject(refusal);
    await member?.unary(check, HealthCheckRequest.create({ service: "a member" }));
    await member?.unary(check, large);
    for (const stranger of strangers) {
      await expect(stranger.unary(check, large)).rejects.toMatchObject(refusal);
    }
    // The call uses the same connection. On a new connection, the client would have to be admitted
    // again.
    await member?.unary(check, large);
    await Promise.all([member, ...strangers].map((channel) => channel?.close()));
    await server.close(10);
  });

  it.each(["grpc-js", "ours"])(
    "releases a response buffer only when it is safe to reuse (client: %s)",
    async (client) => {
      let sent = 0;
      const service = implement(LARGE, {
        get: ({ service: letter }) => {
          const text = encodeUtf8(letter.repeat(LARGE_BYTES));
          const head = HealthCheckRequest.encode({ service: letter.repeat(LARGE_BYTES) });
          const parts = [head.subarray(0, head.length - LARGE_BYTES), text];
          return new EncodedMessage(parts, () => {
            sent++;
            text.fill(0); // Memory that is reused is overwritten.
          });
        },
      });
      const server = createHttp2Server({ services: [service] });
      const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
      const create = client === "ours" ? createHttp2Channel : createGrpcJsChannel;
      const channel = create({ endpoint: `http://127.0.0.1:${port}` });
      const letters = "abcdefghij".split("");
      const answers = await Promise.all(
        letters.map((letter) =>
          channel.unary(LARGE.methods.get, HealthCheckRequest.create({ service: letter })),
        ),
      );
      const isWhole = answers.map(
        ({ service: text }, i) => text === letters[i]?.repeat(LARGE_BYTES),
      );
      expect(isWhole).toEqual(letters.map(() => true));
      await vi.waitFor(() => expect(sent).toBe(letters.length));
      await channel.close();
      await server.close(10);
    },
  );

  it("never releases the buffer of a response that the client does not fully read", async () => {
    let sent = 0;
    const service = implement(LARGE, {
      get: () => new EncodedMessage([new Uint8Array(4 * LARGE_BYTES)], () => sent++),
    });
    const server = createHttp2Server({ services: [service] });
    const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
    const session = connect(`http://127.0.0.1:${port}`);
    const { path } = LARGE.methods.get;
    const stream = session.request({
      ":method": "POST",
      ":path": path,
      "content-type": "application/grpc",
      te: "trailers",
    });
    stream.pause();
    stream.end(prefixMessage(HealthCheckRequest.encode({ service: "" })));
    await once(stream, "response");
    session.destroy();
    await once(session, "close");
    await server.close(10);
    expect(sent).toBe(0);
  });

  it("close() lets a unary call finish, ends a stream, and then closes the connection", async () => {
    let answer: (response: { status: number }) => void = () => {};
    const service = implement(HealthService, {
      check: () =>
        new Promise<{ status: number }>((resolve) => {
          answer = resolve;
        }),
      watch: async function* (_request, call) {
        yield { status: 1 };
        await new Promise((resolve) => call.signal.addEventListener("abort", resolve));
      },
    });
    const server = createHttp2Server({ services: [service] });
    const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
    const channel = createGrpcJsChannel({ endpoint: `http://127.0.0.1:${port}` });
    const { check, watch } = HealthService.methods;
    const request = HealthCheckRequest.create();
    const stream = channel.serverStream(watch, request)[Symbol.asyncIterator]();
    await stream.next();
    const unary = channel.unary(check, request);
    // This call follows on the same connection. Once it fails, the unary call has arrived.
    const unknown = { ...check, path: "/none" };
    await expect(channel.unary(unknown, request)).rejects.toMatchObject({
      code: StatusCode.unimplemented,
    });
    const closed = server.close(20_000);
    await expect(stream.next()).rejects.toMatchObject({ code: StatusCode.unavailable });
    answer({ status: 7 });
    expect(await unary).toMatchObject({ status: 7 });
    await closed;
    await channel.close();
  });

  it("serves a stream of requests with one response", async () => {
    const sum: MethodDescriptor<HealthCheckRequest, HealthCheckResponse, "client-stream"> = {
      ...HealthService.methods.check,
      path: "/test.Sum/sum",
      kind: "client-stream",
    };
    const service = implement({ name: "test.Sum", methods: { sum } } as const, {
      sum: async (requests) => {
        let status = 0;
        for await (const request of requests) status += request.service.length;
        return HealthCheckResponse.create({ status });
      },
    });
    const server = createHttp2Server({ services: [service] });
    const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
    const channel = createGrpcJsChannel({ endpoint: `http://127.0.0.1:${port}` });
    async function* requests(): AsyncGenerator<HealthCheckRequest> {
      for (const text of ["a", "bb", "x".repeat(700_000)]) {
        yield HealthCheckRequest.create({ service: text });
      }
    }
    expect(await channel.clientStream(sum, requests())).toMatchObject({ status: 700_003 });
    await channel.close();
    await server.close(10);
  });

  it("limits what a client can send while the handler does not read", async () => {
    const talk: MethodDescriptor<HealthCheckRequest, HealthCheckResponse, "duplex"> = {
      ...HealthService.methods.check,
      path: "/test.Talk/talk",
      kind: "duplex",
    };
    let read: () => void = () => {};
    const mayRead = new Promise<void>((resolve) => {
      read = resolve;
    });
    const service = implement({ name: "test.Talk", methods: { talk } } as const, {
      talk: async function* (requests) {
        await mayRead;
        let status = 0;
        for await (const request of requests) status += request.service.length;
        yield HealthCheckResponse.create({ status });
      },
    });
    const server = createHttp2Server({ services: [service] });
    const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
    const sent = { bytes: 0 };
    const session = connect(`http://127.0.0.1:${port}`);
    const stream = session.request({
      ":method": "POST",
      ":path": talk.path,
      "content-type": "application/grpc",
      te: "trailers",
    });
    const message = HealthCheckRequest.encode(
      HealthCheckRequest.create({ service: "x".repeat(10_000) }),
    );
    // A hundred messages exceed every window. Node reports when each one has been sent.
    const sending = (async () => {
      for (let i = 0; i < 100; i++) {
        await new Promise((resolve) => stream.write(prefixMessage(message), resolve));
        sent.bytes += message.length;
      }
    })();
    const { streamWindow } = DEFAULT_LIMITS;
    await vi.waitFor(() => expect(sent.bytes).toBeGreaterThan(streamWindow / 2));
    await new Promise((resolve) => session.ping(() => resolve(undefined)));
    expect(sent.bytes).toBeLessThan(streamWindow + 128 * 1024);
    read();
    await sending;
    stream.end();
    const answer: Buffer = await new Promise((resolve) => void stream.once("data", resolve));
    const { status } = HealthCheckResponse.decode(answer.subarray(5));
    expect(status).toBe(1_000_000);
    session.destroy();
    await server.close(10);
  });
});

describe.each([
  { client: "our client", open: createHttp2Channel },
  { client: "grpc-js", open: createGrpcJsChannel },
])("large requests of $client", ({ open }) => {
  const { check } = HealthService.methods;
  const ofSize = (bytes: number) => HealthCheckRequest.create({ service: "x".repeat(bytes) });

  async function serve(onCheck: (service: string, call: ServerCall) => void) {
    const health = implement(HealthService, {
      check: ({ service }, call) => {
        onCheck(service, call);
        return { status: 1 };
      },
    });
    const seen = { aborted: false, produced: 0, read: 0, calls: 0, ended: 0, metadata: {} };
    const server = createHttp2Server({ services: [health, echoService(seen, Promise.resolve())] });
    const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
    const channel = open({ endpoint: `http://127.0.0.1:${port}` });
    onTestFinished(async () => {
      await channel.close();
      await server.close(10);
    });
    return { channel, seen };
  }

  it("all arrive, although together they exceed the memory for incomplete requests", async () => {
    let count = 0;
    const { channel } = await serve(() => count++);
    const large = ofSize(1_000_000);
    await Promise.all(Array.from({ length: 150 }, () => channel.unary(check, large)));
    expect(count).toBe(150);
  });

  it("wait during a hold, while small requests, streams and cancellations arrive", async () => {
    const sizes: number[] = [];
    let endHold: (() => void) | undefined;
    const { channel, seen } = await serve((service, call) => {
      endHold ??= call.connection?.holdLargeRequests();
      sizes.push(service.length);
    });
    const older = channel.duplex(EchoService.methods.duplex);
    await older.send(ofSize(100_000));
    await channel.unary(check, ofSize(1));
    const held = [10_000, 1_000_000].map((bytes) => channel.unary(check, ofSize(bytes)));

    await channel.unary(check, ofSize(2));
    for (const stream of [older, channel.duplex(EchoService.methods.duplex)]) {
      await stream.send(ofSize(1_000_000));
      for await (const { status } of stream.responses) if (status === 1_000_000) break;
      stream.cancel();
    }
    await expect.poll(() => seen.ended).toBe(2);
    expect(sizes).toEqual([1, 2]);

    endHold?.();
    await Promise.all(held);
    expect(sizes).toEqual([1, 2, 10_000, 1_000_000]);
  });
});
