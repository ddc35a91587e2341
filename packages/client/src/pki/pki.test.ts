import { createPrivateKey, generateKeyPairSync, X509Certificate } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { VirtualClock } from "@sagong/base";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type ClusterPki, makeStoreCertificates, openPki, PkiError } from "./pki.ts";

const DAY_MS = 86_400_000;

let dir: string;
let clock: VirtualClock;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "sagong-pki-"));
  clock = new VirtualClock();
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

const open = (addresses: readonly string[] = []): Promise<ClusterPki> =>
  openPki(join(dir, "pki"), { clock, addresses });

const ADMIN = { commonName: "kubernetes-admin", organization: "system:masters" };

describe("openPki()", () => {
  it("creates a CA and its certificates, with owner-only key files", async () => {
    const pki = await open();
    const admin = await pki.clientCertificate("admin", ADMIN);
    const ca = new X509Certificate(pki.ca);
    expect(ca.ca).toBe(true);
    for (const { cert } of [pki.apiServer, admin]) {
      const certificate = new X509Certificate(cert);
      expect(certificate.checkIssued(ca)).toBe(true);
      expect(certificate.verify(ca.publicKey)).toBe(true);
      expect(certificate.ca).toBe(false);
    }
    expect(new X509Certificate(admin.cert).subject).toBe("O=system:masters\nCN=kubernetes-admin");
    for (const file of readdirSync(join(dir, "pki")))
      expect([file, statSync(join(dir, "pki", file)).mode & 0o777]).toEqual([
        file,
        file.endsWith(".key") ? 0o600 : 0o644,
      ]);
    expect(statSync(join(dir, "pki")).mode & 0o777).toBe(0o700);
  });

  it("renews a pair without the temporary file of another process that renews it", async () => {
    const before = (await open()).apiServer;
    const theirs = join(dir, "pki", "apiserver.key.tmp");
    writeFileSync(theirs, "not renamed yet");
    clock.advance(360 * DAY_MS);
    expect((await open()).apiServer).not.toEqual(before);
    expect(readFileSync(theirs, "utf8")).toBe("not renamed yet");
  });

  it("the API server's certificate covers loopback and its advertised addresses", async () => {
    const certificate = new X509Certificate((await open(["192.0.2.7", "0.0.0.0"])).apiServer.cert);
    for (const ip of ["127.0.0.1", "::1", "192.0.2.7"]) expect(certificate.checkIP(ip)).toBe(ip);
    expect(certificate.checkIP("0.0.0.0")).toBeUndefined();
    expect(certificate.checkHost("kubernetes.default.svc")).toBe("kubernetes.default.svc");
    expect(certificate.checkHost("example.com")).toBeUndefined();
  });

  it("the API server's certificate includes extra names, and is reused as long as it covers them", async () => {
    const names = ["api.example.com", "*.example.org"];
    const openNamed = (): Promise<ClusterPki> => openPki(join(dir, "pki"), { clock, names });
    const { apiServer } = await openNamed();
    const certificate = new X509Certificate(apiServer.cert);
    expect(certificate.checkHost("api.example.com")).toBe("api.example.com");
    expect(certificate.checkHost("b.example.org")).toBe("*.example.org");
    expect((await openNamed()).apiServer).toEqual(apiServer);
  });

  it("reuses the certificates on reopening, unless more names are requested", async () => {
    const first = await open();
    const again = await open();
    expect(again.ca).toBe(first.ca);
    expect(again.apiServer).toEqual(first.apiServer);
    const more = await open(["192.0.2.7"]);
    expect(more.ca).toBe(first.ca);
    expect(more.apiServer).not.toEqual(first.apiServer);
    expect((await open()).apiServer).toEqual(more.apiServer);
  });

  it("renews certificates before they expire", async () => {
    const first = await open();
    clock.advance(300 * DAY_MS);
    expect((await open()).apiServer).toEqual(first.apiServer);
    clock.advance(40 * DAY_MS);
    const renewed = await open();
    expect(renewed.apiServer).not.toEqual(first.apiServer);
    expect(Date.parse(new X509Certificate(renewed.apiServer.cert).validTo)).toBeGreaterThan(
      clock.wallMs() + 360 * DAY_MS,
    );
  });

  it("renews the CA before it expires, and both old and new certificates stay valid", async () => {
    const sentences: string[] = [];
    const openLoud = (): Promise<ClusterPki> =>
      openPki(join(dir, "pki"), { clock, say: (sentence) => sentences.push(sentence) });
    const first = await open();
    clock.advance(2_900 * DAY_MS);
    expect((await openLoud()).ca).toBe(first.ca);
    const before = (await open()).apiServer;
    clock.advance(40 * DAY_MS);
    const renewed = await openLoud();
    const [old, ca] = [new X509Certificate(first.ca), new X509Certificate(renewed.ca)];
    expect(Date.parse(ca.validTo)).toBeGreaterThan(clock.wallMs() + 3_600 * DAY_MS);
    expect(renewed.apiServer).toEqual(before);
    expect(new X509Certificate(before.cert).checkIssued(ca)).toBe(true);
    expect(new X509Certificate(before.cert).verify(ca.publicKey)).toBe(true);
    clock.advance(340 * DAY_MS);
    const fresh = new X509Certificate((await openLoud()).apiServer.cert);
    expect(fresh.checkIssued(old)).toBe(true);
    expect(fresh.verify(old.publicKey)).toBe(true);
    expect(sentences).toEqual([expect.stringMatching(/ca\.crt is renewed until .*work until /)]);
  });

  it("renews certificates issued while the clock was ahead, and keeps the CA's key", async () => {
    const ahead = new VirtualClock(clock.wallMs() + 14 * DAY_MS);
    const first = await openPki(join(dir, "pki"), { clock: ahead });
    const sentences: string[] = [];
    const now = await openPki(join(dir, "pki"), { clock, say: (one) => sentences.push(one) });
    for (const pemOf of [(pki: ClusterPki) => pki.ca, (pki: ClusterPki) => pki.apiServer.cert]) {
      const [before, renewed] = [
        new X509Certificate(pemOf(first)),
        new X509Certificate(pemOf(now)),
      ];
      expect(Date.parse(renewed.validFrom)).toBeLessThan(clock.wallMs());
      expect(Date.parse(renewed.validTo)).toBeGreaterThan(Date.parse(before.validTo));
    }
    expect(now.authority.key).toBe(first.authority.key);
    expect(sentences).toEqual([expect.stringContaining("Check this machine's clock")]);
    expect((await open()).apiServer).toEqual(now.apiServer);
  });

  it("renews an expired CA", async () => {
    await open();
    clock.advance(4_000 * DAY_MS);
    expect(Date.parse(new X509Certificate((await open()).ca).validTo)).toBeGreaterThan(
      clock.wallMs(),
    );
  });

  it("does not reuse a certificate from another CA or for another subject", async () => {
    const pki = await open();
    await pki.clientCertificate("admin", ADMIN);
    const other = await pki.clientCertificate("admin", { ...ADMIN, commonName: "someone" });
    expect(new X509Certificate(other.cert).subject).toContain("CN=someone");
    rmSync(join(dir, "pki", "ca.crt"));
    const fresh = await open();
    expect(fresh.ca).not.toBe(pki.ca);
    const ca = new X509Certificate(fresh.ca);
    expect(new X509Certificate(fresh.apiServer.cert).verify(ca.publicKey)).toBe(true);
  });

  it("a node with the same name as a client does not get that client's certificate", async () => {
    const pki = await open();
    const admin = await pki.clientCertificate("admin", ADMIN);
    const node = await pki.nodeCertificate("admin", ["127.0.0.1"]);
    expect(node).not.toEqual(admin);
    expect(new X509Certificate(node.cert).subject).toBe("O=system:nodes\nCN=system:node:admin");
    expect(await pki.clientCertificate("admin", ADMIN)).toEqual(admin);
  });

  it("rejects a CA key of another type, and names the expected type", async () => {
    await open();
    const { privateKey } = generateKeyPairSync("ed25519");
    const path = join(dir, "pki", "ca.key");
    writeFileSync(path, privateKey.export({ type: "pkcs8", format: "pem" }));
    await expect(open()).rejects.toThrow(
      `Cannot read ${path}: it is of type ed25519, not ECDSA P-256`,
    );
  });

  it.each([
    ["is empty", () => ""],
    ["belongs to another certificate", (pki: ClusterPki) => pki.apiServer.key],
  ])("creates a new key and certificate if a client's key %s", async (_title, damaged) => {
    const pki = await open();
    await pki.clientCertificate("admin", ADMIN);
    writeFileSync(join(dir, "pki", "admin.key"), damaged(pki));
    const { cert, key } = await pki.clientCertificate("admin", ADMIN);
    expect(new X509Certificate(cert).checkPrivateKey(createPrivateKey(key))).toBe(true);
  });

  it("reports a CA key that belongs to another certificate", async () => {
    const path = join(dir, "pki", "ca.key");
    writeFileSync(path, (await open()).apiServer.key);
    await expect(open()).rejects.toThrow(`Cannot use ${path}: it does not belong to ca.crt`);
  });

  it.each(["ca.crt", "ca.key", "apiserver.crt"])("reports a damaged %s by name", async (file) => {
    await open();
    const path = join(dir, "pki", file);
    writeFileSync(path, readFileSync(path, "utf8").slice(0, 80));
    const error = await open().catch((caught: unknown) => caught);
    expect(error).toBeInstanceOf(PkiError);
    expect(String(error)).toContain(`Cannot read ${path}: `);
  });
});

