/** Tests our server against gRPC over HTTP/2 (PROTOCOL-HTTP2.md), with hand-written requests. */
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { HealthCheckRequest, HealthCheckResponse } from "../../src/gen/health.ts";
import { implement, type ServerCall } from "../../src/handler.ts";
import { createHttp2Server } from "../../src/http2/server/http2-server.ts";
import type { MethodDescriptor, MethodKind } from "../../src/message/method.ts";
import type { RpcServer } from "../../src/server.ts";
import { RpcError, StatusCode } from "../../src/status.ts";
import { GrpcCaller, addMessagePrefix, statusOf } from "../support/grpc-caller.ts";

function method<Kind extends MethodKind>(
  name: string,
  kind: Kind,
): MethodDescriptor<HealthCheckRequest, HealthCheckResponse, Kind> {
  const path = `/test.Raw/${name}`;
  return { path, kind, request: HealthCheckRequest, response: HealthCheckResponse };
}

const RawService = {
  name: "test.Raw",
  methods: {
    length: method("length", "unary"),
    hang: method("hang", "unary"),
    fail: method("fail", "unary"),
    lengths: method("lengths", "duplex"),
  },
} as const;

const TEXT = "50% of ∂ is\n – too much ";
const message = (service: string): Uint8Array =>
  HealthCheckRequest.encode(HealthCheckRequest.create({ service }));
const { ok, deadlineExceeded, internal, resourceExhausted, unimplemented } = StatusCode;

