/** Watches over WebSockets. */
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { WebSocket } from "ws";
import { openServer, type ServerFixture } from "./fixture.ts";
import { CONFIG_MAPS, configMap } from "./objects.ts";

let server: ServerFixture;
beforeAll(async () => {
  server = await openServer();
});
afterAll(() => server.close());

const connect = (query: string): WebSocket =>
  new WebSocket(`wss://127.0.0.1:${server.port}${CONFIG_MAPS}?watch=true${query}`, server.tls);

it("sends each event as a message, and ends the watch when the client closes", async () => {
  const socket = connect("");
  const seen: unknown[] = [];
  socket.on("message", (data: Buffer, isBinary) => {
    seen.push([isBinary, JSON.parse(data.toString("utf8"))]);
  });
  await once(socket, "open");
  for (const name of ["a", "b"])
    await server.send({ method: "POST", path: CONFIG_MAPS, body: configMap(name) });
  await vi.waitFor(() => expect(seen).toHaveLength(2));
  expect(seen).toMatchObject([
    [false, { type: "ADDED", object: { kind: "ConfigMap", metadata: { name: "a" } } }],
    [false, { type: "ADDED", object: { metadata: { name: "b" } } }],
  ]);
  socket.close();
  await once(socket, "close");
  await vi.waitFor(async () => {
    const metrics = await server.send({ path: "/metrics" });
    expect(metrics.text).toContain("apiserver_longrunning_requests 0\n");
  });
});

it("ends at its timeout", async () => {
  const socket = connect("&timeoutSeconds=1");
  await once(socket, "close");
});

it("a rejected watch gets a normal HTTP error response", async () => {
  const socket = connect("&labelSelector=a%3D%3D%3D");
  // The cast describes the arguments of this `ws` event.
  const [, answer] = (await once(socket, "unexpected-response")) as [unknown, IncomingMessage];
  expect(answer.statusCode).toBe(400);
  expect(JSON.parse(await text(answer))).toMatchObject({ kind: "Status", reason: "BadRequest" });
});
