import { createSocket, type Socket } from "node:dgram";
import { Resolver } from "node:dns/promises";
import { once } from "node:events";
import { silentLogger, VirtualClock } from "@sagong/base";
import { afterEach, describe, expect, it } from "vitest";
import { loadStoreConfig } from "../config/load-store-config.ts";
import type { StoreConfig } from "../config/store-config.ts";
import { memoryMemberDisk } from "../disk/memory-member-disk.ts";
import { claimDataDir } from "./data-dir.ts";
import { type NameService, withDiscoveredMembers } from "./discover-members.ts";
import { deriveIdentity } from "./identity.ts";

const AROUND = { logger: silentLogger, clock: new VirtualClock() };
const SRV = 33;
const ADDRESSES = new Map([
  ["m1.test", "10.0.0.1"],
  ["m2.test", "10.0.0.2"],
  ["localhost", "127.0.0.1"],
]);

let server: Socket | undefined;
afterEach(() => {
  server?.close();
  server = undefined;
});

/**
 * Starts a DNS server on loopback with these SRV records, and returns a name service that uses it.
 */
async function startDnsServer(
  records: Readonly<Record<string, readonly string[]>>,
): Promise<NameService> {
  const socket = createSocket("udp4");
  server = socket;
  socket.on("message", (query, { port, address }) => {
    const end = query.indexOf(0, 12) + 5;
    const question = query.subarray(12, end);
    const answers = records[nameIn(question)] ?? [];
    const head = Buffer.from(query.subarray(0, 12));
    // Sets the flags of a response, with "no such name" if there are no records (RFC 1035 §4.1.1).
    head.writeUInt16BE(answers.length > 0 ? 0x8180 : 0x8183, 2);
    head.writeUInt16BE(answers.length, 6);
    head.writeUInt32BE(0, 8);
    socket.send(Buffer.concat([head, question, ...answers.map(recordOf)]), port, address);
  });
  socket.bind(0, "127.0.0.1");
  await once(socket, "listening");
  const resolver = new Resolver();
  resolver.setServers([`127.0.0.1:${socket.address().port}`]);
  return {
    resolveSrv: (name) => resolver.resolveSrv(name),
    lookup: async (host) => ({ address: ADDRESSES.get(host) ?? host }),
  };
}

function nameIn(question: Uint8Array): string {
  const labels: string[] = [];
  for (let at = 0; question[at]; at += 1 + (question[at] ?? 0)) {
    labels.push(Buffer.from(question.subarray(at + 1, at + 1 + (question[at] ?? 0))).toString());
  }
  return labels.join(".").toLowerCase();
}

/** Encodes `host:port` as an SRV record of the queried name. */
function recordOf(target: string): Buffer {
  const [host = "", port] = target.split(":");
  const labels = host
    .split(".")
    .map((label) => Buffer.from(`${String.fromCharCode(label.length)}${label}`));
  const data = Buffer.concat([Buffer.alloc(6), ...labels, Buffer.alloc(1)]);
  data.writeUInt16BE(Number(port), 4);
  const head = Buffer.alloc(12);
  head.writeUInt16BE(0xc00c, 0); // A pointer to the name in the question.
  head.writeUInt16BE(SRV, 2);
  head.writeUInt16BE(1, 4);
  head.writeUInt16BE(data.length, 10);
  return Buffer.concat([head, data]);
}

function configOf(...args: string[]): StoreConfig {
  const loaded = loadStoreConfig(["--name=b", "--discovery-srv=example.test", ...args], {});
  if (loaded.kind !== "config") throw new Error(JSON.stringify(loaded));
  return loaded.config;
}

