import { get } from "node:http";
import { describe, expect, it } from "vitest";
import { createServer } from "./create-server.ts";
import { HealthCheckRequest, HealthService } from "./gen/health.ts";
import { implement } from "./handler.ts";
import { StatusCode } from "./status.ts";
import { createGrpcJsChannel } from "./grpc-js/channel.ts";
import { TRANSPORTS } from "./transport.ts";

describe.each(TRANSPORTS)("createServer() over %s", (transport) => {
  it("serves HTTP/1.1 on the same port", async () => {
    const server = createServer({
      transport,
      services: [],
      http1: (_request, response) => response.end("plain"),
    });
    const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
    const text = await new Promise((resolve) => {
      get({ port, host: "127.0.0.1", agent: false }, (response) => {
        response.setEncoding("utf8").on("data", resolve);
      });
    });
    expect(text).toBe("plain");
    await server.close(10);
  });

  it("rejects an oversized request with resourceExhausted", async () => {
    const service = implement(HealthService, { check: () => ({ status: 1 }) });
    const server = createServer({ transport, services: [service], maxRequestBytes: 1000 });
    const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
    const channel = createGrpcJsChannel({ endpoint: `http://127.0.0.1:${port}` });
    const request = HealthCheckRequest.create({ service: "x".repeat(2000) });
    await expect(channel.unary(HealthService.methods.check, request)).rejects.toMatchObject({
      code: StatusCode.resourceExhausted,
    });
    await channel.close();
    await server.close(10);
  });

  it("explains why a message cannot be decoded, for every call type", async () => {
    const service = implement(HealthService, {
      check: () => ({ status: 1 }),
      watch: async function* () {
        yield { status: 1 };
      },
    });
    const server = createServer({ transport, services: [service] });
    const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
    const channel = createGrpcJsChannel({ endpoint: `http://127.0.0.1:${port}` });
    // Field 1 announces 127 bytes, but only one follows.
    const request = { ...HealthCheckRequest, encode: () => Uint8Array.of(0x0a, 0x7f, 0x61) };
    const refusal = {
      code: StatusCode.internal,
      message:
        "Cannot decode grpc.health.v1.HealthCheckRequest: a field of 127 bytes, but only 1 are left at offset 2 of 3",
    };
    const { check, watch } = HealthService.methods;
    const empty = HealthCheckRequest.create();
    await expect(channel.unary({ ...check, request }, empty)).rejects.toMatchObject(refusal);
    const stream = channel.serverStream({ ...watch, request }, empty);
    await expect(stream[Symbol.asyncIterator]().next()).rejects.toMatchObject(refusal);
    await channel.close();
    await server.close(10);
  });

  it("listen() rejects with the system error if the port is in use", async () => {
    const first = createServer({ transport, services: [] });
    const { port } = await first.listen({ host: "127.0.0.1", port: 0 });
    const second = createServer({ transport, services: [] });
    await expect(second.listen({ host: "127.0.0.1", port })).rejects.toThrow("EADDRINUSE");
    await first.close(10);
    await second.close(10);
  });
});
