import { once } from "node:events";
import { createServer } from "node:net";
import { expect, it } from "vitest";
import { freePorts } from "./free-ports.ts";

/** First port that Linux gives to outgoing connections by default. */
const FIRST_OUTGOING_PORT = 32_768;

it("freePorts() returns distinct free ports that outgoing connections do not use", async () => {
  const ports = await freePorts(20);
  expect(new Set(ports).size).toBe(20);
  expect(Math.max(...ports)).toBeLessThan(FIRST_OUTGOING_PORT);
  const servers = ports.map((port) => createServer().listen(port, "127.0.0.1"));
  await Promise.all(servers.map((server) => once(server, "listening")));
  await Promise.all(servers.map((server) => once(server.close(), "close")));
});

it("freePorts() does not return a port again before its program can listen", async () => {
  const ports = new Set<number>();
  for (let call = 0; call < 50; call++) for (const port of await freePorts(10)) ports.add(port);
  expect(ports.size).toBe(500);
});
