/**
 * Tests that every socket transport's channel must pass, in addition to the tests for all channels.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { describe, expect, it, vi } from "vitest";
import type { Channel } from "../channel.ts";
import { createChannel } from "../create-channel.ts";
import { createServer } from "../create-server.ts";
import { HealthCheckRequest, HealthService } from "../gen/health.ts";
import { implement } from "../handler.ts";
import type { RpcServer } from "../server.ts";
import { RpcError, StatusCode } from "../status.ts";
import { channelSuite } from "./channel-suite.ts";
import { testAuthority } from "./test-authority.ts";
import { testCertificate } from "./test-certificates.ts";
import { type Transport, TRANSPORTS } from "../transport.ts";

const { check, watch } = HealthService.methods;
const REQUEST = HealthCheckRequest.create();
const LOCALHOST = testCertificate("localhost");

const healthService = implement(HealthService, {
  check: () => ({ status: 1 }),
  watch: async function* (_request, call) {
    yield { status: 1 };
    await new Promise((resolve) => call.signal.addEventListener("abort", resolve));
  },
});

/**
 * Tests a channel that uses the `client` transport against servers of every transport, with and
 * without TLS.
 */
export function transportSuite(client: Transport): void {
  for (const transport of TRANSPORTS) {
    const pair = `a channel over ${client} to a server over ${transport}`;

    channelSuite(pair, async (services) => {
      const server = createServer({ services, transport });
      const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
      const channel = createChannel({ endpoint: `http://127.0.0.1:${port}`, transport: client });
      return fixtureOf(channel, server);
    });

    channelSuite(`${pair}, with TLS`, async (services) => {
      const tls = { ...LOCALHOST, clientCa: LOCALHOST.cert };
      const server = createServer({ services, transport, tls });
      const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
      const endpoint = `https://localhost:${port}`;
      const channel = createChannel({
        endpoint,
        transport: client,
        tls: { ...LOCALHOST, ca: LOCALHOST.cert },
      });
      return fixtureOf(channel, server);
    });

    describe(pair, () => {
      it("connects to a server on a Unix socket", async () => {
        const folder = mkdtempSync(join(tmpdir(), "sagong-socket-"));
        const path = join(folder, "a b.sock");
        const server = createServer({ services: [healthService], transport });
        await server.listen({ host: "", port: 0, path });
        const channel = createChannel({ endpoint: `unix:${path}`, transport: client });
        expect(await channel.unary(check, REQUEST)).toEqual({ status: 1 });
        await channel.close();
        await server.close(10);
        rmSync(folder, { recursive: true });
      });

      it("connects with TLS to a Unix socket that has a relative path", async () => {
        const folder = mkdtempSync(join(tmpdir(), "sagong-socket-"));
        const path = relative(process.cwd(), join(folder, "a:1"));
        const server = createServer({ services: [healthService], transport, tls: LOCALHOST });
        await server.listen({ host: "", port: 0, path });
        const tls = { ca: LOCALHOST.cert };
        const channel = createChannel({ endpoint: `unixs://${path}`, transport: client, tls });
        expect(await channel.unary(check, REQUEST)).toEqual({ status: 1 });
        await channel.close();
        await server.close(10);
        rmSync(folder, { recursive: true });
      });

      it("fails as unavailable without a server, and recovers when one starts", () =>
        expectReconnect(client, transport));
    });
  }

  describe(`a channel over ${client}`, () => {
    it("rejects an endpoint that is not an http or https URL", () => {
      expect(() => createChannel({ endpoint: "ftp://a:1", transport: client })).toThrow(TypeError);
    });

    it("refuses a server whose certificate is for another name", () =>
      expectCertificateRefused(client, "elsewhere", testCertificate("elsewhere").cert));

    it("refuses a server whose certificate it does not trust", () =>
      expectCertificateRefused(client, "localhost", testCertificate("elsewhere").cert));

    it("trusts an intermediate CA alone", async () => {
      const { ca, issue } = testAuthority().intermediate("intermediate");
      const pair = issue({ addresses: ["127.0.0.1"] });
      const server = createServer({ services: [healthService], tls: { ...pair, clientCa: ca } });
      const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
      const endpoint = `https://127.0.0.1:${port}`;
      const channel = createChannel({ endpoint, transport: client, tls: { ...pair, ca } });
      expect(await channel.unary(check, REQUEST)).toEqual({ status: 1 });
      await fixtureOf(channel, server).close();
    });

    it("ends a call whose response exceeds maxResponseBytes as resourceExhausted", async () => {
      const server = createServer({ services: [healthService] });
      const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
      const endpoint = `http://127.0.0.1:${port}`;
      const channel = createChannel({ endpoint, transport: client, maxResponseBytes: 1 });
      await expect(channel.unary(check, REQUEST)).rejects.toMatchObject({
        code: StatusCode.resourceExhausted,
      });
      await fixtureOf(channel, server).close();
    });
  });
}

function fixtureOf(
  channel: Channel,
  server: RpcServer,
): { readonly channel: Channel; close(): Promise<void> } {
  return {
    channel,
    close: async () => {
      await channel.close();
      await server.close(100);
    },
  };
}

async function expectReconnect(client: Transport, transport: Transport): Promise<void> {
  const options = { services: [healthService], transport };
  const first = createServer(options);
  const { port } = await first.listen({ host: "127.0.0.1", port: 0 });
  // The host name has several addresses. Later in the test, none of the addresses answers.
  const channel = createChannel({ endpoint: `http://localhost:${port}`, transport: client });
  const responses = channel.serverStream(watch, REQUEST)[Symbol.asyncIterator]();
  await responses.next();
  const reading = responses.next();
  await Promise.all([expect(reading).rejects.toMatchObject({ name: "RpcError" }), first.close(10)]);
  await vi.waitFor(async () => {
    const failure = await channel.unary(check, REQUEST).catch((error: unknown) => error);
    expect(failure).toBeInstanceOf(RpcError);
    expect(failure).toMatchObject({ code: StatusCode.unavailable });
    // Callers that retry writes rely on this text: such a call was certainly not sent.
    expect(String(failure)).toMatch(/No connection established.*ECONNREFUSED/);
  });
  const second = createServer(options);
  await second.listen({ host: "127.0.0.1", port });
  await vi.waitFor(async () => {
    expect(await channel.unary(check, REQUEST)).toMatchObject({ status: 1 });
  }, 5_000);
  await fixtureOf(channel, second).close();
}

async function expectCertificateRefused(
  client: Transport,
  name: "localhost" | "elsewhere",
  ca: string,
): Promise<void> {
  const server = createServer({ services: [healthService], tls: testCertificate(name) });
  const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
  const endpoint = `https://127.0.0.1:${port}`;
  const channel = createChannel({ endpoint, transport: client, tls: { ca } });
  await expect(channel.unary(check, REQUEST)).rejects.toMatchObject({
    name: "RpcError",
    code: StatusCode.unavailable,
  });
  await fixtureOf(channel, server).close();
}
