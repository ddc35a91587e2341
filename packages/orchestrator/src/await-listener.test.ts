import { once } from "node:events";
import { createServer } from "node:net";
import { VirtualClock } from "@sagong/base";
import { freePort } from "@sagong/base/testing";
import { expect, it, vi } from "vitest";
import { awaitListener } from "./await-listener.ts";

const { signal } = new AbortController();

/** Waits until a connection has been refused and the next attempt is due in 50 ms. */
async function waitForRefusal(clock: VirtualClock): Promise<void> {
  await vi.waitFor(() => expect((clock.nextAtMs() ?? 0) - clock.monotonicMs()).toBe(50));
}

it("awaitListener() waits for a program that starts to listen later", async () => {
  const [clock, port] = [new VirtualClock(), await freePort()];
  const listening = awaitListener(`127.0.0.1:${port}`, { clock, timeoutMs: 4_000, signal });
  await waitForRefusal(clock);
  const server = createServer().listen(port, "127.0.0.1");
  await once(server, "listening");
  clock.advance(50);
  expect(await listening).toBe(true);
  server.close();
});

it("awaitListener() gives up after the timeout", async () => {
  const [clock, port] = [new VirtualClock(), await freePort()];
  const listening = awaitListener(`127.0.0.1:${port}`, { clock, timeoutMs: 60, signal });
  await waitForRefusal(clock);
  clock.advance(50);
  expect(await listening).toBe(false);
});
