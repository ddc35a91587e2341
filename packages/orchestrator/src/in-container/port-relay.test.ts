import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { openRelays } from "./port-relay.ts";

const KEY = "0123456789";

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
}

it.each([
  [true, `${KEY}hello`, "hello"],
  [true, "9876543210hello", ""],
  [true, "012", ""],
  [false, "hello", "hello"],
])("openRelays() with isPrivate=%s passes %j on as %j", async (isPrivate, sent, expected) => {
  await using echo = createServer((socket) => socket.pipe(socket));
  const port = await listen(echo);
  const spare = createServer();
  const relayPort = await listen(spare);
  await spare[Symbol.asyncDispose]();
  onTestFinished(await openRelays([{ port, relayPort, isPrivate }], KEY));
  const answer = await connect(relayPort, "127.0.0.1").end(sent).toArray();
  expect(answer.join("")).toBe(expected);
});

it("openRelays() refuses an empty key", async () => {
  await expect(openRelays([], "")).rejects.toThrow("expected a key");
});
