import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { X509Certificate } from "node:crypto";
import { VirtualClock } from "@sagong/base";
import { readRevokedSerials } from "@sagong/rpc/x509";
import { afterEach, beforeEach, expect, it } from "vitest";
import { openPki } from "./pki.ts";
import {
  certificateSerials,
  followRevocations,
  REVOCATIONS,
  revokeCertificates,
} from "./revocations.ts";

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "sagong-revocations-"));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

it("revokeCertificates() adds to the CRL, and a running server sees it within a second", async () => {
  const clock = new VirtualClock();
  const pki = await openPki(dir, { clock });
  const { serialNumber } = new X509Certificate(pki.apiServer.cert);
  const isRevoked = followRevocations(dir, { clock });
  expect(isRevoked(serialNumber)).toBe(false);
  revokeCertificates(dir, [], { clock });
  expect(readRevokedSerials(readFileSync(join(dir, REVOCATIONS)))).toEqual(new Set());
  revokeCertificates(dir, ["0A"], { clock });
  revokeCertificates(dir, [serialNumber], { clock });
  expect(isRevoked(serialNumber)).toBe(false);
  clock.advance(1_000);
  expect([serialNumber, "0A", "0B"].map(isRevoked)).toEqual([true, true, false]);
});

it("certificateSerials() omits CA certificates", async () => {
  const clock = new VirtualClock();
  const pki = await openPki(dir, { clock });
  expect(certificateSerials([dir])).toEqual([new X509Certificate(pki.apiServer.cert).serialNumber]);
});
