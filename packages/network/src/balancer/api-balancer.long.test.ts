import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { type ClusterPki, openPki } from "@sagong/client/pki";
import { RestConnection } from "@sagong/client/rest";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { ApiBalancer, SERVER_NAME } from "./api-balancer.ts";

const dir = mkdtempSync(`${tmpdir()}/sagong-balancer-`);
const clock = realClock();
let pki: ClusterPki;
let balancer: ApiBalancer;
const servers: Server[] = [];

beforeAll(async () => {
  pki = await openPki(dir, { clock });
});
afterAll(async () => {
  await balancer.close();
  for (const server of servers) server.close();
  rmSync(dir, { recursive: true, force: true });
});

/** Starts an API server that returns its name. Its health can be changed. */
async function startApiServer(name: string): Promise<{ readonly url: string; isReady: boolean }> {
  const self = { url: "", isReady: true };
  const server = createServer(pki.apiServer, ({ url }, response) => {
    if (url === "/readyz") response.statusCode = self.isReady ? 200 : 500;
    if (url === "/watch") response.write("{}");
    else response.end(JSON.stringify(name));
  });
  servers.push(server);
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo; // A listening TCP server has this type of address.
  self.url = `https://127.0.0.1:${port}`;
  return self;
}

it("ApiBalancer fails over when a server stops working, and closes its connections", async () => {
  const [own, other] = [await startApiServer("own"), await startApiServer("other")];
  balancer = await ApiBalancer.listen(
    { host: "127.0.0.1", port: 0, servers: [own.url, other.url], ca: () => pki.ca },
    { clock, logger: silentLogger },
  );
  const connection = new RestConnection({
    server: balancer.url,
    objectServer: undefined,
    namespace: "default",
    caData: pki.ca,
    skipTlsVerify: false,
    tlsServerName: SERVER_NAME,
    certData: undefined,
    keyData: undefined,
    token: undefined,
  });
  const ask = (): Promise<unknown> => connection.json({ method: "GET", path: "/version" });
  expect(await ask()).toBe("own");
  const watch = await connection.stream({ method: "GET", path: "/watch" });
  const ended = once(watch, "error");
  watch.resume();
  own.isReady = false;
  await ended;
  await vi.waitFor(async () => expect(await ask()).toBe("other"));
  own.isReady = true;
  connection.close();
});
