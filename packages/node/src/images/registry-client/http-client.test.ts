/** Tests requests through a loopback proxy to servers whose certificate comes from a private CA. */
import dns, { type LookupAddress } from "node:dns";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import { type AddressInfo, connect, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { OutgoingSettings, realClock } from "@sagong/base/real";
import { openPki } from "@sagong/client/pki";
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { HttpClient, readResponseBody } from "./http-client.ts";

const dir = mkdtempSync(join(tmpdir(), "sagong-http-client-"));
const SSL_CERT_FILE = join(dir, "authorities.pem");
/** Requests that reached the proxy. */
let asked: string[] = [];
let registry: https.Server;
const proxy = http.createServer((request, response) => {
  asked.push(`${request.method} ${request.url} ${request.headers["proxy-authorization"]}`);
  response.end(`plain for ${request.headers.host}`);
});
proxy.on("connect", (request, socket) => {
  asked.push(`CONNECT ${request.url} ${request.headers["proxy-authorization"]}`);
  if (request.url === "closed.test:443") {
    socket.end("HTTP/1.1 403 Forbidden\r\n\r\n");
    return;
  }
  const target = connect(portOf(registry), "127.0.0.1");
  socket.write("HTTP/1.1 200 OK\r\n\r\n");
  target.pipe(socket).pipe(target);
  for (const one of [target, socket]) one.on("error", () => undefined);
});

const portOf = (server: Server): number => (server.address() as AddressInfo).port;

beforeAll(async () => {
  const pki = await openPki(join(dir, "pki"), { clock: realClock() });
  const { cert, key } = await pki.nodeCertificate("registry.test", ["127.0.0.1"]);
  writeFileSync(SSL_CERT_FILE, `A comment\n${pki.ca}`);
  registry = https.createServer({ cert, key }, (_request, response) => response.end("secure"));
  for (const server of [registry, proxy]) await once(server.listen(0, "127.0.0.1"), "listening");
});
beforeEach(() => (asked = []));
afterAll(() => {
  for (const server of [registry, proxy]) {
    server.closeAllConnections();
    server.close();
  }
  rmSync(dir, { recursive: true });
});

async function get(url: string, env: Readonly<Record<string, string>>): Promise<string> {
  const client = new HttpClient({ settings: new OutgoingSettings(env) });
  try {
    const answer = await client.request({ url: new URL(url), isInsecure: false });
    return (await readResponseBody(answer, 1000, url)).toString();
  } finally {
    client.close();
  }
}

it("trusts the system's certificate authorities", async () => {
  const url = `https://127.0.0.1:${portOf(registry)}/`;
  expect(await get(url, { SSL_CERT_FILE })).toBe("secure");
  await expect(get(url, {})).rejects.toThrow(/certificate/);
});

it("waits for a slow server whose name also has an unreachable address", async () => {
  const addresses = ["127.0.0.1", "127.0.0.2"].map((address) => ({ address, family: 4 }));
  const lookUpAndStall = (
    _name: string,
    _options: object,
    done: (error: null, found: readonly LookupAddress[]) => void,
  ): void =>
    void setImmediate(() => {
      done(null, addresses);
      // Node sees the first connection only after this time, as with a server that is 300 ms away.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300);
    });
  const lookup = vi.spyOn(dns, "lookup").mockImplementation(lookUpAndStall as typeof dns.lookup);
  onTestFinished(() => lookup.mockRestore());
  const secure = `https://registry.test:${portOf(registry)}/`;
  expect(await get(secure, { SSL_CERT_FILE })).toBe("secure");
  expect(await get(`http://registry.test:${portOf(proxy)}/`, {})).toContain("plain for");
  const HTTPS_PROXY = `http://proxy.test:${portOf(proxy)}`;
  expect(await get(secure, { SSL_CERT_FILE, HTTPS_PROXY })).toBe("secure");
});

it("uses the proxies that environment variables configure", async () => {
  const address = `127.0.0.1:${portOf(proxy)}`;
  const env = { SSL_CERT_FILE, HTTPS_PROXY: `http://ann:s%3A1@${address}`, http_proxy: address };
  expect(await get("https://registry.test/v2/", env)).toBe("secure");
  expect(await get("http://registry.test:5000/v2/?a=b", env)).toBe("plain for registry.test:5000");
  const credentials = `Basic ${Buffer.from("ann:s:1").toString("base64")}`;
  expect(asked).toEqual([
    `CONNECT registry.test:443 ${credentials}`,
    "GET http://registry.test:5000/v2/?a=b undefined",
  ]);
  await expect(get("https://closed.test/", env)).rejects.toThrow(
    `the proxy ${address} answers status 403 for closed.test:443`,
  );
});