describe("makeStoreCertificates()", () => {
  const make = (): void => makeStoreCertificates(join(dir, "etcd"), { clock, addresses: ["::1"] });
  const read = (name: string): X509Certificate =>
    new X509Certificate(readFileSync(join(dir, "etcd", `${name}.crt`)));

  it("issues the store's certificates from a CA that is separate from the cluster's", async () => {
    make();
    const ca = read("ca");
    for (const name of ["member", "apiserver", "admin"]) {
      expect([name, read(name).checkIssued(ca), read(name).verify(ca.publicKey)]).toEqual([
        name,
        true,
        true,
      ]);
      expect(statSync(join(dir, "etcd", `${name}.key`)).mode & 0o777).toBe(0o600);
    }
    expect(read("member").checkIP("::1")).toBe("::1");
    const admin = new X509Certificate(
      (await (await open()).clientCertificate("admin", ADMIN)).cert,
    );
    expect(admin.verify(ca.publicKey)).toBe(false);
  });

  it("reuses the store's certificates, which are still valid after many years", () => {
    make();
    const first = read("member").fingerprint256;
    clock.advance(3_000 * DAY_MS);
    make();
    expect(read("member").fingerprint256).toBe(first);
    expect(Date.parse(read("member").validTo)).toBeGreaterThan(clock.wallMs());
  });
});
