/**
 * Tests a server that disappears silently: from some moment on, the packets of its connection are
 * lost.
 */
import { once } from "node:events";
import { type AddressInfo, connect, createServer as createTcpServer, type Socket } from "node:net";
import { realClock } from "@sagong/base/real";
import { afterEach, describe, expect, it, vi } from "vitest";
import type { Channel } from "./channel.ts";
import { createChannel } from "./create-channel.ts";
import { createHealthService } from "./health-service.ts";
import { createServer } from "./create-server.ts";
import { HealthCheckRequest, HealthService } from "./gen/health.ts";
import { StatusCode } from "./status.ts";
import { type Transport, TRANSPORTS } from "./transport.ts";

const PATIENCE = { connectMs: 200, silenceMs: 200, answerMs: 200 };

const ends: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).toReversed()) await end();
});

interface Relay {
  readonly port: number;
  /** Pass true to make the relay drop all data. Pass false to let new connections work again. */
  swallow(isSwallowing: boolean): void;
}

/** Starts a relay to `port`, which can be told to drop all data. */
async function relayTo(port: number): Promise<Relay> {
  const sockets: Socket[] = [];
  let isSwallowing = false;
  const relay = createTcpServer((caller) => {
    sockets.push(caller);
    caller.on("error", () => {});
    if (isSwallowing) return void caller.resume();
    const called = connect(port, "127.0.0.1");
    sockets.push(called);
    for (const [from, to] of [[caller, called] as const, [called, caller] as const]) {
      from.on("data", (bytes) => {
        if (!isSwallowing) to.write(bytes);
      });
      from.on("error", () => {});
      from.on("close", () => {
        if (!isSwallowing) to.destroy();
      });
    }
  });
  relay.listen(0, "127.0.0.1");
  await once(relay, "listening");
  ends.push(async () => {
    for (const socket of sockets) socket.destroy();
    relay.close();
    await once(relay, "close");
  });
  return {
    port: (relay.address() as AddressInfo).port, // The relay listens on a port.
    swallow: (yes) => {
      isSwallowing = yes;
    },
  };
}

/** Creates a channel to a server behind a relay. The channel connects at its first call. */
async function channelOver(
  transport: Transport,
): Promise<{ readonly relay: Relay; readonly channel: Channel }> {
  const server = createServer({
    transport,
    services: [createHealthService(() => true, { clock: realClock() })],
  });
  const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
  ends.push(() => server.close(0));
  const relay = await relayTo(port);
  const endpoint = `http://127.0.0.1:${relay.port}`;
  const channel = createChannel({ endpoint, transport, patience: PATIENCE });
  ends.push(() => channel.close());
  return { relay, channel };
}

describe.each(TRANSPORTS)("a channel over %s", (transport) => {
  it("drops a silent connection and fails its call after the configured timeout", async () => {
    const { relay, channel } = await channelOver(transport);
    // The short timeouts also apply to the first connection, which may be slower.
    const answers = await vi.waitFor(async () => {
      const watch = channel.serverStream(
        HealthService.methods.watch,
        HealthCheckRequest.create({}),
      );
      const opened = watch[Symbol.asyncIterator]();
      await opened.next();
      return opened;
    });
    relay.swallow(true);
    const startedMs = performance.now();
    await expect(answers.next()).rejects.toMatchObject({ code: StatusCode.unavailable });
    // With the default timeouts, this would take fifteen seconds. The limit allows for busy
    // machines.
    expect(performance.now() - startedMs).toBeLessThan(8_000);
  });

  it("drops a connection that never responds, and reconnects", async () => {
    const { relay, channel } = await channelOver(transport);
    relay.swallow(true);
    const check = (): Promise<unknown> =>
      channel.unary(HealthService.methods.check, HealthCheckRequest.create({}));
    await expect(check()).rejects.toMatchObject({ code: StatusCode.unavailable });
    relay.swallow(false);
    // A connection attempt that began in the meantime may still fail.
    await vi.waitFor(check, { timeout: 8_000 });
  });
});
