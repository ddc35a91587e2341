import { generateKeyPairSync, X509Certificate } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { seededRandom, silentLogger, VirtualClock } from "@sagong/base";
import {
  openPki,
  readCertificateRequest,
  signCertificateRequest,
  writeCertificateRequest,
} from "@sagong/client/pki";
import { advanceClock } from "@sagong/insight/fork";
import { afterAll, expect, it, vi } from "vitest";
import { runRenewalLoop } from "./renew-certificate.ts";

const dir = mkdtempSync(join(tmpdir(), "sagong-keep-"));
afterAll(() => rmSync(dir, { recursive: true }));

const HOUR_MS = 3_600_000;

it("runRenewalLoop() renews after most of the lifetime, also after a failure or a suspension", async () => {
  const clock = new VirtualClock();
  const { authority } = await openPki(dir, { clock });
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const subject = { commonName: "system:node:a", organization: "system:nodes" };
  const pem = writeCertificateRequest({ subject, addresses: ["10.0.0.9", "fd00::9"] }, privateKey);
  const request = readCertificateRequest(
    Buffer.from(pem.replaceAll(/-----.*-----/g, ""), "base64"),
  );
  expect(request).toMatchObject({ commonName: "system:node:a", organizations: ["system:nodes"] });
  const sign = (): string =>
    signCertificateRequest(
      request,
      { nowMs: clock.wallMs(), lifetimeMs: 10 * HOUR_MS, usages: ["server auth"] },
      authority,
    );
  expect(new X509Certificate(sign()).checkIP("fd00::9")).toBe("fd00::9");
  const closing = new AbortController();
  const renewed: number[] = [];
  const done = runRenewalLoop(
    {
      name: "server",
      cert: sign(),
      renew: async () => {
        renewed.push(clock.wallMs());
        if (renewed.length === 1) throw new Error("nobody answers");
        return sign();
      },
    },
    { clock, random: seededRandom(1), logger: silentLogger, signal: closing.signal },
  );
  await advanceClock(clock, 6.5 * HOUR_MS);
  expect(renewed).toEqual([]);
  await advanceClock(clock, 3 * HOUR_MS);
  expect(renewed).toHaveLength(2);
  await advanceClock(clock, 9.5 * HOUR_MS);
  expect(renewed).toHaveLength(3);
  vi.spyOn(clock, "wallMs").mockReturnValue(clock.wallMs() + 9.5 * HOUR_MS);
  await advanceClock(clock, 60_000);
  expect(renewed).toHaveLength(4);
  closing.abort();
  await done;
});
