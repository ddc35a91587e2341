/** Logs of pods over WebSockets. */
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { WebSocket } from "ws";
import { type AgentFixture, openAgent } from "./agent-fixture.ts";
import { openServer, type ServerFixture } from "./fixture.ts";
import { PODS } from "./objects.ts";

let server: ServerFixture;
let agent: AgentFixture;
let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "log-socket-"));
  const path = join(folder, "log");
  await writeFile(path, "2026-01-01T00:00:00.000000000Z stdout F container is alive: ü\n");
  server = await openServer();
  agent = await openAgent(server, undefined, path);
  await agent.run("web", new Map());
});
afterAll(async () => {
  await agent.close();
  await server.close();
  await rm(folder, { recursive: true });
});

const connect = (protocols: string[]): WebSocket =>
  new WebSocket(`wss://127.0.0.1:${server.port}${PODS}/web/log`, protocols, server.tls);

it.each([
  [[], "", true],
  [["binary.k8s.io"], "binary.k8s.io", true],
  [["other", "base64.binary.k8s.io"], "base64.binary.k8s.io", false],
])("negotiates the offered subprotocols %j to %j", async (wanted, chosen, isBytes) => {
  const socket = connect(wanted);
  const messages: Buffer[] = [];
  socket.on("message", (data: Buffer, isBinary) => {
    if (data.length === 0) return; // The first message is empty and marks the start of the log.
    expect(isBinary).toBe(isBytes);
    messages.push(isBytes ? data : Buffer.from(data.toString("latin1"), "base64"));
  });
  await once(socket, "close");
  expect(socket.protocol).toBe(chosen);
  expect(Buffer.concat(messages).toString("utf8")).toBe("container is alive: ü\n");
});

it("a client that offers only unknown protocols is rejected", async () => {
  const socket = connect(["v5.channel.k8s.io"]);
  // The cast describes the arguments of this `ws` event.
  const [, answer] = (await once(socket, "unexpected-response")) as [unknown, IncomingMessage];
  expect(answer.statusCode).toBe(403);
  answer.destroy();
});
