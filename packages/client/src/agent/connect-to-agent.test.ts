import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createServer, type Server } from "node:tls";
import { realClock } from "@sagong/base/real";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type ClusterPki, type KeyPair, openPki } from "../pki/pki.ts";
import { connectToAgent, type NodeClient } from "./connect-to-agent.ts";

const folder = mkdtempSync(join(tmpdir(), "sagong-agent-"));
const servers: Server[] = [];
let cluster: ClusterPki;
let other: ClusterPki;
/** Certificates of agents. The node's name is `node-1`. */
let shown: Readonly<Record<"node" | "another" | "foreign", KeyPair>>;

beforeAll(async () => {
  const clock = realClock();
  cluster = await openPki(join(folder, "cluster"), { clock });
  other = await openPki(join(folder, "other"), { clock });
  const addresses = ["127.0.0.1"];
  shown = {
    node: await cluster.nodeCertificate("node-1", addresses),
    another: await cluster.nodeCertificate("node-2", addresses),
    foreign: await other.nodeCertificate("old", addresses),
  };
});
afterAll(() => {
  for (const server of servers) server.close();
  rmSync(folder, { recursive: true });
});

/** Connects to an agent with this certificate. Returns whether it was verified, or the error. */
async function tryConnect(
  certificate: keyof typeof shown,
  isKubelet: boolean,
  kubelets?: NodeClient["kubelets"],
): Promise<boolean | string> {
  const server = createServer(shown[certificate], (socket) => socket.on("error", () => {}));
  servers.push(server);
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo; // A listening TCP server has such an address.
  const agent = { nodeName: "node-1", host: "127.0.0.1", port, isKubelet, hasNewProtocols: false };
  const client = { ...cluster.apiServer, ca: cluster.ca, kubelets };
  try {
    const socket = await connectToAgent(agent, client, new AbortController().signal);
    socket.destroy();
    return socket.authorized;
  } catch (error) {
    return (error as Error).message; // Only errors are thrown.
  }
}

describe("connectToAgent()", () => {
  const ANY = { ca: undefined };

  it("accepts only the node's certificate from the cluster CA by default", async () => {
    for (const isKubelet of [true, false]) {
      expect(await tryConnect("node", isKubelet)).toBe(true);
      expect(await tryConnect("another", isKubelet)).toMatch(/expected that of node "node-1"$/);
      expect(await tryConnect("foreign", isKubelet)).toMatch(/certificate/);
    }
  });

  it("accepts another CA's certificate from a kubelet, but not from an agent, if no kubelet CA is set", async () => {
    expect(await tryConnect("foreign", true, ANY)).toBe(false);
    expect(await tryConnect("foreign", false, ANY)).toMatch(/certificate/);
  });

  it("never accepts a cluster certificate that belongs to another node", async () => {
    for (const kubelets of [ANY, { ca: cluster.ca }, { ca: `${other.ca}${cluster.ca}` }])
      expect(await tryConnect("another", true, kubelets)).toMatch(
        /expected that of node "node-1"$/,
      );
  });

  it("verifies kubelets against the kubelet CA", async () => {
    expect(await tryConnect("foreign", true, { ca: other.ca })).toBe(true);
    expect(await tryConnect("foreign", true, { ca: cluster.ca })).toMatch(/certificate/);
    expect(await tryConnect("node", true, { ca: cluster.ca })).toBe(true);
  });
});
