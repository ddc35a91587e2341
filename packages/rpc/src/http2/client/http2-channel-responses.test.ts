import { constants } from "node:http2";
import { gzipSync } from "node:zlib";
import { afterEach, describe, expect, it } from "vitest";
import { StatusCode } from "../../status.ts";
import { prefixMessage } from "../grpc/message-writer.ts";
import {
  type Answer,
  check,
  closeAll,
  HEAD,
  MESSAGE,
  open,
  REQUEST,
  serve,
  respondOk,
} from "./testing/channel-server.ts";

afterEach(closeAll);

function gzipMessage(message: Uint8Array): Uint8Array {
  const content = prefixMessage(gzipSync(message));
  content[0] = 1;
  return content;
}

describe("Http2Channel: responses", () => {
  const callAndCatch = async (answer: Answer, maxResponseBytes?: number): Promise<unknown> => {
    const { endpoint } = await serve(answer);
    const channel = open(endpoint, maxResponseBytes === undefined ? {} : { maxResponseBytes });
    return channel.unary(check, REQUEST).then(
      (response) => response,
      (error: unknown) => error,
    );
  };

  it("maps the HTTP status of a non-gRPC response to a gRPC status", async () => {
    const codes: [number, number][] = [
      [400, StatusCode.internal],
      [401, StatusCode.unauthenticated],
      [403, StatusCode.permissionDenied],
      [404, StatusCode.unimplemented],
      [429, StatusCode.unavailable],
      [502, StatusCode.unavailable],
      [503, StatusCode.unavailable],
      [504, StatusCode.unavailable],
      [418, StatusCode.unknown],
    ];
    for (const [status, code] of codes) {
      const error = await callAndCatch((stream) => {
        stream.respond({ ":status": status });
        stream.end("<html>");
      });
      expect(error).toMatchObject({
        name: "RpcError",
        code,
        message: expect.stringContaining(`${status}`),
      });
    }
    const html = await callAndCatch((stream) => {
      stream.respond({ ":status": 200, "content-type": "text/html" });
      stream.end("<html>");
    });
    expect(html).toMatchObject({
      code: StatusCode.unknown,
      message: expect.stringContaining("text/html"),
    });
  });

  it("fails the call if the status is missing or invalid", async () => {
    const trailersOf =
      (trailers: Record<string, string>): Answer =>
      (stream) => {
        stream.respond(HEAD, { waitForTrailers: true });
        stream.on("wantTrailers", () => stream.sendTrailers(trailers));
        stream.end(prefixMessage(MESSAGE));
      };
    expect(await callAndCatch(trailersOf({ a: "b" }))).toMatchObject({ code: StatusCode.unknown });
    expect(
      await callAndCatch(trailersOf({ "grpc-status": "77", "grpc-message": "x" })),
    ).toMatchObject({
      code: StatusCode.unknown,
      message: expect.stringContaining("77"),
    });
    const ended = await callAndCatch((stream) => {
      stream.respond(HEAD);
      stream.end(prefixMessage(MESSAGE));
    });
    expect(ended).toMatchObject({ code: StatusCode.internal });
    const refusal = { "grpc-status": "9", "grpc-message": "50%25 caf%C3%A9 %zz" };
    expect(await callAndCatch(trailersOf({ ...refusal, "x-bin": "3q2+7w" }))).toMatchObject({
      code: StatusCode.failedPrecondition,
      message: "50% café %zz",
      trailers: { "x-bin": "3q2+7w==" },
    });
  });

  it("fails the call as internal for zero messages, two messages or a partial message", async () => {
    const message = prefixMessage(MESSAGE);
    const contents = [
      new Uint8Array(0),
      new Uint8Array([...message, ...message]),
      message.slice(0, 6),
    ];
    for (const content of contents) {
      expect(await callAndCatch((stream) => respondOk(stream, content))).toMatchObject({
        name: "RpcError",
        code: StatusCode.internal,
      });
    }
  });

  it("fails the call as internal if the response cannot be decoded", async () => {
    const content = prefixMessage(Uint8Array.of(0x0a, 0x7f));
    expect(await callAndCatch((stream) => respondOk(stream, content))).toMatchObject({
      code: StatusCode.internal,
      message: expect.stringContaining("Cannot decode grpc.health.v1.HealthCheckResponse"),
    });
  });

  it("maps the error code of a stream reset to a gRPC status", async () => {
    const codes: [number, number][] = [
      [constants.NGHTTP2_CANCEL, StatusCode.cancelled],
      [constants.NGHTTP2_ENHANCE_YOUR_CALM, StatusCode.resourceExhausted],
      [constants.NGHTTP2_INADEQUATE_SECURITY, StatusCode.permissionDenied],
      [constants.NGHTTP2_INTERNAL_ERROR, StatusCode.internal],
    ];
    for (const [reset, code] of codes) {
      expect(await callAndCatch((stream) => stream.close(reset))).toMatchObject({ code });
    }
  });

  it("decompresses compressed responses, up to the size limit", async () => {
    const answer =
      (message: Uint8Array): Answer =>
      (stream) => {
        stream.respond({ ...HEAD, "grpc-encoding": "gzip" }, { waitForTrailers: true });
        stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" }));
        stream.end(gzipMessage(message));
      };
    expect(await callAndCatch(answer(MESSAGE), 100)).toMatchObject({ status: 7 });
    expect(await callAndCatch(answer(new Uint8Array(100_000)), 1_000)).toMatchObject({
      code: StatusCode.resourceExhausted,
    });
    expect(await callAndCatch((stream) => respondOk(stream, gzipMessage(MESSAGE)))).toMatchObject({
      name: "RpcError",
    });
    const brotli = await callAndCatch((stream) => {
      stream.respond({ ...HEAD, "grpc-encoding": "br" });
      stream.end(gzipMessage(MESSAGE));
    });
    expect(brotli).toMatchObject({
      code: StatusCode.internal,
      message: expect.stringContaining("br"),
    });
    const corrupt = prefixMessage(Uint8Array.of(1, 2, 3));
    corrupt[0] = 1;
    const broken = await callAndCatch((stream) => {
      stream.respond({ ...HEAD, "grpc-encoding": "gzip" });
      stream.end(corrupt);
    });
    expect(broken).toMatchObject({ code: StatusCode.internal });
  });
});
