import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server } from "node:net";
import { silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { afterEach, expect, it } from "vitest";
import { TcpGateway } from "./tcp-gateway.ts";

const host = "127.0.0.1";
const closers: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0).toReversed()) await close();
});

/** Starts a server that answers each connection with its name and the data that it received. */
async function startNamedServer(
  name: string,
): Promise<{ readonly host: string; readonly port: number }> {
  const server: Server = createServer((socket) => {
    socket.on("error", () => {});
    socket.on("data", (data) => socket.end(`${name} ${String(data)}`));
  });
  server.listen(0, host);
  await once(server, "listening");
  closers.push(() => new Promise((done) => server.close(done)));
  return { host, port: (server.address() as AddressInfo).port };
}

async function sendAndReceive(port: number): Promise<string> {
  const socket = connect({ host, port });
  socket.write("hello");
  let text = "";
  for await (const data of socket) text += String(data);
  return text;
}

it("TcpGateway forwards round-robin, and skips an endpoint that is down", async () => {
  const [a, b] = [await startNamedServer("a"), await startNamedServer("b")];
  const down = await startNamedServer("down");
  await closers.pop()?.();
  const gateway = await TcpGateway.listen(
    { listen: { host, port: 0 }, endpoints: [a, down, b], retryMs: 60_000 },
    { clock: realClock(), logger: silentLogger },
  );
  closers.push(() => gateway.close());
  const answers = [];
  for (let i = 0; i < 6; i++) answers.push(await sendAndReceive(gateway.port));
  expect(new Set(answers)).toEqual(new Set(["a hello", "b hello"]));
});

it("TcpGateway closes a connection when no endpoint answers", async () => {
  const down = await startNamedServer("down");
  await closers.pop()?.();
  const gateway = await TcpGateway.listen(
    { listen: { host, port: 0 }, endpoints: [down], retryMs: 60_000 },
    { clock: realClock(), logger: silentLogger },
  );
  closers.push(() => gateway.close());
  expect(await sendAndReceive(gateway.port)).toBe("");
});
