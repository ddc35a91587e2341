import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { realClock } from "@sagong/base/real";
import { afterEach, describe, expect, it } from "vitest";
import { PeerRelay } from "./peer-relay.ts";

const DELAY_MS = 150;
const ends: (() => void | Promise<void>)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0)) await end();
});

interface Pair {
  readonly relay: PeerRelay;
  /** The socket of a, which connects to b through the relay. */
  readonly caller: Socket;
  /** The socket at b. */
  readonly called: Socket;
}

async function connectPair(): Promise<Pair> {
  const server = createServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  const relay = new PeerRelay(realClock());
  const target = { host: "127.0.0.1", port: (server.address() as AddressInfo).port };
  const port = await relay.listen({ ...target, port: 0 }, () => ({ from: "a", to: "b", target }));
  const accepted = once(server, "connection");
  const caller = connect({ host: "127.0.0.1", port });
  caller.on("error", () => {});
  // The argument of a server's "connection" event is the socket.
  const [called] = (await accepted) as [Socket];
  called.on("error", () => {});
  ends.push(async () => {
    for (const socket of [caller, called]) socket.destroy();
    server.close();
    await relay.close();
  });
  return { relay, caller, called };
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

describe("PeerRelay", () => {
  it("forwards bytes in both directions", async () => {
    const { caller, called } = await connectPair();
    caller.write("there");
    expect(await textOf(called, 5)).toBe("there");
    called.write("and back");
    expect(await textOf(caller, 8)).toBe("and back");
  });

  it("delays one direction, and keeps the order when the delay is removed", async () => {
    const { relay, caller, called } = await connectPair();
    relay.setLink("a", "b", { delayMs: DELAY_MS });
    const startedMs = performance.now();
    caller.write("1");
    await new Promise((resolve) => setTimeout(resolve, 20));
    relay.heal();
    caller.write("2");
    expect(await textOf(called, 2)).toBe("12");
    expect(performance.now() - startedMs).toBeGreaterThanOrEqual(DELAY_MS - 5);
  });

  it("limits the bandwidth of a link", async () => {
    const { relay, caller, called } = await connectPair();
    relay.setLink("a", "b", { bytesPerSecond: 10_000 });
    const startedMs = performance.now();
    caller.write("x".repeat(2_000));
    await textOf(called, 2_000);
    expect(performance.now() - startedMs).toBeGreaterThanOrEqual(150);
  });

  it("buffers data on a stalled link until it is healed", async () => {
    const { relay, caller, called } = await connectPair();
    relay.setLink("a", "b", { isStalled: true });
    caller.write("late");
    called.write("back");
    expect(await textOf(caller, 4)).toBe("back");
    expect(called.bytesRead).toBe(0);
    relay.heal();
    expect(await textOf(called, 4)).toBe("late");
  });

  it("passes the end of a connection only after a stall, and behind the last bytes", async () => {
    const { relay, caller, called } = await connectPair();
    relay.setLink("a", "b", { isStalled: true });
    await waitForClose(caller.resume().end("last"));
    expect([called.bytesRead, called.readableEnded]).toEqual([0, false]);
    relay.heal();
    expect((await called.toArray()).join("")).toBe("last");
  });

  it("resets both ends of a connection", async () => {
    const { relay, caller, called } = await connectPair();
    const closed = Promise.all([waitForClose(caller), waitForClose(called)]);
    expect(relay.reset("b", "a")).toBe(1);
    await closed;
  });

  it("does not notify the caller when a connection becomes half-open", async () => {
    const { relay, caller, called } = await connectPair();
    const closed = waitForClose(called);
    expect(relay.makeHalfOpen("a", "b")).toBe(1);
    await closed;
    await new Promise((resolve) => caller.write("anybody there?", resolve));
    expect(caller.destroyed).toBe(false);
  });
});
