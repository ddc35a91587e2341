import { once } from "node:events";
import { connect as connectTcp, createServer, type Server } from "node:net";
import {
  connect as connectTls,
  type ConnectionOptions,
  createSecureContext,
  type TLSSocket,
} from "node:tls";
import { realClock } from "@sagong/base/real";
import { afterEach, describe, expect, it, vi } from "vitest";
import type { RefusedClient, ServerTls, TlsMaterial } from "../server.ts";
import { testAuthority } from "../testing/test-authority.ts";
import { createHandshake, type HandshakeOptions } from "./tls-handshakes.ts";

const AUTHORITY = testAuthority();
const STRANGERS = testAuthority("strangers");
const SERVER = AUTHORITY.issue({ addresses: ["127.0.0.1"] });
const ALICE = AUTHORITY.issue({ commonName: "alice" });
const MALLORY = STRANGERS.issue({ commonName: "mallory" });
const TLS: ServerTls = { ...SERVER, clientCa: AUTHORITY.ca };

const servers: Server[] = [];
afterEach(async () => {
  for (const server of servers.splice(0)) await new Promise((done) => server.close(done));
});

interface TestServer {
  /** The text that a client receives: "in", or nothing before its connection ends. */
  readonly greet: (client?: ConnectionOptions) => Promise<string>;
  readonly port: number;
  readonly refused: readonly RefusedClient[];
}

async function serve(
  tls: Partial<ServerTls> = {},
  options: Partial<HandshakeOptions> = {},
): Promise<TestServer> {
  const refused: RefusedClient[] = [];
  const shakeHands = createHandshake({
    tls: { ...TLS, onRefused: (client) => refused.push(client), ...tls },
    clock: realClock(),
    onSecure: (socket) => socket.end("in"),
    ...options,
  });
  const server = createServer((socket) => {
    socket.on("error", () => socket.destroy());
    shakeHands(socket);
  });
  servers.push(server);
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const address = server.address();
  const port = typeof address === "object" && address ? address.port : 0;
  const greet = async (client: ConnectionOptions = ALICE): Promise<string> => {
    const socket = connect(port, client);
    let heard = "";
    socket.on("data", (bytes: Buffer) => (heard += bytes.toString()));
    socket.on("error", () => socket.destroy());
    await new Promise((done) => socket.once("close", done));
    return heard;
  };
  return { greet, port, refused };
}

function connect(port: number, client: ConnectionOptions): TLSSocket {
  return connectTls({ port, host: "127.0.0.1", ca: AUTHORITY.ca, ...client });
}

