/** The members are loopback addresses. On Linux, all of 127/8 belongs to the machine. */
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { freePorts } from "@sagong/base/testing";
import { afterEach, describe, expect, it } from "vitest";
import { type Addresses, PeerProxy } from "./peer-proxy.ts";

const DELAY_MS = 150;
const ends: (() => void | Promise<void>)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0)) await end();
});

interface Pair {
  readonly proxy: PeerProxy;
  /** The socket of a, which connects to b through the proxy. */
  readonly caller: Socket;
  /** The socket at b. */
  readonly called: Socket;
}

async function connectPair(): Promise<Pair> {
  const [peerPort = 0, ...proxyPorts] = await freePorts(3);
  const network: Addresses = {
    names: ["a", "b"],
    nameAt: (address) => (address === "127.0.0.2" ? "a" : "b"),
    callerAddress: (name) => (name === "a" ? "127.0.0.12" : "127.0.0.13"),
    peerEndpoint: () => `127.0.0.1:${peerPort}`,
    proxyEndpoint: (name) => `127.0.0.1:${proxyPorts[name === "a" ? 0 : 1]}`,
  };
  const server = createServer();
  server.listen(peerPort, "127.0.0.1");
  await once(server, "listening");
  const proxy = new PeerProxy(network);
  await proxy.listen();
  const accepted = once(server, "connection");
  const [, port] = network.proxyEndpoint("b").split(":");
  const caller = connect({ host: "127.0.0.1", port: Number(port), localAddress: "127.0.0.2" });
  caller.on("error", () => {});
  // The argument of a server's "connection" event is the socket.
  const [called] = (await accepted) as [Socket];
  called.on("error", () => {});
  ends.push(async () => {
    for (const socket of [caller, called]) socket.destroy();
    server.close();
    await proxy.close();
  });
  return { proxy, caller, called };
}

async function textOf(socket: Socket, length: number): Promise<string> {
  let text = "";
  while (text.length < length) {
    const [chunk] = await once(socket, "data");
    text += String(chunk);
  }
  return text;
}

/** Resolves when the socket has closed, with or without an error. */
function waitForClose(socket: Socket): Promise<void> {
  return new Promise((resolve) => socket.once("close", () => resolve()));
}

describe("PeerProxy", () => {
  it("forwards bytes from the caller's address", async () => {
    const { caller, called } = await connectPair();
    caller.write("there");
    expect(await textOf(called, 5)).toBe("there");
    called.write("and back");
    expect(await textOf(caller, 8)).toBe("and back");
    expect(called.remoteAddress).toBe("127.0.0.12");
  });

  it("delays one direction, and keeps the order when the delay is removed", async () => {
    const { proxy, caller, called } = await connectPair();
    proxy.setLink("a", "b", { delayMs: DELAY_MS });
    const startedMs = performance.now();
    caller.write("1");
    await new Promise((resolve) => setTimeout(resolve, 20));
    proxy.heal();
    caller.write("2");
    expect(await textOf(called, 2)).toBe("12");
    expect(performance.now() - startedMs).toBeGreaterThanOrEqual(DELAY_MS - 5);
  });

  it("limits the bandwidth of a link", async () => {
    const { proxy, caller, called } = await connectPair();
    proxy.setLink("a", "b", { bytesPerSecond: 10_000 });
    const startedMs = performance.now();
    caller.write("x".repeat(2_000));
    await textOf(called, 2_000);
    expect(performance.now() - startedMs).toBeGreaterThanOrEqual(150);
  });

  it("buffers data on a stalled link until it is healed", async () => {
    const { proxy, caller, called } = await connectPair();
    proxy.setLink("a", "b", { isStalled: true });
    caller.write("late");
    called.write("back");
    expect(await textOf(caller, 4)).toBe("back");
    expect(called.bytesRead).toBe(0);
    proxy.heal();
    expect(await textOf(called, 4)).toBe("late");
  });

  it("resets both ends of a connection", async () => {
    const { proxy, caller, called } = await connectPair();
    const closed = Promise.all([waitForClose(caller), waitForClose(called)]);
    expect(proxy.reset("b", "a")).toBe(1);
    await closed;
  });

  it("does not notify the caller when a connection becomes half-open", async () => {
    const { proxy, caller, called } = await connectPair();
    const closed = waitForClose(called);
    expect(proxy.makeHalfOpen("a", "b")).toBe(1);
    await closed;
    await new Promise((resolve) => caller.write("anybody there?", resolve));
    expect(caller.destroyed).toBe(false);
  });
});
