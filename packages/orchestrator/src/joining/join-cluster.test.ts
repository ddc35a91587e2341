import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { realClock } from "@sagong/base/real";
import { openPki } from "@sagong/client/pki";
import { expect, it } from "vitest";
import { toClusterInfoConfigMap } from "./cluster-info.ts";
import { joinCluster, writeNodeKubeconfig } from "./join-cluster.ts";
import { readJoinedCluster, serversFileOf, writeJoinedCluster } from "./joined-cluster.ts";

it("joinCluster() forgets the other API servers if a node moves to a new endpoint", async () => {
  const dataDir = mkdtempSync(join(tmpdir(), "sagong-join-"));
  const clock = realClock();
  const pki = await openPki(join(dataDir, "pki"), { clock });
  const { ca, apiServer } = pki;
  const server = createServer(apiServer, (_request, response) =>
    response.end(JSON.stringify(toClusterInfoConfigMap({ server: url, ca }))),
  );
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const endpoint = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const url = `https://${endpoint}`;
  const subject = { commonName: "system:node:b", organization: "system:nodes" };
  writeNodeKubeconfig(dataDir, "b", {
    server: url,
    ca,
    pair: await pki.clientCertificate("b", subject),
  });
  const settings = { podIps: undefined, serviceIps: "", dnsDomain: "", clusterDns: [] };
  const address = "127.0.0.1";
  writeJoinedCluster(dataDir, {
    format: 1,
    nodeName: "b",
    endpoint: "old:6443",
    address,
    settings,
  });
  const around = { clock, signal: new AbortController().signal, say: () => {} };
  const files: boolean[] = [];
  for (let start = 1; start <= 2; start++) {
    writeFileSync(serversFileOf(dataDir), "[]");
    await joinCluster({ dataDir, endpoint, hostname: "b" }, around);
    files.push(existsSync(serversFileOf(dataDir)));
  }
  expect(files).toEqual([false, true]);
  expect(readJoinedCluster(dataDir)?.endpoint).toBe(endpoint);
  server.close();
  rmSync(dataDir, { recursive: true });
});
