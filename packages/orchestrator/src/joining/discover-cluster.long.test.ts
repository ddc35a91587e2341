import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ConfigMap } from "@sagong/api/gen/core-v1";
import { realClock } from "@sagong/base/real";
import { clusterInfoSignature, openPki } from "@sagong/client/pki";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { caCertHash, toClusterInfoConfigMap } from "./cluster-info.ts";
import { discoverCluster, type DiscoveryOptions } from "./discover-cluster.ts";

const TOKEN = { id: "abcdef", secret: "0123456789abcdef" };
const clock = realClock();
const { signal } = new AbortController();

let server: Server;
let endpoint = "";
let info: { readonly server: string; readonly ca: string };
let answer: { status: number; map: ConfigMap | undefined; aheadMs: number };

const dir = mkdtempSync(join(tmpdir(), "sagong-discovery-"));
beforeAll(async () => {
  const pki = await openPki(dir, { clock });
  server = createServer(pki.apiServer, (_request, response) => {
    response.setHeader("date", new Date(clock.wallMs() + answer.aheadMs).toUTCString());
    response.statusCode = answer.status;
    response.end(JSON.stringify(answer.map));
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  endpoint = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  info = { server: `https://${endpoint}`, ca: pki.ca };
});
afterAll(async () => {
  server.close();
  await once(server, "close");
  rmSync(dir, { recursive: true });
});

function discover(
  options: Partial<DiscoveryOptions> = {},
  more: Partial<typeof answer> = {},
): Promise<unknown> {
  const map = toClusterInfoConfigMap(info);
  const data = map.data ?? {};
  const signature = clusterInfoSignature(data["kubeconfig"] ?? "", TOKEN);
  const signed = { ...map, data: { ...data, "jws-kubeconfig-abcdef": signature } };
  answer = { status: 200, map: signed, aheadMs: 0, ...more };
  return discoverCluster({ endpoint, token: TOKEN, ...options }, { clock, signal });
}

describe("discoverCluster()", () => {
  it("trusts cluster-info if it is signed with the token and the CA hash matches", async () => {
    expect(await discover({ hashes: [caCertHash(info.ca)] })).toEqual(info);
    expect(await discover()).toEqual(info);
  });

  it.each([
    [
      "a wrong secret",
      { token: { ...TOKEN, secret: "x".repeat(16) } },
      {},
      /secret of token \w+ is wrong/,
    ],
    ["an expired token", { token: { ...TOKEN, id: "ghijkl" } }, {}, /has no token ghijkl/],
    ["a wrong hash", { hashes: [`sha256:${"0".repeat(64)}`] }, {}, /not the intended cluster/],
    ["a wrong clock", {}, { aheadMs: 3_600_000 }, /clock is 60 minutes behind the clu/],
    ["disabled anonymous access", {}, { status: 401 }, /refuses .*--anonymous-auth=false/],
    ["a missing cluster-info", {}, { status: 404 }, /has no cluster-info/],
    [
      "an unreachable server",
      { endpoint: "127.0.0.1:1" },
      {},
      /127.0.0.1:1: no program listens there/,
    ],
  ])("reports %s", async (_case, options, more, message) => {
    await expect(discover(options, more)).rejects.toThrow(message);
  });
});
