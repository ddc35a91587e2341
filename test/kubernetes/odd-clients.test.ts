/**
 * Clients send odd requests, and leave at odd moments. The seed draws both. The servers must live on,
 * and release everything. All components share one process, so no supervisor hides a crash.
 */
import { once } from "node:events";
import { readdirSync, readlinkSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { connect as connectTls, type TLSSocket } from "node:tls";
import { randomBelow, seededRandom } from "@sagong/base";
import { afterAll, beforeAll, expect, it } from "vitest";
import { LocalCluster } from "../support/local-cluster.ts";
import { pick } from "../support/pick.ts";
import { TEST_SEED } from "../support/test-seed.ts";
import { run } from "../support/tools.ts";
import { drawOddRequest } from "./support/odd-requests.ts";

const ROUNDS = 20;
const ODD_CLIENTS = 24;
const CONNECTIONS_OF_ODD_CLIENT = 120;
/** The agent's limit. A session that was never released lowers it. */
const SESSIONS_OF_POD = 200;

const SPDY = "Connection: Upgrade\r\nUpgrade: SPDY/3.1\r\n";
const WEBSOCKET =
  "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n" +
  "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Protocol: v4.channel.k8s.io\r\n";
/** Node 26 wraps the connection of an upgrade until its body has arrived. */
const SPDY_WITHOUT_BODY = `${SPDY}Content-Length: 5\r\n`;
const POD = "/api/v1/namespaces/default/pods/talker";
const FORWARD = "/portForward/default/talker?port=80";

interface Visit {
  readonly server: "api" | "agent";
  readonly path: string;
  readonly headers?: string;
  readonly isAnonymous?: boolean;
}

const UPGRADES: readonly Visit[] = [
  { server: "api", path: `${POD}/exec?command=yes&stdout=true` },
  { server: "api", path: `${POD}/attach?stdout=true` },
  { server: "api", path: `${POD}/portforward?ports=80` },
  { server: "api", path: `${POD}/attach?stdout=true`, isAnonymous: true },
  { server: "api", path: "/api/v1/pods?watch=true" },
  { server: "agent", path: "/exec/default/talker/talker?command=yes&output=1" },
  { server: "agent", path: "/attach/default/talker/talker?output=1" },
  { server: "agent", path: FORWARD },
  { server: "agent", path: FORWARD, isAnonymous: true },
];
const VISITS: readonly Visit[] = [
  { server: "api", path: `${POD}/log` },
  { server: "api", path: `${POD}/log?follow=true&tailLines=1` },
  { server: "api", path: "/api/v1/pods?watch=true" },
  { server: "api", path: "/api/v1/nodes/node-1/proxy/metrics" },
  { server: "agent", path: "/containerLogs/default/talker/talker?follow=true" },
  ...UPGRADES.flatMap((visit) =>
    [SPDY, WEBSOCKET, SPDY_WITHOUT_BODY].map((headers) => ({ ...visit, headers })),
  ),
];

const cluster = new LocalCluster(2_200, ["--single", "--members=1"]);
const ports = { api: 0, agent: 0 };
let admin: { cert: Buffer; key: Buffer };

beforeAll(async () => {
  await cluster.start();
  const talk = ["sh", "-c", "while seq 100; do sleep 0.2; done"];
  await cluster.mustKubectl(["run", "talker", "--image=none", "--command", "--", ...talk]);
  await cluster.mustKubectl(["wait", "--for=condition=Ready", "pod/talker", "--timeout=60s"]);
  const port = "-o=jsonpath={.status.daemonEndpoints.kubeletEndpoint.Port}";
  ports.agent = Number(await cluster.mustKubectl(["get", "node/node-1", port]));
  const config = await cluster.mustKubectl(["config", "view", "--flatten", "-o=json"]);
  const { clusters, users } = JSON.parse(config);
  const [{ user }] = users;
  ports.api = Number(new URL(clusters[0].cluster.server).port);
  const decode = (field: string) => Buffer.from(user[field], "base64");
  admin = { cert: decode("client-certificate-data"), key: decode("client-key-data") };
});
afterAll(() => cluster.stop());

/** Sends the request. `socket` is the TCP connection below `secure`. */
async function send(visit: Visit): Promise<{ socket: Socket; secure: TLSSocket }> {
  const { server, path, headers = "", isAnonymous } = visit;
  const socket = connect(ports[server], "127.0.0.1");
  const secure = connectTls({ socket, rejectUnauthorized: false, ...(isAnonymous ? {} : admin) });
  await once(secure, "secureConnect").catch((error: unknown) => {
    throw new Error(`The server does not answer:\n${cluster.said}`, { cause: error });
  });
  secure.on("error", () => {}); // Both sides may reset the connection.
  await new Promise((sent) =>
    secure.write(`GET ${path} HTTP/1.1\r\nHost: a\r\n${headers}\r\n`, sent),
  );
  return { socket, secure };
}

async function readStatus(secure: TLSSocket): Promise<string | undefined> {
  return String(await once(secure, "data")).split(" ")[1];
}

function openFiles(): string[] {
  const folder = `/proc/${cluster.pid}/fd`;
  return readdirSync(folder).map((name) => {
    try {
      return readlinkSync(`${folder}/${name}`);
    } catch {
      return "closed in the meantime";
    }
  });
}

/** The kernel no longer lists a connection that was reset, even if the process keeps it open. */
async function countResetSockets(): Promise<number> {
  const { stdout } = await run("ss", ["--all", "--numeric", "--processes"]);
  const listed = stdout.split(`pid=${cluster.pid},`).length - 1;
  return openFiles().filter((path) => path.startsWith("socket:")).length - listed;
}

it("each request is served if its client stays, unless the client is anonymous", async () => {
  for (const visit of VISITS) {
    const { secure } = await send(visit);
    const status = await readStatus(secure);
    secure.destroy();
    expect(`${status} ${visit.path}`).toMatch(visit.isAnonymous ? /^40[13]/ : /^(?:101|200)/);
  }
});

it("clients that leave at any moment end no process, and leave no file or session open", async () => {
  const random = seededRandom(TEST_SEED);
  const before = openFiles().length;
  const leave = async (visit: Visit, afterMs: number, resets: boolean): Promise<void> => {
    const { socket, secure } = await send(visit);
    if (afterMs > 0) await sleep(afterMs);
    if (resets) socket.resetAndDestroy();
    secure.destroy();
  };
  for (let round = 0; round < ROUNDS; round++) {
    const afterMs = () => 2 ** randomBelow(random, 8) - 1;
    await Promise.all(VISITS.map((visit) => leave(visit, afterMs(), randomBelow(random, 2) === 0)));
  }
  await expect.poll(() => openFiles().filter((path) => path.endsWith("/0.log")).length).toBe(1);
  await expect.poll(countResetSockets, { timeout: 60_000 }).toBe(0);
  // The API server keeps a few connections to the agent.
  await expect.poll(() => openFiles().length).toBeLessThan(before + 10);
  // Node.js closes a lost file by itself. Since version 25, it also ends the process.
  expect(cluster.said).not.toContain("garbage collection");

  const statuses = new Set<string | undefined>();
  const sessions: TLSSocket[] = [];
  for (let count = 0; count < SESSIONS_OF_POD; count++) {
    const { secure } = await send({ server: "agent", path: FORWARD, headers: SPDY });
    sessions.push(secure);
    statuses.add(await readStatus(secure));
  }
  for (const session of sessions) session.destroy();
  expect([...statuses]).toEqual(["101"]);
});

it("no port lets an odd request end the process", async () => {
  const { stdout } = await run("ss", ["--tcp", "--listening", "--numeric", "--processes"]);
  const listeners = stdout.split("\n").filter((line) => line.includes(`pid=${cluster.pid},`));
  const all = listeners.flatMap((line) => /127\.0\.0\.1:(\d+)/.exec(line)?.[1] ?? []).map(Number);
  expect(all).toEqual(expect.arrayContaining([ports.api, ports.agent]));
  const targets = [...all.toSorted((a, b) => a - b), ports.api, ports.api, ports.agent];
  const clients = Array.from({ length: ODD_CLIENTS }, async (_none, client) => {
    const random = seededRandom(TEST_SEED * ODD_CLIENTS + client);
    for (let count = 0; count < CONNECTIONS_OF_ODD_CLIENT; count++) {
      const socket = connect(pick(random, targets), "127.0.0.1").on("error", () => {});
      const tls = pick(random, [admin, admin, {}, undefined]);
      const stream = tls ? connectTls({ socket, rejectUnauthorized: false, ...tls }) : socket;
      stream.on("error", () => {}); // Many ports speak another protocol.
      // The DNS server waits for more bytes, and never answers a TLS handshake.
      const signal = AbortSignal.timeout(500);
      await once(stream, tls ? "secureConnect" : "connect", { signal }).catch(() => {});
      if (randomBelow(random, 3) > 0) stream.resume();
      const parts = drawOddRequest(random);
      if (randomBelow(random, 3) === 0) parts.push(...drawOddRequest(random));
      for (const part of pick(random, [parts, [parts.join("")]])) {
        stream.write(part, "latin1");
        await sleep(pick(random, [0, 1, 10, 40]));
      }
      if (randomBelow(random, 2) === 0) socket.resetAndDestroy();
      stream.destroy();
    }
  });
  await Promise.all(clients);
  const { stdout: health } = await cluster.kubectl(["get", "--raw=/readyz"]);
  expect(health || cluster.said).toBe("ok");
});
