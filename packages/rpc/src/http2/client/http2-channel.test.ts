import type { IncomingHttpHeaders } from "node:http2";
import { afterEach, describe, expect, it } from "vitest";
import { HealthCheckRequest } from "../../gen/health.ts";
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

afterEach(closeAll);

describe("Http2Channel: requests", () => {
  it("sends requests in the format that gRPC requires", async () => {
    const seen: IncomingHttpHeaders[] = [];
    const { endpoint } = await serve((stream, headers) => {
      seen.push(headers);
      respondOk(stream);
    });
    const channel = open(endpoint);
    const metadata = { token: "x" };
    // The first call connects, so that connecting uses none of the timeout below.
    await channel.unary(check, REQUEST);
    seen.length = 0;
    await channel.unary(check, REQUEST, { timeoutMs: 1_234.5, metadata });
    expect(await channel.unary(check, REQUEST, { timeoutMs: 1e9 })).toMatchObject({ status: 7 });
    expect(seen[0]).toMatchObject({
      ":method": "POST",
      ":scheme": "http",
      ":path": "/grpc.health.v1.Health/Check",
      ":authority": endpoint.slice("http://".length),
      te: "trailers",
      "content-type": "application/grpc",
      "grpc-accept-encoding": "identity,gzip",
      "grpc-timeout": "1235m",
      token: "x",
    });
    expect(seen[1]?.["grpc-timeout"]).toBe("1000000S");
  });

  it("rejects metadata with invalid or reserved header fields", async () => {
    const { endpoint } = await serve((stream) => respondOk(stream));
    const channel = open(endpoint);
    for (const name of ["Upper", ":path", "te", "grpc-status", "a b", "connection"]) {
      const call = channel.unary(check, REQUEST, { metadata: { [name]: "x" } });
      await expect(call).rejects.toMatchObject({ name: "RpcError", code: StatusCode.internal });
    }
    const call = channel.unary(check, REQUEST, { metadata: { a: "x\ny" } });
    await expect(call).rejects.toMatchObject({ code: StatusCode.internal });
  });
});

describe("Http2Channel: limits", () => {
  it("limits the number of calls that wait for a connection", async () => {
    const channel = open(await listen(() => {}));
    const calls = Array.from({ length: 10_000 }, () => channel.unary(check, REQUEST));
    await expect(channel.unary(check, REQUEST)).rejects.toMatchObject({
      code: StatusCode.resourceExhausted,
    });
    const ends = calls.map((call) => call.catch((error: unknown) => error));
    await channel.close();
    expect(new Set((await Promise.all(ends)).map(String))).toEqual(
      new Set(["RpcError: the channel was closed"]),
    );
  });

  it("rejects sends from a sender that ignores backpressure", async () => {
    const { endpoint } = await serve(() => {});
    const call = open(endpoint).duplex({ ...check, kind: "duplex" } as const);
    const request = HealthCheckRequest.create({ service: "x".repeat(1_000_000) });
    const sends = Array.from({ length: 20 }, () => call.send(request).catch(String));
    expect(await sends.at(-1)).toMatch(/Cannot send a request: \d+ bytes are already waiting/);
    call.cancel();
    expect(await sends[0]).toMatch(/cancelled/);
  });
});
