import { X509Certificate } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { setImmediate } from "node:timers/promises";
import { silentLogger, VirtualClock } from "@sagong/base";
import { afterEach, expect, it, vi } from "vitest";
import { renewCertificates } from "./renew-certificates.ts";
import { type KeyPair, openPki } from "./pki.ts";

const WEEK_MS = 604_800_000;
const dir = mkdtempSync(`${tmpdir()}/sagong-renewed-`);
afterEach(() => rmSync(dir, { recursive: true, force: true }));

it("renewCertificates() keeps a server's certificate valid over years of uptime", async () => {
  const clock = new VirtualClock();
  const open = async (): Promise<KeyPair> => (await openPki(dir, { clock })).apiServer;
  const shown = [await open()];
  const end = renewCertificates(
    async () => {
      const pair = await open();
      if (pair.cert !== shown.at(-1)?.cert) shown.push(pair);
    },
    { clock, logger: silentLogger },
  );
  for (let week = 0; week < 110; week++) {
    clock.advance(WEEK_MS);
    await setImmediate();
    const { validTo } = new X509Certificate(shown.at(-1)?.cert ?? "");
    expect(Date.parse(validTo)).toBeGreaterThan(clock.wallMs());
  }
  expect(shown).toHaveLength(3);
  await end();
});

it.each([1, -1])(
  "renewCertificates() checks once when the date jumps by %i week",
  async (weeks) => {
    const clock = new VirtualClock();
    const open = vi.fn<() => Promise<void>>(() => Promise.resolve());
    const end = renewCertificates(open, { clock, logger: silentLogger });
    vi.spyOn(clock, "wallMs").mockReturnValue(clock.wallMs() + weeks * WEEK_MS);
    for (let minute = 0; minute < 3; minute++) {
      clock.advance(60_000);
      await setImmediate();
      expect(open).toHaveBeenCalledOnce();
    }
    await end();
  },
);
