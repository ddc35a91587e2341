import { once } from "node:events";
import { Agent, get, type IncomingMessage } from "node:http";
import { silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { selfSignedPair } from "./certificates.ts";
import { IngressServer } from "./ingress-server.ts";
import { respondWithText } from "./write-response.ts";

const clock = realClock();
const host = "127.0.0.1";

let server: IngressServer;
let port: number | undefined;
let agent: Agent;
beforeEach(async () => {
  agent = new Agent({ keepAlive: true });
  server = new IngressServer(
    {
      hosts: [host],
      ports: { http: 0, https: 0 },
      tls: selfSignedPair({ clock }),
      handle: (exchange) => respondWithText(exchange, { status: 200, text: "hello" }),
      onListening: (open) => {
        port = open.http;
      },
    },
    { clock, logger: silentLogger },
  );
  await server.listen();
});
afterEach(async () => {
  agent.destroy();
  await server.close(0);
});

/** Sends a request over a kept connection. Returns the connection header of the response. */
async function sendOnKeepAlive(): Promise<string | undefined> {
  const sent = get({ host, port, agent });
  const [response] = (await once(sent, "response")) as [IncomingMessage]; // Node's types have no events.
  await response.toArray();
  return response.headers.connection;
}

describe("IngressServer", () => {
  it("shedConnections() closes connections after their next response", async () => {
    expect(await sendOnKeepAlive()).toBe("keep-alive");
    expect(server.connections).toBe(1);
    server.shedConnections();
    expect(await sendOnKeepAlive()).toBe("close");
    await expect.poll(() => server.connections).toBe(0);
  });
});