describe("gRPC over HTTP/2, as a server", () => {
  let server: RpcServer;
  let caller: GrpcCaller;
  let seen: ServerCall | undefined;
  let aborted = 0;
  beforeAll(async () => {
    const service = implement(RawService, {
      length: (request, call) => {
        seen = call;
        return { status: request.service.length };
      },
      hang: (_request, call) =>
        new Promise((_, reject) => {
          seen = call;
          call.signal.addEventListener("abort", () => {
            aborted++;
            reject(call.signal.reason);
          });
        }),
      fail: () => {
        const trailers = { "x-text": "a", "x-data-bin": "AAEC" };
        throw new RpcError(StatusCode.failedPrecondition, TEXT, { trailers });
      },
      lengths: async function* (requests) {
        for await (const { service } of requests) yield { status: service.length };
      },
    });
    server = createHttp2Server({ services: [service], maxRequestBytes: 100_000 });
    const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
    caller = new GrpcCaller(port);
  });
  afterAll(async () => {
    caller.close();
    await server.close(0);
  });
  const path = { ":path": "/test.Raw/length" };
  const statuses = (body: Buffer): number[] => {
    const found: number[] = [];
    for (let at = 0; at < body.length; at += 5 + body.readUInt32BE(at + 1)) {
      expect(body[at]).toBe(0);
      const bytes = body.subarray(at + 5, at + 5 + body.readUInt32BE(at + 1));
      found.push(HealthCheckResponse.decode(bytes).status);
    }
    return found;
  };

  describe("Response", () => {
    it("sends Response-Headers, a Length-Prefixed-Message and Trailers", async () => {
      const answer = await caller.call(path, addMessagePrefix(message("four")));
      expect(answer.status).toBe(200);
      expect(answer.headers["content-type"]).toBe("application/grpc");
      expect(answer.headers["grpc-status"]).toBeUndefined();
      expect(statuses(answer.body)).toEqual([4]);
      expect(answer.trailers?.["grpc-status"]).toBe("0");
    });

    it("a Trailers-Only response has status 200, content-type and grpc-status, but no message", async () => {
      const answer = await caller.call(
        { ":path": "/test.Raw/fail" },
        addMessagePrefix(message("")),
      );
      expect(answer.status).toBe(200);
      expect(answer.headers["content-type"]).toBe("application/grpc");
      expect([answer.trailers, answer.body.length]).toEqual([undefined, 0]);
    });

    it("grpc-message percent-encodes UTF-8, %, control characters and surrounding white space", async () => {
      const answer = await caller.call(
        { ":path": "/test.Raw/fail" },
        addMessagePrefix(message("")),
      );
      expect(answer.headers["grpc-message"]).toMatch(/^[\x20-\x7e]*$/);
      expect(statusOf(answer)).toEqual([StatusCode.failedPrecondition, TEXT]);
    });

    it("an error's Custom-Metadata is sent with its status", async () => {
      const { headers } = await caller.call(
        { ":path": "/test.Raw/fail" },
        addMessagePrefix(message("")),
      );
      expect(headers).toMatchObject({ "x-text": "a" });
      expect(String(headers["x-data-bin"]).replaceAll("=", "")).toBe("AAEC");
    });

    it("an unknown method is UNIMPLEMENTED, for any path", async () => {
      for (const path of ["/test.Raw/none", "/none", "/", "/test.Raw/length/", "/a/b?c"]) {
        const answer = await caller.call({ ":path": path }, addMessagePrefix(message("")));
        expect([answer.status, statusOf(answer)[0]]).toEqual([200, unimplemented]);
      }
    });
  });

  describe("Request-Headers", () => {
    it("a method other than POST gets 405", async () => {
      const answer = await caller.call(
        { ...path, ":method": "PUT" },
        addMessagePrefix(message("")),
      );
      expect([answer.status, answer.trailers]).toEqual([405, undefined]);
    });

    it("a Content-Type other than application/grpc gets 415", async () => {
      for (const type of [undefined, "text/plain", "application/grpc-web", "application/grpcx"]) {
        const answer = await caller.call(
          { ...path, "content-type": type },
          addMessagePrefix(message("")),
        );
        expect([type, answer.status]).toEqual([type, 415]);
      }
    });

    it("Content-Type may include a codec and parameters", async () => {
      for (const type of ["application/grpc+proto", "application/grpc;charset=utf-8"]) {
        const answer = await caller.call(
          { ...path, "content-type": type },
          addMessagePrefix(message("ab")),
        );
        expect(statusOf(answer)[0]).toBe(ok);
      }
    });

    it("a Timeout in any unit ends a hanging call with DEADLINE_EXCEEDED", async () => {
      const hang = { ":path": "/test.Raw/hang" };
      for (const timeout of ["0n", "1n", "1u", "20m", "00000020m"]) {
        const headers = { ...hang, "grpc-timeout": timeout };
        const answer = await caller.call(headers, addMessagePrefix(message("")));
        expect([timeout, statusOf(answer)[0]]).toEqual([timeout, deadlineExceeded]);
      }
    });

    it("the longest Timeout (11,000 years) does not end a call immediately", async () => {
      const before = aborted;
      const stream = caller.session.request({
        ":method": "POST",
        ":path": "/test.Raw/hang",
        "content-type": "application/grpc",
        "grpc-timeout": "99999999H",
      });
      let isAnswered = false;
      stream.on("response", () => (isAnswered = true));
      stream.end(addMessagePrefix(message("")));
      // Wait for this second call to time out. If the first call's timeout had been misread as
      // short, it would have expired by then too.
      const second = { ":path": "/test.Raw/hang", "grpc-timeout": "50m" };
      await caller.call(second, addMessagePrefix(message("")));
      expect([isAnswered, aborted]).toEqual([false, before + 1]);
      stream.close(8);
      await vi.waitFor(() => expect(aborted).toBe(before + 2));
    });

    it("Custom-Metadata reaches the handler, reserved fields do not", async () => {
      const headers = {
        ...path,
        "x-text": ["a", "b"],
        "x-data-bin": ["AAEC", "AA"],
        "grpc-x": "reserved",
        "user-agent": "by-hand/1",
        constructor: "none of Object's",
      };
      await caller.call(headers, addMessagePrefix(message("")));
      const metadata = { ...seen?.metadata };
      expect(metadata["x-text"]?.replaceAll(" ", "")).toBe("a,b");
      expect(metadata["constructor"]).toBe("none of Object's");
      expect(Object.keys(metadata)).not.toContain("grpc-x");
      expect(Object.keys(metadata)).not.toContain("te");
      expect(Object.keys(metadata).filter((name) => name.startsWith(":"))).toEqual([]);
      const [first = "", second = ""] = metadata["x-data-bin"]?.split(",") ?? [];
      expect([...Buffer.from(first, "base64")]).toEqual([0, 1, 2]);
      expect([...Buffer.from(second, "base64")]).toEqual([0]);
    });
  });

  describe("Length-Prefixed-Message", () => {
    it("may be split anywhere, even byte by byte or within its prefix", async () => {
      const whole = addMessagePrefix(message("x".repeat(300)));
      const bytes = Array.from(whole, (byte) => Uint8Array.of(byte));
      expect(statuses((await caller.call(path, ...bytes)).body)).toEqual([300]);
      for (const place of [1, 4, 5, 6, whole.length - 1]) {
        const parts = [whole.subarray(0, place), whole.subarray(place)];
        expect(statuses((await caller.call(path, ...parts)).body)).toEqual([300]);
      }
    });

    it("a DATA frame may hold many messages, empty messages or only END_STREAM", async () => {
      const many = Buffer.concat(
        ["", "a", "", "bb"].map((text) => addMessagePrefix(message(text))),
      );
      const empty = addMessagePrefix(new Uint8Array(0));
      const answer = await caller.call({ ":path": "/test.Raw/lengths" }, many, empty, many);
      expect(statuses(answer.body)).toEqual([0, 1, 0, 2, 0, 0, 1, 0, 2]);
      expect(statusOf(answer)[0]).toBe(ok);
    });

    it("a truncated or missing message is an INTERNAL error", async () => {
      const whole = addMessagePrefix(message("abc"));
      for (const part of [whole.subarray(0, 3), whole.subarray(0, 6), new Uint8Array(0)]) {
        expect(statusOf(await caller.call(path, part))[0]).toBe(internal);
      }
      const stream = await caller.call(
        { ":path": "/test.Raw/lengths" },
        whole,
        whole.subarray(0, 6),
      );
      expect(statusOf(stream)[0]).toBe(internal);
    });

    it("two messages to a unary method are rejected", async () => {
      const answer = await caller.call(
        path,
        addMessagePrefix(message("a")),
        addMessagePrefix(message("b")),
      );
      expect([internal, unimplemented]).toContain(statusOf(answer)[0]);
    });

    it("a length prefix over the limit is RESOURCE_EXHAUSTED", async () => {
      const answer = await caller.call(path, addMessagePrefix(new Uint8Array(100_001)));
      expect(statusOf(answer)[0]).toBe(resourceExhausted);
      const huge = Buffer.from([0, 0xff, 0xff, 0xff, 0xff]);
      expect(statusOf(await caller.call(path, huge))[0]).toBe(resourceExhausted);
    });

    it("a message that does not match the method's type is an INTERNAL error", async () => {
      const answer = await caller.call(path, addMessagePrefix(Uint8Array.of(0x0a, 0x7f, 0x61)));
      expect(statusOf(answer)[0]).toBe(internal);
    });
  });

  describe("Compressed-Flag and Message-Encoding", () => {
    it("the Compressed-Flag without grpc-encoding MUST fail the call as INTERNAL", async () => {
      const answer = await caller.call(path, addMessagePrefix(gzipSync(message("a")), 1));
      expect(statusOf(answer)[0]).toBe(internal);
      const identity = { ...path, "grpc-encoding": "identity" };
      expect(statusOf(await caller.call(identity, addMessagePrefix(message("a"), 1)))[0]).toBe(
        internal,
      );
    });

    it("a flag that is neither 0 nor 1 is an error", async () => {
      for (const flag of [2, 0x80, 0xff]) {
        const answer = await caller.call(path, addMessagePrefix(message("a"), flag));
        expect([internal, unimplemented]).toContain(statusOf(answer)[0]);
      }
    });

    it("an unsupported encoding is UNIMPLEMENTED, and the supported ones are listed", async () => {
      const headers = { ...path, "grpc-encoding": "snappy" };
      const answer = await caller.call(headers, addMessagePrefix(message("a"), 1));
      expect(statusOf(answer)[0]).toBe(unimplemented);
      expect({ ...answer.headers, ...answer.trailers }["grpc-accept-encoding"]).toContain(
        "identity",
      );
    });

    it("reads a gzip stream in which only some messages have the Compressed-Flag", async () => {
      const headers = { ":path": "/test.Raw/lengths", "grpc-encoding": "gzip" };
      const zipped = addMessagePrefix(gzipSync(message("x".repeat(1_000))), 1);
      const answer = await caller.call(headers, zipped, addMessagePrefix(message("ab")), zipped);
      expect(statuses(answer.body)).toEqual([1_000, 2, 1_000]);
    });

    it("a gzip bomb is RESOURCE_EXHAUSTED, and invalid gzip is INTERNAL", async () => {
      const headers = { ...path, "grpc-encoding": "gzip" };
      const bomb = addMessagePrefix(gzipSync(new Uint8Array(50_000_000)), 1);
      expect(statusOf(await caller.call(headers, bomb))[0]).toBe(resourceExhausted);
      const broken = addMessagePrefix(Uint8Array.of(1, 2, 3), 1);
      expect(statusOf(await caller.call(headers, broken))[0]).toBe(internal);
    });
  });

  describe("Errors", () => {
    it("a client's RST_STREAM cancels only that call", async () => {
      const before = aborted;
      const headers = { ":method": "POST", "content-type": "application/grpc" };
      const stream = caller.session.request({ ...headers, ":path": "/test.Raw/hang" });
      stream.end(addMessagePrefix(message("")));
      const other = caller.call(
        { ":path": "/test.Raw/hang", "grpc-timeout": "200m" },
        addMessagePrefix(message("")),
      );
      await caller.call(path, addMessagePrefix(message(""))); // When this later call ends, the first one has begun.
      stream.close(8);
      expect(statusOf(await other)[0]).toBe(deadlineExceeded);
      await vi.waitFor(() => expect(aborted).toBe(before + 2)); // The first call has no deadline.
    });
  });
});