describe("withDiscoveredMembers()", () => {
  it("creates a member for each SRV record, and identifies the local member by its address", async () => {
    const names = await startDnsServer({
      "_etcd-server._tcp.example.test": ["m1.test:2380", "m2.test:2380"],
    });
    const config = configOf("--initial-advertise-peer-urls=http://10.0.0.2:2380");
    const disk = memoryMemberDisk();
    const found = await withDiscoveredMembers(config, { ...AROUND, names, disk });
    expect(found.initialCluster).toEqual([
      { name: "b", peerUrls: ["http://m2.test:2380"] },
      { name: "0", peerUrls: ["http://m1.test:2380"] },
    ]);
    expect(found.initialAdvertisePeerUrls).toEqual(["http://m2.test:2380"]);
  });

  it("queries different SRV names if --discovery-srv-name is set, and uses TLS if available", async () => {
    const names = await startDnsServer({
      "_etcd-server-ssl-x._tcp.example.test": ["localhost:2380"],
    });
    const url = "--initial-advertise-peer-urls=https://localhost:2380";
    const config = configOf("--discovery-srv-name=x", url);
    const disk = memoryMemberDisk();
    const found = await withDiscoveredMembers(config, { ...AROUND, names, disk });
    expect(found.initialCluster).toEqual([{ name: "b", peerUrls: ["https://localhost:2380"] }]);
  });

  it("fails if the records do not include this member, or if the domain has no records", async () => {
    const names = await startDnsServer({ "_etcd-server._tcp.example.test": ["m1.test:2380"] });
    const around = { ...AROUND, names, disk: memoryMemberDisk() };
    await expect(withDiscoveredMembers(configOf(), around)).rejects.toThrow(
      'cannot find local etcd member "b" in SRV records: none of http://m1.test:2380 is at',
    );
    const other = configOf("--discovery-srv=other.test");
    await expect(withDiscoveredMembers(other, around)).rejects.toThrow(
      "error querying DNS SRV records for --discovery-srv: _etcd-server-ssl._tcp.other.test: ",
    );
  });

  it("skips the lookup if the member was started before", async () => {
    const members = [{ name: "b", peerUrls: ["http://m2.test:2380"] }];
    const disk = memoryMemberDisk();
    const before = { ...configOf(), initialCluster: members };
    await claimDataDir(disk, { identity: deriveIdentity(before), isEmpty: true });
    const names: NameService = {
      resolveSrv: () => Promise.reject(new Error("asked")),
      lookup: () => Promise.reject(new Error("asked")),
    };
    const again = await withDiscoveredMembers(configOf(), { ...AROUND, names, disk });
    expect(again.initialCluster).toMatchObject(members);
  });

  it("treats two spellings of an IPv6 address as equal, as etcd does", async () => {
    const around = { ...AROUND, names: await startDnsServer({}), disk: memoryMemberDisk() };
    const cluster = "--initial-cluster=b=http://[fd00::a]:2380";
    const load = (url: string): StoreConfig =>
      configOf("--discovery-srv=", cluster, `--initial-advertise-peer-urls=${url}`);
    const found = await withDiscoveredMembers(load("http://[fd00::0a]:2380"), around);
    expect(found.initialAdvertisePeerUrls).toEqual(["http://[fd00::a]:2380"]);
    const other = withDiscoveredMembers(load("http://[fd00::b]:2380"), around);
    await expect(other).rejects.toThrow("but missing from --initial-advertise-peer-urls");
  });

  it("treats a host name and its address as equal, as etcd does", async () => {
    const names = await startDnsServer({});
    const around = { ...AROUND, names, disk: memoryMemberDisk() };
    const cluster = "--initial-cluster=b=http://m2.test:2380";
    const load = (url: string): StoreConfig =>
      configOf("--discovery-srv=", cluster, `--initial-advertise-peer-urls=${url}`);
    const found = await withDiscoveredMembers(load("http://10.0.0.2:2380"), around);
    expect(found.initialAdvertisePeerUrls).toEqual(["http://m2.test:2380"]);
    await expect(withDiscoveredMembers(load("http://10.0.0.1:2380"), around)).rejects.toThrow(
      "--initial-cluster has b=http://m2.test:2380 but missing from " +
        "--initial-advertise-peer-urls=http://10.0.0.1:2380 (resolved: ",
    );
  });
});
