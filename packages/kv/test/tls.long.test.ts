/** Tests members and clients that authenticate each other with certificates. */
import { once } from "node:events";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { connect as connectTls } from "node:tls";
import { realClock } from "@sagong/base/real";
import type { StoreConfig, StoreUrl } from "@sagong/kv";
import { createEtcdClient, type EtcdClient, type EtcdClientOptions } from "@sagong/kv/client";
import { TRANSPORTS } from "@sagong/rpc";
import { testCertificate } from "@sagong/rpc/testing";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import {
  clusterConfigs,
  startMember,
  stopMember,
  temporaryDir,
  type TestMember,
} from "./member-cluster.ts";

/** Each certificate is self-signed. */
const OURS = testCertificate("localhost");
const STRANGER = testCertificate("elsewhere");
const KEY = new TextEncoder().encode("a");
const https = ({ text, ...url }: StoreUrl): StoreUrl => ({
  text: text.replace("http:", "https:"),
  ...url,
});

let dir: Awaited<ReturnType<typeof temporaryDir>>;
const members: TestMember[] = [];
const clients: EtcdClient[] = [];
beforeEach(async () => {
  dir = await temporaryDir();
  await writeFile(join(dir.path, "own.pem"), OURS.cert);
  await writeFile(join(dir.path, "own-key.pem"), OURS.key);
});
afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.close()));
  await Promise.all(members.splice(0).map(stopMember));
  await dir.remove();
});

const files = () => ({
  certFile: join(dir.path, "own.pem"),
  keyFile: join(dir.path, "own-key.pem"),
  trustedCaFile: join(dir.path, "own.pem"),
});

function connect(endpoint: string | undefined, tls?: EtcdClientOptions["tls"]): EtcdClient {
  const options = { endpoints: [endpoint ?? ""], ...(tls ? { tls } : {}) };
  const client = createEtcdClient(options, { clock: realClock() });
  clients.push(client);
  return client;
}

describe.each(TRANSPORTS)("a store with certificates, over %s", (transport) => {
  /** Members that speak TLS with each other. */
  const startTlsMembers = async (count: number, overrides: Partial<StoreConfig> = {}) =>
    (await clusterConfigs(dir.path, count, { transport, ...overrides })).map((config) => ({
      ...config,
      peerTls: files(),
      listenPeerUrls: config.listenPeerUrls.map(https),
      initialAdvertisePeerUrls: config.initialAdvertisePeerUrls.map((url) =>
        url.replace("http:", "https:"),
      ),
      initialCluster: config.initialCluster.map(({ name, peerUrls }) => ({
        name,
        peerUrls: peerUrls.map((url) => url.replace("http:", "https:")),
      })),
    }));

  it("replicates between its members, and rejects non-members on the peer port", async () => {
    const configs = await startTlsMembers(3);
    members.push(...(await Promise.all(configs.map((config) => startMember(config)))));
    const [first, second] = members;
    await connect(first?.store.clientUrls[0]).put({ key: KEY, value: KEY }, { timeoutMs: 25_000 });
    const read = await connect(second?.store.clientUrls[0]).range({ key: KEY });
    expect(read.kvs).toHaveLength(1);
    const [peerUrl = ""] = first?.store.peerUrls ?? [];
    expect(peerUrl).toMatch(/^https:/);
    for (const client of [
      connect(peerUrl.replace("https:", "http:")),
      connect(peerUrl, { ca: OURS.cert }),
      connect(peerUrl, { ca: OURS.cert, ...STRANGER }),
    ]) {
      await expect(client.status({ timeoutMs: 500 })).rejects.toMatchObject({ name: "RpcError" });
    }
  });

  it("switches its members to peer TLS without losing data", async () => {
    const plain = await clusterConfigs(dir.path, 1, { transport });
    const [before] = plain;
    if (!before) throw new Error("no config");
    const member = await startMember(before);
    await connect(member.store.clientUrls[0]).put({ key: KEY, value: KEY }, { timeoutMs: 25_000 });
    await stopMember(member);
    const [after] = await startTlsMembers(1);
    if (!after) throw new Error("no config");
    members.push(await startMember({ ...after, dataDir: before.dataDir }));
    const read = await connect(members[0]?.store.clientUrls[0]).range({ key: KEY });
    expect(read.kvs).toHaveLength(1);
  });

  it("serves clients with and without certificates on the same port", async () => {
    const [config] = await clusterConfigs(dir.path, 1, { transport });
    if (!config) throw new Error("no config");
    const listenClientUrls = [...config.listenClientUrls, ...config.listenClientUrls.map(https)];
    members.push(await startMember({ ...config, clientTls: files(), listenClientUrls }));
    const [plain = "", secure = ""] = members[0]?.store.clientUrls ?? [];
    expect(new URL(secure).port).toBe(new URL(plain).port);
    await connect(plain).put({ key: KEY, value: KEY }, { timeoutMs: 25_000 });
    const known = connect(secure, { ca: OURS.cert, ...OURS });
    expect((await known.range({ key: KEY })).kvs).toHaveLength(1);
    const unknown = connect(secure, { ca: OURS.cert });
    await expect(unknown.status()).rejects.toThrow("the store requires a client certificate");
  });
});

describe("a member whose certificate is renewed", () => {
  it("serves the new certificate to new connections once its key is in place", async () => {
    const [config] = await clusterConfigs(dir.path, 1);
    if (!config) throw new Error("no config");
    const { trustedCaFile: _, ...clientTls } = files();
    const listenClientUrls = config.listenClientUrls.map(https);
    members.push(await startMember({ ...config, clientTls, listenClientUrls }));
    const [url] = members[0]?.store.clientUrls ?? [];
    const port = Number(new URL(url ?? "").port);
    /** Returns which of the two certificates the member presents. */
    const readServerCertificate = async (): Promise<string> => {
      const socket = connectTls({ port, host: "127.0.0.1", rejectUnauthorized: false });
      await once(socket, "secureConnect");
      const { subjectaltname } = socket.getPeerCertificate();
      socket.destroy();
      return subjectaltname?.includes("elsewhere") ? "the new one" : "the old one";
    };
    expect(await readServerCertificate()).toBe("the old one");
    await writeFile(clientTls.certFile, STRANGER.cert);
    expect(await readServerCertificate()).toBe("the old one");
    await writeFile(clientTls.keyFile, STRANGER.key);
    expect(await readServerCertificate()).toBe("the new one");
  });
});

describe("startStore()", () => {
  it.each([
    ["own.pem", undefined, "Cannot read --cert-file"],
    ["own.pem", "", "Cannot use --cert-file"],
    ["own-key.pem", STRANGER.key, "key values mismatch"],
    ["ca.pem", "none", "Cannot use --trusted-ca-file"],
  ])("names the flag if %s cannot be used", async (file, text, refusal) => {
    const [config] = await clusterConfigs(dir.path, 1);
    if (!config) throw new Error("no config");
    const clientTls = { ...files(), trustedCaFile: join(dir.path, "ca.pem") };
    await writeFile(clientTls.trustedCaFile, OURS.cert);
    if (text === undefined) await rm(join(dir.path, file));
    else await writeFile(join(dir.path, file), text);
    await expect(startMember({ ...config, clientTls })).rejects.toThrow(refusal);
  });
});
