import { randomBytes } from "node:crypto";
import { once } from "node:events";
import type { AddressInfo, Socket } from "node:net";
import { buffer } from "node:stream/consumers";
import { createLogger, type LogRecord, VirtualClock } from "@sagong/base";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { NamespaceHolder } from "./namespace-holder.ts";
import type { DesiredRelay } from "./plan-relays.ts";
import { RelaySet } from "./relay-set.ts";
import { MACHINE_SOCKETS } from "./sockets.ts";

const host = "127.0.0.1";
const ANY = { host, port: 0 };

let holder: NamespaceHolder;
beforeAll(async () => {
  holder = await NamespaceHolder.start([]); // Sockets travel in the same way without a namespace.
});
afterAll(() => holder.close());

describe.each(["inward", "outward"])("RelaySet, %s", (direction) => {
  let relays: RelaySet;
  let said: string[];
  let logged: LogRecord[];
  const clock = new VirtualClock();
  const servers: { close(): unknown }[] = [];

  /** Resolves with the address to which clients connect. */
  async function open(route: DesiredRelay): Promise<typeof ANY> {
    const [clients, server] =
      direction === "inward" ? [MACHINE_SOCKETS, holder] : [holder, MACHINE_SOCKETS];
    said = [];
    logged = [];
    const logger = createLogger("warn", (record) => logged.push(record));
    relays = new RelaySet(
      { clients, server },
      { clock, logger, say: (sentence) => said.push(sentence) },
    );
    await relays.update([route]);
    return { host, port: relays.ports()[0] ?? 0 };
  }

  async function serve(answer: (socket: Socket) => void): Promise<typeof ANY> {
    const server = (await MACHINE_SOCKETS.listen(ANY)).on("connection", answer);
    servers.push(server);
    return { host, port: (server.address() as AddressInfo).port };
  }

  afterEach(async () => {
    await relays.update([]);
    for (const server of servers.splice(0)) server.close();
  });

  it("loses no byte when the server sends first and the client half-closes early", async () => {
    const to = await serve((socket) => {
      socket.allowHalfOpen = true;
      socket.write("hello");
      socket.pipe(socket);
    });
    const place = await open({ protocol: "TCP", from: ANY, to });
    const clients = [0, 1, 70_000, 2_000_000].map(async (size) => {
      const sent = randomBytes(size);
      const received = await buffer((await MACHINE_SOCKETS.connect(place)).end(sent));
      return received.equals(Buffer.concat([Buffer.from("hello"), sent]));
    });
    expect(await Promise.all(clients)).toEqual([true, true, true, true]);
  });

  it("closes a client's connection if the target is down, and logs this once a minute", async () => {
    const place = await open({ protocol: "TCP", from: ANY, to: { host, port: 1 } });
    for (const passedMs of [0, 1_000, 60_000]) {
      clock.advance(passedMs);
      expect(await buffer(await MACHINE_SOCKETS.connect(place))).toHaveLength(0);
    }
    const fields = { to: "127.0.0.1:1", error: expect.stringContaining("ECONNREFUSED") };
    const line = { message: "a client could not be forwarded", fields };
    expect(logged).toMatchObject([line, line]);
  });

  it("returns each UDP answer to its own client", async () => {
    const echo = await MACHINE_SOCKETS.bind(ANY);
    servers.push(echo.on("message", (text, { port }) => echo.send(text, port, host)));
    const { port } = await open({
      protocol: "UDP",
      from: ANY,
      to: { host, port: echo.address().port },
    });
    const answers = ["one", "two"].map(async (text) => {
      const client = await MACHINE_SOCKETS.bind(ANY);
      servers.push(client);
      client.send(text, port, host);
      return String((await once(client, "message"))[0]);
    });
    expect(await Promise.all(answers)).toEqual(["one", "two"]);
  });

  it("reports a busy port once, and listens on it when it becomes free", async () => {
    const from = await serve((socket) => socket.end());
    const route = { protocol: "TCP", from, to: { host, port: 1 }, owner: "pod/web" } as const;
    await open(route);
    await relays.update([route]);
    expect(said).toEqual([
      `pod/web: port ${from.port} does not answer on this machine: another program uses it`,
    ]);
    servers.pop()?.close();
    await relays.update([route]);
    expect(relays.ports()).toEqual([from.port]);
  });
});
