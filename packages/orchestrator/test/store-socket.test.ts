/** The store's JSON gateway over WebSockets, which web pages use. */
import { once } from "node:events";
import { silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { acceptWebsocket } from "@sagong/client/streaming";
import { loadStoreConfig, memoryMemberDisk, type RunningStore, startStore } from "@sagong/kv";
import { afterEach, describe, expect, it } from "vitest";
import { WebSocket } from "ws";

let store: RunningStore | undefined;
afterEach(() => store?.close());

async function start(...args: string[]): Promise<string> {
  const here = "http://127.0.0.1:0";
  const loaded = loadStoreConfig(
    [
      `--listen-client-urls=${here}`,
      `--advertise-client-urls=${here}`,
      `--listen-peer-urls=${here}`,
      ...args,
    ],
    {},
  );
  if (loaded.kind !== "config") throw new Error(JSON.stringify(loaded));
  const surroundings = { clock: realClock(), logger: silentLogger, randomSeed: 1, acceptWebsocket };
  store = await startStore(loaded.config, { ...surroundings, disk: memoryMemberDisk() });
  return store.clientUrls[0] ?? "";
}

async function post(url: string, path: string, body: object): Promise<unknown> {
  const response = await fetch(`${url}${path}`, { method: "POST", body: JSON.stringify(body) });
  return await response.json();
}

const base64 = (text: string): string => Buffer.from(text).toString("base64");

describe("the gateway over a WebSocket", () => {
  it("sends each watch response as one message", async () => {
    const url = await start();
    const socket = new WebSocket(`${url.replace("http", "ws")}/v3/watch`);
    await once(socket, "open");
    const readMessage = async (): Promise<unknown> => {
      const [data] = (await once(socket, "message")) as [Buffer];
      return JSON.parse(data.toString());
    };
    const created = readMessage();
    socket.send(JSON.stringify({ create_request: { key: base64("a") } }));
    expect(await created).toMatchObject({ result: { created: true } });
    const event = readMessage();
    await post(url, "/v3/kv/put", { key: base64("a"), value: base64("1") });
    expect(await event).toMatchObject({
      result: { events: [{ kv: { key: base64("a"), value: base64("1") } }] },
    });
    socket.close();
    await once(socket, "close");
  });

  it("renews a lease for each request on one socket", async () => {
    const url = await start();
    await post(url, "/v3/lease/grant", { ID: "7", TTL: "100" });
    const socket = new WebSocket(`${url.replace("http", "ws")}/v3/lease/keepalive`);
    await once(socket, "open");
    for (let i = 0; i < 2; i++) {
      const answer = once(socket, "message");
      socket.send(JSON.stringify({ ID: "7" }));
      expect(JSON.parse(String((await answer)[0]))).toMatchObject({
        result: { ID: "7", TTL: "100" },
      });
    }
    socket.terminate();
  });

  it("reports an invalid request, and closes the socket", async () => {
    const url = await start();
    const socket = new WebSocket(`${url.replace("http", "ws")}/v3/watch`);
    await once(socket, "open");
    const answer = once(socket, "message");
    const closed = once(socket, "close");
    socket.send("[1]");
    expect(JSON.parse(String((await answer)[0]))).toMatchObject({ code: 3 });
    await closed;
  });

  it("rejects origins that --cors does not list", async () => {
    const url = await start("--cors=http://page.example");
    const open = (origin: string): WebSocket =>
      new WebSocket(`${url.replace("http", "ws")}/v3/watch`, { origin });
    const mine = open("http://page.example");
    await once(mine, "open");
    mine.terminate();
    const [error] = (await once(open("http://other.example"), "error")) as [Error];
    expect(error.message).toContain("403");
  });
});
