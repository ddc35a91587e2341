/** Tests when the balancer closes connections. The sockets are real, and the time is virtual. */
import { once } from "node:events";
import type { ServerResponse } from "node:http";
import { createServer, get, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { setImmediate as nextTurn } from "node:timers/promises";
import { silentLogger, VirtualClock } from "@sagong/base";
import { testAuthority } from "@sagong/rpc/testing";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { ApiBalancer, SERVER_NAME } from "./api-balancer.ts";

const CHECK_MS = 2_000;
const POLL = { interval: 2, timeout: 20_000 } as const;
const authority = testAuthority();
const pair = authority.issue({ names: [SERVER_NAME] });

/** An API server whose requests are answered by the test. */
interface ManualServer {
  readonly server: Server;
  readonly url: string;
  readonly checks: ServerResponse[];
  readonly requests: ServerResponse[];
}

let clock: VirtualClock;
let balancer: ApiBalancer;
let own: ManualServer;
let other: ManualServer;
/** The answer or error of a request that is running at `own`. */
let outcome: Promise<string>;

beforeEach(async () => {
  clock = new VirtualClock();
  own = await listen();
  other = await listen();
  balancer = await ApiBalancer.listen(
    { host: "127.0.0.1", port: 0, servers: [own.url, other.url], ca: () => authority.ca },
    { clock, logger: silentLogger },
  );
  outcome = sendRequest();
  await vi.waitUntil(() => own.requests.length > 0, POLL);
  await answerCheck(own, 200);
  await answerCheck(other, 200);
  await waitForPause();
});
afterEach(async () => {
  await balancer.close();
  for (const { server } of [own, other]) server.close().closeAllConnections();
});

it("ApiBalancer keeps the connections of a slow server", async () => {
  await runChecks(4, async () => {
    const check = await nextCheck(own);
    await answerCheck(other, 200);
    clock.advance(5_000);
    check.end();
  });
  expect(await finishRequest()).toBe("done");
});

it("ApiBalancer closes the connections of a server that hangs", async () => {
  await runChecks(3, async () => {
    await nextCheck(own);
    await answerCheck(other, 200);
    clock.advance(8_000);
  });
  expect(await outcome).toContain("socket hang up");
});

it("ApiBalancer lets a server that has closed its port finish its requests", async () => {
  own.server.close();
  await runChecks(4, () => answerCheck(other, 200));
  expect(await finishRequest()).toBe("done");
});

it("ApiBalancer keeps connections if the other server has failed its last check", async () => {
  for (const status of [200, 200, 500]) {
    await runChecks(1, () => Promise.all([answerCheck(own, 500), answerCheck(other, status)]));
  }
  expect(await finishRequest()).toBe("done");
});

it("ApiBalancer lets a removed server finish its requests", async () => {
  balancer.setServers([other.url]);
  await runChecks(3, () => answerCheck(other, 200));
  expect(await finishRequest()).toBe("done");
});

it("ApiBalancer closes the connections of a removed server later", async () => {
  balancer.setServers([other.url]);
  await runChecks(5, () => answerCheck(other, 200));
  expect(await outcome).toContain("socket hang up");
});

async function listen(): Promise<ManualServer> {
  const checks: ServerResponse[] = [];
  const requests: ServerResponse[] = [];
  const server = createServer(pair, ({ url }, response) => {
    (url === "/readyz" ? checks : requests).push(response);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo; // The address of a listening TCP server.
  return { server, url: `https://127.0.0.1:${port}`, checks, requests };
}

function sendRequest(): Promise<string> {
  const request = get(balancer.url, { ca: authority.ca, servername: SERVER_NAME, agent: false });
  return once(request, "response").then(([response]) => text(response), String);
}

function finishRequest(): Promise<string> {
  own.requests[0]?.end("done");
  return outcome;
}

function nextCheck({ checks }: ManualServer): Promise<ServerResponse> {
  return vi.waitUntil(() => checks.shift(), POLL);
}

/** Resolves when the balancer has read the answer and closed the check's connection. */
async function answerCheck(server: ManualServer, status: number): Promise<void> {
  const check = await nextCheck(server);
  const { socket } = check.req;
  check.writeHead(status, { connection: "keep-alive" }).end();
  await vi.waitUntil(() => socket.destroyed, POLL);
}

async function runChecks(rounds: number, answer: () => Promise<unknown>): Promise<void> {
  for (let round = 0; round < rounds; round++) {
    clock.advance(CHECK_MS);
    await answer();
    await waitForPause();
  }
}

async function waitForPause(): Promise<void> {
  // A running check has a timer of the same length until it is connected.
  await nextTurn();
  await vi.waitUntil(() => clock.nextAtMs() === clock.monotonicMs() + CHECK_MS, POLL);
}
