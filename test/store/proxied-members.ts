/** Three members that reach each other through a proxy, without root. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "@sagong/base/testing";
import { onTestFinished } from "vitest";
import { storeCluster, StoreProcess } from "../support/store-process.ts";
import { type LinkQuality, PeerProxy } from "./chaos/peer-proxy.ts";

/** Starts the members for one test. The proxy cannot tell callers apart, and names each "any". */
export async function startProxiedMembers(link: Partial<LinkQuality> = {}) {
  const dir = mkdtempSync(join(tmpdir(), "sagong-proxied-"));
  const direct = await storeCluster(dir, { count: 3 });
  const names = direct.map(({ name }) => name);
  const ports = await freePorts(names.length);
  const proxyEndpoint = (name: string): string => `127.0.0.1:${ports[names.indexOf(name)]}`;
  const proxy = new PeerProxy({
    names,
    nameAt: () => "any",
    callerAddress: () => "127.0.0.1",
    peerEndpoint: (name) =>
      new URL(String(direct[names.indexOf(name)]?.flags["listen-peer-urls"])).host,
    proxyEndpoint,
  });
  const members = direct.map(({ name, endpoint, flags }) => {
    proxy.setLink("any", name, link);
    proxy.setLink(name, "any", link);
    return new StoreProcess(name, endpoint, {
      ...flags,
      "initial-advertise-peer-urls": `http://${proxyEndpoint(name)}`,
      "initial-cluster": names.map((one) => `${one}=http://${proxyEndpoint(one)}`).join(","),
    });
  });
  onTestFinished(async () => {
    await Promise.all(members.map((member) => member.end("SIGKILL")));
    await proxy.close();
    rmSync(dir, { recursive: true, force: true });
  });
  await proxy.listen();
  await Promise.all(members.map((member) => member.start()));
  return { members, proxy };
}
