import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { describe, expect, it, onTestFinished } from "vitest";
import { ApiBalancer } from "./api-balancer.ts";

type Behaviour = (socket: Socket) => void;

const answers: Behaviour = (socket) => socket.pipe(socket);
const staysSilent: Behaviour = (socket) => socket.resume();
const closes: Behaviour = (socket) => socket.once("data", () => socket.end());
const resets: Behaviour = (socket) => socket.once("data", () => socket.resetAndDestroy());

async function listen(behaviour: Behaviour): Promise<string> {
  const server = createServer((socket) => behaviour(socket.on("error", () => socket.destroy())));
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Sends a hello through a balancer in front of servers with these behaviours. */
async function sendHello(...behaviours: readonly Behaviour[]): Promise<Socket> {
  const servers = await Promise.all(behaviours.map(listen));
  const balancer = await ApiBalancer.listen(
    { host: "127.0.0.1", port: 0, servers, ca: () => "" },
    { clock: realClock(), logger: silentLogger },
  );
  onTestFinished(() => balancer.close());
  const client = connect(Number(new URL(balancer.url).port), "127.0.0.1").setEncoding("utf8");
  client.write("hello");
  return client;
}

describe.each([
  ["stays silent", staysSilent],
  ["closes the connection", closes],
  ["resets the connection", resets],
])("if the preferred server %s before it answers", (_title, behaviour) => {
  it("the next server gets the hello and all later bytes", async () => {
    const client = await sendHello(behaviour, answers);
    expect(await once(client, "data")).toEqual(["hello"]);
    client.write("request");
    expect(await once(client, "data")).toEqual(["request"]);
  });
});

it("a slow server keeps the connection if the next server closes its own", async () => {
  const slow: Socket[] = [];
  const letSlowServerAnswer: Behaviour = (socket) =>
    socket.once("data", (bytes) => {
      socket.end();
      if (String(bytes) === "hello") for (const one of slow) one.pipe(one);
    });
  const client = await sendHello((socket) => slow.push(socket), letSlowServerAnswer);
  expect(await once(client, "data")).toEqual(["hello"]);
});

it("the client's connection is closed if all servers close theirs", async () => {
  const client = await sendHello(closes, resets);
  expect(await client.toArray()).toEqual([]);
});
