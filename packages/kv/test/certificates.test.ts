/**
 * Tests which certificates a running member accepts, how it reports rejected certificates, and how
 * it handles files that change at run time.
 */
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { connect as connectTls } from "node:tls";
import { encodeUtf8 as bytes } from "@sagong/base";
import { realClock, streamLogger } from "@sagong/base/real";
import type { StoreConfig, StoreUrl, TlsFiles } from "@sagong/kv";
import { createEtcdClient, type EtcdClient } from "@sagong/kv/client";
import { TRANSPORTS } from "@sagong/rpc";
import { testAuthority, type TestCertificate } from "@sagong/rpc/testing";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import {
  clusterConfigs,
  startMember,
  stopMember,
  temporaryDir,
  type TestMember,
} from "./member-cluster.ts";

const AUTHORITY = testAuthority();
const SERVER = AUTHORITY.issue({ commonName: "server", addresses: ["127.0.0.1"] });
const ALICE = AUTHORITY.issue({ commonName: "alice" });
const BOB = AUTHORITY.issue({ commonName: "bob" });

let dir: Awaited<ReturnType<typeof temporaryDir>>;
let said: string[];
const members: TestMember[] = [];
const clients: EtcdClient[] = [];
beforeEach(async () => {
  said = [];
  dir = await temporaryDir();
});
afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.close()));
  await Promise.all(members.splice(0).map(stopMember));
  await dir.remove();
});

async function write(name: string, text: string): Promise<string> {
  const path = join(dir.path, name);
  await writeFile(path, text);
  return path;
}

async function writeTlsFiles(own: TestCertificate): Promise<TlsFiles> {
  return {
    certFile: await write("own.pem", own.cert),
    keyFile: await write("own-key.pem", own.key),
    trustedCaFile: await write("ca.pem", AUTHORITY.ca),
  };
}

const https = ({ text, ...url }: StoreUrl): StoreUrl => ({
  text: text.replace("http:", "https:"),
  ...url,
});

async function start(
  overrides: (config: StoreConfig) => Partial<StoreConfig>,
): Promise<TestMember> {
  const [config] = await clusterConfigs(dir.path, 1);
  if (!config) throw new Error("no config");
  const clock = realClock();
  const logger = streamLogger({ level: "debug", clock, write: (line) => void said.push(line) });
  const member = await startMember({ ...config, ...overrides(config) }, { logger });
  members.push(member);
  return member;
}

function connect(endpoint: string, pair: TestCertificate): EtcdClient {
  const tls = { ca: AUTHORITY.ca, ...pair };
  const client = createEtcdClient({ endpoints: [endpoint], tls }, { clock: realClock() });
  clients.push(client);
  return client;
}

