import { X509Certificate } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { VirtualClock } from "@sagong/base";
import { typeCommand } from "@sagong/base/testing";
import { makeStoreCertificates, openPki } from "@sagong/client/pki";
import { afterAll, beforeAll, expect, it } from "vitest";
import { certsCommand } from "./certs.ts";

const dir = mkdtempSync(join(tmpdir(), "sagong-certs-"));
const place = `--cert-dir=${dir}`;
/** The authorities of this cluster expired years ago. */
const clock = new VirtualClock(Date.UTC(2010, 0));

beforeAll(async () => {
  await openPki(dir, { clock });
  makeStoreCertificates(join(dir, "etcd"), { clock, addresses: [] });
});
afterAll(() => rmSync(dir, { recursive: true }));

it("certs renew extends expired CAs by ten years, and check-expiration shows them", async () => {
  const list = () => typeCommand(certsCommand, ["check-expiration", place]);
  expect((await list()).out).toMatch(/^etcd\/ca +2019-12-\S+ +expired +yes$/m);
  const before = new X509Certificate(readFileSync(join(dir, "ca.crt")));
  const { code, out } = await typeCommand(certsCommand, ["renew", place]);
  expect(code).toBe(0);
  expect(out.match(/ca\.crt is renewed until/g)).toHaveLength(2);
  expect((await list()).out).toMatch(/^etcd\/ca +\S+ +(9|10)y\S* +yes$/m);
  const after = new X509Certificate(readFileSync(join(dir, "ca.crt")));
  expect(after.publicKey.equals(before.publicKey)).toBe(true);
});

it("certs reports a folder without certificates", async () => {
  const { code, err } = await typeCommand(certsCommand, ["renew", `--cert-dir=${dir}/none`]);
  expect(code).toBe(1);
  expect(err).toContain(`--cert-dir ${dir}/none: it has no certificates`);
});
