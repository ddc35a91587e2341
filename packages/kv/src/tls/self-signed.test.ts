import { createPrivateKey, X509Certificate } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { silentLogger, VirtualClock } from "@sagong/base";
import { afterEach, beforeEach, expect, it } from "vitest";
import { ensureSelfSigned, type SelfSignedFiles } from "./self-signed.ts";

const DAY_MS = 86_400_000;
const clock = new VirtualClock();
let files: SelfSignedFiles;
let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "sagong-tls-"));
  const [certFile, keyFile] = [join(dir, "fixtures/cert.pem"), join(dir, "fixtures/key.pem")];
  files = { certFile, keyFile, validYears: 1, hosts: ["0.0.0.0", "10.0.0.1", "m1", "::1", "m1"] };
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

const keep = (): number => ensureSelfSigned(files, { clock, logger: silentLogger });
const certificate = (): X509Certificate => new X509Certificate(readFileSync(files.certFile));

it("ensureSelfSigned() creates a certificate for the member's names and an owner-only key", () => {
  keep();
  const made = certificate();
  expect(made.subject).toBe("O=etcd");
  expect(made.subjectAltName).toBe("DNS:m1, IP Address:10.0.0.1, IP Address:0:0:0:0:0:0:0:1");
  expect(made.checkPrivateKey(createPrivateKey(readFileSync(files.keyFile)))).toBe(true);
  expect(statSync(files.keyFile).mode & 0o777).toBe(0o600);
});

it("ensureSelfSigned() keeps a certificate until a month before expiry, and returns the renewal time", () => {
  const renewalMs = keep();
  const first = certificate().serialNumber;
  clock.advance(330 * DAY_MS);
  expect(keep()).toBeCloseTo(renewalMs, -4);
  expect(certificate().serialNumber).toBe(first);
  clock.advance(renewalMs - clock.wallMs());
  clock.advance(1_000);
  expect(keep()).toBeGreaterThan(clock.wallMs() + 300 * DAY_MS);
  expect(certificate().serialNumber).not.toBe(first);
});