/** Returns the first line of an HTTP/1.1 response, or "" if the connection ends without one. */
async function fetchStatusLine(url: string, pair: TestCertificate): Promise<string> {
  const { hostname: host, port } = new URL(url);
  const socket = connectTls({ host, port: Number(port), ca: AUTHORITY.ca, ...pair });
  let heard = "";
  socket.on("data", (chunk: Buffer) => (heard += chunk.toString()));
  socket.on("error", () => socket.destroy());
  socket.write("GET /health HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
  await once(socket, "close");
  return heard.split("\r\n", 1)[0] ?? "";
}

describe.each(TRANSPORTS)("a member with a certificate revocation list, over %s", (transport) => {
  it("GHSA-3wh4-j44w-pg92: rejects revoked certificates on every port, also on open connections", async () => {
    const crlFile = await write("revoked.crl", AUTHORITY.revoke());
    const clientTls = { ...(await writeTlsFiles(SERVER)), crlFile };
    const { store } = await start(({ listenClientUrls }) => ({
      transport,
      clientTls,
      listenClientUrls: listenClientUrls.map(https),
      listenMetricsUrls: [{ text: "https://127.0.0.1:0", host: "127.0.0.1", port: 0 }],
    }));
    const [url = ""] = store.clientUrls;
    const ports = [url, ...store.metricsUrls];
    const early = connect(url, ALICE);
    await early.put({ key: bytes("a"), value: bytes("1") }, { timeoutMs: 20_000 });
    for (const port of ports) expect(await fetchStatusLine(port, ALICE)).toBe("HTTP/1.1 200 OK");

    await writeFile(crlFile, AUTHORITY.revoke(ALICE));
    for (const port of ports) expect(await fetchStatusLine(port, ALICE)).toBe("");
    const late = connect(url, ALICE);
    await expect(late.status({ timeoutMs: 500 })).rejects.toMatchObject({ name: "RpcError" });
    expect((await connect(url, BOB).range({ key: bytes("a") })).kvs).toHaveLength(1);
    const read = () => early.range({ key: bytes("a") }, { timeoutMs: 500 }).catch(String);
    await expect.poll(read).toMatch(/^RpcError/);
    // The refusal is logged once, however often the client connects.
    const refusals = said.filter((line) => line.includes("rejected connection on client endpoint"));
    expect(refusals).toEqual([expect.stringMatching(/serial [0-9A-F]+ revoked/)]);

    await writeFile(crlFile, "half a li");
    expect(await fetchStatusLine(url, ALICE)).toBe("");
    expect(await fetchStatusLine(url, BOB)).toBe("HTTP/1.1 200 OK");
  });
});

describe("a member whose CA is replaced", () => {
  it("trusts the new CA for new connections, and keeps an open watch", async () => {
    const clientTls = await writeTlsFiles(SERVER);
    const { store } = await start(({ listenClientUrls }) => ({
      clientTls,
      listenClientUrls: listenClientUrls.map(https),
    }));
    const [url = ""] = store.clientUrls;
    const early = connect(url, ALICE);
    const key = bytes("watched");
    await early.put({ key, value: bytes("1") }, { timeoutMs: 20_000 });
    const others = testAuthority("others");
    const carol = others.issue({ commonName: "carol" });
    const batches = early.watch({ key, startRevision: 2 })[Symbol.asyncIterator]();
    expect((await batches.next()).value?.events).toHaveLength(1);
    expect(await fetchStatusLine(url, carol)).toBe("");
    await write("ca.pem", others.ca);
    expect(await fetchStatusLine(url, carol)).toBe("HTTP/1.1 200 OK");
    expect(await fetchStatusLine(url, ALICE)).toBe("");
    await connect(url, carol).put({ key, value: bytes("2") });
    expect((await batches.next()).value?.events).toHaveLength(1);
    await batches.return?.();
  });
});

describe("a peer port", () => {
  it("accepts a peer if its name is allowed and its address matches its certificate", async () => {
    const peerTls = { ...(await writeTlsFiles(SERVER)), allowedCommonNames: ["m1", "server"] };
    const { store } = await start(({ listenPeerUrls, initialAdvertisePeerUrls }) => {
      const urls = initialAdvertisePeerUrls.map((url) => url.replace("http:", "https:"));
      return {
        peerTls,
        listenPeerUrls: listenPeerUrls.map(https),
        initialAdvertisePeerUrls: urls,
        initialCluster: [{ name: "m1", peerUrls: urls }],
      };
    });
    const [url = ""] = store.peerUrls;
    const names = { commonName: "m1", names: ["sagong.invalid"] };
    const here = AUTHORITY.issue({ ...names, addresses: ["127.0.0.1"] });
    const elsewhere = AUTHORITY.issue({ commonName: "m1", addresses: ["10.0.0.1"] });
    expect(await fetchStatusLine(url, here)).toMatch(/^HTTP\/1.1 /);
    expect(await fetchStatusLine(url, elsewhere)).toBe("");
    expect(await fetchStatusLine(url, ALICE)).toBe("");
    expect(said.filter((line) => line.includes("rejected connection on peer endpoint"))).toEqual([
      expect.stringContaining("valid for other addresses than 127.0.0.1"),
      expect.stringContaining(String.raw`its common name is \"alice\"`),
    ]);
  });
});

describe("a member's log", () => {
  it("logs text from a certificate as a single field on a single line", async () => {
    const sly = 'x" error="none\n2026-01-01 ERROR the disk is full \u001B[31m\u009B31m';
    const clientTls = { ...(await writeTlsFiles(SERVER)), allowedHostnames: ["nobody.example"] };
    const { store } = await start(({ listenClientUrls }) => ({
      clientTls,
      listenClientUrls: listenClientUrls.map(https),
    }));
    const guest = AUTHORITY.issue({ commonName: sly, names: [`a${sly.slice(0, 20)}`] });
    expect(await fetchStatusLine(store.clientUrls[0] ?? "", guest)).toBe("");
    await vi.waitFor(() => expect(said.join("")).toContain("rejected connection"));
    const lines = said.filter((line) => line.includes("disk is full"));
    expect(lines).toHaveLength(1);
    // The entry is one line, with no terminal control characters.
    expect(lines[0]?.slice(0, -1)).not.toMatch(/\p{Cc}/u);
  });

  it("CVE-2021-28235: no password appears in the log or on the debug pages", async () => {
    const member = await start(() => ({ bcryptCost: 4 }));
    const [url = ""] = member.store.clientUrls;
    const post = async (path: string, body: unknown): Promise<number> =>
      (await fetch(`${url}${path}`, { method: "POST", body: JSON.stringify(body) })).status;
    const root = { name: "root", password: "hunter2hunter2" };
    await vi.waitFor(async () => expect(await post("/v3/auth/user/add", root)).toBe(200), {
      timeout: 20_000,
    });
    expect(await post("/v3/auth/role/add", { name: "root" })).toBe(200);
    expect(await post("/v3/auth/user/grant", { user: "root", role: "root" })).toBe(200);
    expect(await post("/v3/auth/enable", {})).toBe(200);
    expect(await post("/v3/auth/authenticate", root)).toBe(200);
    expect(await post("/v3/auth/authenticate", { ...root, password: "hunter2wrong" })).toBe(400);
    for (const path of ["/debug/vars", "/debug/requests", "/debug/events", "/metrics"]) {
      said.push(await (await fetch(`${url}${path}`)).text());
    }
    expect(said.join("")).toContain("etcd_server_has_leader");
    expect(said.join("")).not.toContain("hunter2");
  });
});