describe("createHandshake()", () => {
  it("trusts an intermediate CA alone, but neither its siblings nor an expired one", async () => {
    const [ours, other] = [AUTHORITY.intermediate("ours"), AUTHORITY.intermediate("other")];
    const expired = AUTHORITY.intermediate("expired", Date.UTC(2021, 0, 1));
    let material: TlsMaterial = { ...SERVER, ca: ours.ca };
    const { greet } = await serve({ clientCa: ours.ca, current: () => material });
    const greetAll = async (): Promise<string[]> => {
      const heard: string[] = [];
      for (const { issue, ca } of [ours, other, expired, AUTHORITY]) {
        const { cert, key } = issue({ commonName: "bob" });
        heard.push(await greet({ cert: cert + ca, key }));
      }
      return heard;
    };
    expect(await greetAll()).toEqual(["in", "", "", ""]);
    material = { ...SERVER, ca: other.ca + expired.ca };
    expect(await greetAll()).toEqual(["", "in", "", ""]);
  });

  it("GHSA-6vch-q96h-7gc3: closes a connection that never starts a handshake", async () => {
    const { port, refused } = await serve({}, { timeoutMs: 20 });
    const silent = connectTcp(port, "127.0.0.1");
    await once(silent, "close");
    expect(refused).toEqual([{ address: "127.0.0.1", reason: "TLS handshake timeout" }]);
  });

  it("reports why it rejects a client, but does not report a client that just disconnects", async () => {
    const { greet, port, refused } = await serve();
    expect(await greet()).toBe("in");
    const check = connectTcp(port, "127.0.0.1");
    await once(check, "connect");
    check.end();
    await once(check, "close");
    expect(await greet(MALLORY)).toBe("");
    expect(await greet({})).toBe("");
    expect(refused.map(({ reason }) => reason)).toEqual([
      expect.stringMatching(/UNABLE_TO|SELF_SIGNED/),
      expect.stringContaining("did not return a certificate"),
    ]);
  });

  it.each(["at once", "later"])(
    "rejects a client if refusalOf() returns a reason (answering %s)",
    async (when) => {
      const judge = ({ certificate }: { certificate: { subject: string } }) =>
        certificate.subject === "CN=alice" ? "not she" : undefined;
      const { greet, refused } = await serve({
        refusalOf: (client) =>
          when === "later" ? Promise.resolve(client).then(judge) : judge(client),
      });
      expect(await greet()).toBe("");
      expect(await greet(AUTHORITY.issue({ commonName: "bob" }))).toBe("in");
      expect(refused).toEqual([
        { address: "127.0.0.1", reason: "not she", certificate: expect.anything() },
      ]);
    },
  );

  it("answers a client whose certificate is not valid yet, and then closes its connection", async () => {
    const { greet } = await serve(
      { clientCertificate: "optional" },
      { onSecure: (socket) => socket.write(String(socket.authorizationError)) },
    );
    const early = AUTHORITY.issue({ commonName: "alice", notBeforeMs: Date.UTC(2118, 0, 1) });
    expect(await greet(early)).toBe("CERT_NOT_YET_VALID");
  });

  it("rejects the client if refusalOf() times out or fails", async () => {
    const never = await serve({ refusalOf: () => new Promise(() => {}) }, { timeoutMs: 200 });
    expect(await never.greet()).toBe("");
    const failing = await serve({ refusalOf: () => Promise.reject(new Error("no answer")) });
    expect(await failing.greet()).toBe("");
    expect(failing.refused).toMatchObject([{ reason: "no answer" }]);
  });

  it("applies a replaced CA to the next connection, even to a resumed session", async () => {
    let current: TlsMaterial = { ...SERVER, ca: AUTHORITY.ca };
    const { greet, port } = await serve({ current: () => current });
    const first = connect(port, { ...ALICE, maxVersion: "TLSv1.2" });
    const [session] = (await once(first, "session")) as [Buffer];
    await once(first.resume(), "close");
    const again = { ...ALICE, maxVersion: "TLSv1.2" as const, session };
    expect(await greet(again)).toBe("in");
    current = { ...SERVER, ca: STRANGERS.ca };
    expect(await greet(again)).toBe("");
    expect(await greet()).toBe("");
    expect(await greet(MALLORY)).toBe("in");
  });

  // A server that cannot use the client's first key share asks for a second ClientHello.
  it.each(["P-384:X25519:P-256", "ffdhe8192:P-256"])(
    "negotiates HTTP/2 with a client that sends SNI and offers %s",
    async (ecdhCurve) => {
      const named = createSecureContext(SERVER);
      const { port } = await serve({
        clientCertificate: "optional",
        contextOf: (name) => (name === "known.test" ? named : undefined),
      });
      for (const servername of ["known.test", "other.test"]) {
        const offers = { ecdhCurve, ALPNProtocols: ["h2", "http/1.1"] };
        const socket = connect(port, { ...offers, servername, rejectUnauthorized: false });
        await once(socket, "secureConnect");
        const { alpnProtocol } = socket;
        socket.destroy();
        expect(alpnProtocol).toBe("h2");
      }
    },
  );

  it("uses the configured TLS versions and ciphers", async () => {
    const ciphers = "ECDHE-ECDSA-AES256-GCM-SHA384";
    const { port } = await serve({ protocol: { maxVersion: "TLSv1.2", ciphers } });
    const socket = connect(port, ALICE);
    await once(socket, "secureConnect");
    expect([socket.getProtocol(), socket.getCipher().name]).toEqual(["TLSv1.2", ciphers]);
    socket.destroy();
    const newer = await serve({ protocol: { minVersion: "TLSv1.3" } });
    expect(await newer.greet({ ...ALICE, maxVersion: "TLSv1.2" })).toBe("");
    expect(await newer.greet()).toBe("in");
    await vi.waitFor(() => expect(newer.refused[0]?.reason).toContain("unsupported protocol"));
  });
});
