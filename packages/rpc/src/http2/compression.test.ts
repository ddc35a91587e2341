import { type ClientHttp2Session, connect, type IncomingHttpHeaders } from "node:http2";
import { once } from "node:events";
import { gunzipSync, gzipSync } from "node:zlib";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { HealthCheckRequest } from "../gen/health.ts";
import { implement } from "../handler.ts";
import { EncodedMessage } from "../message/encoded-message.ts";
import type { MethodDescriptor } from "../message/method.ts";
import type { RpcServer } from "../server.ts";
import { StatusCode } from "../status.ts";
import { prefixMessage } from "./grpc/message-writer.ts";
import { createHttp2Server } from "./server/http2-server.ts";

const MAX_REQUEST_BYTES = 100_000;

/** These methods echo their request. `twice` sends it once as a message and once encoded. */
const methods = {
  echo: method("unary", "echo"),
  twice: method("server-stream", "twice"),
} as const;

function method<Kind extends "unary" | "server-stream">(
  kind: Kind,
  name: string,
): MethodDescriptor<HealthCheckRequest, HealthCheckRequest, Kind> {
  const type = HealthCheckRequest;
  return { path: `/test.Echo/${name}`, kind, request: type, response: type };
}

const service = implement(
  { name: "test.Echo", methods },
  {
    echo: (request) => request,
    twice: async function* (request) {
      yield request;
      yield new EncodedMessage([HealthCheckRequest.encode(request)]);
    },
  },
);

let server: RpcServer;
let session: ClientHttp2Session;

async function open(responseCompression?: "gzip"): Promise<void> {
  const compression = responseCompression ? { responseCompression } : {};
  server = createHttp2Server({
    services: [service],
    maxRequestBytes: MAX_REQUEST_BYTES,
    ...compression,
  });
  const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
  session = connect(`http://127.0.0.1:${port}`);
}

beforeEach(() => open());
afterEach(async () => {
  session.destroy();
  await server.close(0);
});

interface Answer {
  readonly head: IncomingHttpHeaders;
  readonly trailers: IncomingHttpHeaders;
  readonly content: Buffer;
}

async function call(
  path: string,
  content: Uint8Array,
  headers: Readonly<Record<string, string>>,
): Promise<Answer> {
  const stream = session.request({
    ":method": "POST",
    ":path": path,
    "content-type": "application/grpc",
    te: "trailers",
    ...headers,
  });
  let trailers: IncomingHttpHeaders = {};
  stream.on("trailers", (fields: IncomingHttpHeaders) => {
    trailers = fields;
  });
  stream.on("error", () => {}); // The server need not take all of a request that it refuses.
  stream.end(content);
  const [head] = (await once(stream, "response")) as [IncomingHttpHeaders]; // Node emits the event with this type.
  const parts: Buffer[] = [];
  // The stream has no encoding, so it returns buffers.
  for await (const part of stream) parts.push(part as Buffer);
  return { head, trailers, content: Buffer.concat(parts) };
}

function encodeRequest(service: string): Uint8Array {
  return HealthCheckRequest.encode(HealthCheckRequest.create({ service }));
}

function gzipMessage(message: Uint8Array): Uint8Array {
  const bytes = prefixMessage(gzipSync(message));
  bytes[0] = 1;
  return bytes;
}

const { path } = methods.echo;
const GZIP = { "grpc-encoding": "gzip" };
const TEXT = "x".repeat(50_000);

describe("requests compressed by gzip", () => {
  it("are decompressed, and can be mixed with uncompressed ones", async () => {
    for (const content of [gzipMessage(encodeRequest(TEXT)), prefixMessage(encodeRequest(TEXT))]) {
      const answer = await call(path, content, GZIP);
      expect(answer.trailers["grpc-status"]).toBe("0");
      expect(HealthCheckRequest.decode(answer.content.subarray(5)).service).toBe(TEXT);
    }
  });

  it("are rejected if they decompress to more than the request limit", async () => {
    const bomb = gzipMessage(new Uint8Array(20_000_000));
    expect(bomb.length).toBeLessThan(MAX_REQUEST_BYTES);
    const { head } = await call(path, bomb, GZIP);
    expect(head["grpc-status"]).toBe(String(StatusCode.resourceExhausted));
    expect(head["grpc-message"]).toContain(`larger than ${MAX_REQUEST_BYTES}`);
  });

  it("are rejected if they are not valid gzip or no encoding is declared", async () => {
    const wrong = prefixMessage(Uint8Array.of(1, 2, 3));
    wrong[0] = 1;
    const broken = await call(path, wrong, GZIP);
    expect(broken.head["grpc-status"]).toBe(String(StatusCode.internal));
    const unnamed = await call(path, gzipMessage(encodeRequest("a")), {});
    expect(unnamed.head["grpc-status"]).not.toBe("0");
  });

  it("the error for an unsupported encoding lists the accepted encodings", async () => {
    const { head } = await call(path, prefixMessage(encodeRequest("a")), { "grpc-encoding": "br" });
    expect(head["grpc-status"]).toBe(String(StatusCode.unimplemented));
    expect(head["grpc-accept-encoding"]).toBe("identity,gzip");
  });
});

describe("responses", () => {
  const ACCEPT = { "grpc-accept-encoding": "deflate, gzip" };

  it("are not compressed unless the server option is set", async () => {
    const { head, content } = await call(path, prefixMessage(encodeRequest(TEXT)), ACCEPT);
    expect(head["grpc-encoding"]).toBeUndefined();
    expect(content[0]).toBe(0);
  });

  it("are compressed if they are large and the client accepts it, for every call type", async () => {
    session.destroy();
    await server.close(0);
    await open("gzip");
    const asked = prefixMessage(encodeRequest(TEXT));
    for (const [name, count] of [
      ["echo", 1],
      ["twice", 2],
    ] as const) {
      const { head, content, trailers } = await call(methods[name].path, asked, ACCEPT);
      expect(head["grpc-encoding"]).toBe("gzip");
      expect(trailers["grpc-status"]).toBe("0");
      let rest = content;
      for (let i = 0; i < count; i++) {
        expect(rest[0]).toBe(1);
        const end = 5 + rest.readUInt32BE(1);
        expect(gunzipSync(rest.subarray(5, end))).toEqual(Buffer.from(encodeRequest(TEXT)));
        rest = rest.subarray(end);
      }
      expect(rest.length).toBe(0);
    }
    const small = await call(path, prefixMessage(encodeRequest("a")), ACCEPT);
    expect(small.content[0]).toBe(0);
    const plain = await call(path, asked, {});
    expect(plain.head["grpc-encoding"]).toBeUndefined();
    expect(plain.content[0]).toBe(0);
  });
});
