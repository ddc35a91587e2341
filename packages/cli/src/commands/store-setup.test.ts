/** The actions that need no running store. test/deploy/store-servers.test.ts runs the others. */
import { execFileSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseEnv } from "node:util";
import { typeCommand } from "@sagong/base/testing";
import { loadStoreConfig } from "@sagong/kv";
import { readRevokedSerials } from "@sagong/rpc/x509";
import { afterEach, beforeEach, expect, it } from "vitest";
import { storeCommand } from "./store.ts";

const HOSTS = ["10.0.0.1", "B.example", "fd00:0::1"];
const MEMBER = "members/10.0.0.1";

let top: string;
let dir: string;
beforeEach(() => {
  top = fs.mkdtempSync(join(tmpdir(), "sagong-setup-"));
  dir = join(top, "it's $HOME");
});
afterEach(() => fs.rmSync(top, { recursive: true }));

const setup = (...args: string[]) => typeCommand(storeCommand, ["setup", `--dir=${dir}`, ...args]);
const read = (file: string): string => fs.readFileSync(join(dir, file), "utf8");
const certificate = (name: string) => new X509Certificate(read(`${name}.crt`));
const readAll = (): Record<string, string> =>
  Object.fromEntries(
    fs
      .readdirSync(dir, { recursive: true, encoding: "utf8" })
      .filter((file) => fs.statSync(join(dir, file)).isFile())
      .map((file) => [file, read(file)]),
  );

it("store setup writes settings that a member accepts, for each kind of host", async () => {
  expect(await setup(...HOSTS)).toMatchObject({ code: 0 });
  for (const name of ["10.0.0.1", "b.example", "fd00::1"]) {
    const loaded = loadStoreConfig([], parseEnv(read(`members/${name}/store.env`)));
    expect(loaded).toMatchObject({
      kind: "config",
      config: { name, requireAuth: true },
      warnings: [],
    });
  }
  expect(certificate("members/b.example/server").checkHost("b.example")).toBeDefined();
  expect(certificate("members/fd00::1/peer").checkIP("fd00::1")).toBeDefined();
});

it("store setup separates members from clients, and hands out no authority's key", async () => {
  await setup(...HOSTS);
  const peers = certificate(`${MEMBER}/peer-ca`).publicKey;
  expect(certificate(`${MEMBER}/peer`).verify(peers)).toBe(true);
  expect(certificate("admin/root").verify(peers)).toBe(false);
  expect(certificate(`${MEMBER}/server`).keyUsage).toEqual(["1.3.6.1.5.5.7.3.1"]);
  expect(certificate("admin/root").keyUsage).toEqual(["1.3.6.1.5.5.7.3.2"]);
  const keys = Object.entries(readAll()).filter(([, text]) => text.includes("PRIVATE KEY"));
  expect(new Set(keys.map(([, text]) => text)).size).toBe(keys.length);
  for (const [file] of keys) expect(fs.statSync(join(dir, file)).mode & 0o777).toBe(0o600);
});

it("store setup changes nothing at a second run, and keeps edits at a renewal", async () => {
  await setup(...HOSTS);
  fs.appendFileSync(join(dir, MEMBER, "store.env"), "ETCD_LEADER_PRIORITY=1\r\n");
  fs.appendFileSync(join(dir, MEMBER, "sagong-store.service"), "# edited\n");
  const before = readAll();
  expect((await setup(...HOSTS.toReversed())).out).toContain("No certificate");
  expect((await setup("10.0.0.9")).err).toContain("has the members 10.0.0.1 b.example fd00::1");
  expect(readAll()).toEqual(before);
  await setup("--renew");
  const changed = Object.keys(before).filter((file) => read(file) !== before[file]);
  expect(changed).toEqual(
    Object.keys(before).filter((file) => /(?:root|server|peer)\.(?:crt|key)$/.test(file)),
  );
});

it("store setup --revoke root revokes all earlier certificates of the administrator", async () => {
  await setup(...HOSTS);
  const first = certificate("admin/root").serialNumber;
  await setup("--renew");
  const second = certificate("admin/root").serialNumber;
  await setup("--revoke=root");
  expect(readRevokedSerials(Buffer.from(read(`${MEMBER}/ca.crl`)))).toEqual(
    new Set([first, second]),
  );
  expect([first, second]).not.toContain(certificate("admin/root").serialNumber);
});

it.each([
  ["authorities/peers/ca.key", "ca.crt or ca.key is missing"],
  ["store.json", "but no store.json"],
])("store setup changes nothing when %s is lost", async (file, message) => {
  await setup(...HOSTS);
  fs.rmSync(join(dir, file));
  const before = readAll();
  expect(await setup(...HOSTS)).toMatchObject({ code: 1, err: expect.stringContaining(message) });
  expect(readAll()).toEqual(before);
});

it("store setup writes an env file that names the files of its folder", async () => {
  await setup(...HOSTS);
  const script = '. "$1" && printenv ETCDCTL_KEY SAGONG_ENDPOINTS';
  expect(execFileSync("sh", ["-c", script, "sh", join(dir, "admin/env")]).toString()).toBe(
    `${dir}/admin/root.key\nhttps://10.0.0.1:2379,https://b.example:2379,https://[fd00::1]:2379\n`,
  );
});

it.each([
  ...["root@a", "a:2379", "../a", "a b", "", "0.0.0.0", "10.0.1", "10.0.0.256", "fe80::1%eth0"].map(
    (host) => [[host], "expected a server's IP address or DNS name"],
  ),
  [["a", "b"], "expected 1, 3, 5 or 7 different"],
  [["a", "b", "A"], "expected 1, 3, 5 or 7 different"],
  [["--renew"], "has no store"],
  [["--client=../a"], "expected up to 63"],
  [["--client=a", "--prefix="], '--prefix is ""'],
  [["--prefix=a"], "needs --client"],
  [["--client=a", "--client=b"], "only one of"],
  [["--add=a", "b"], "only one of"],
] as [string[], string][])("store setup refuses %j and creates nothing", async (args, message) => {
  const { code, err } = await setup(...args);
  expect(err).toContain(message);
  expect(code).not.toBe(0);
  expect(fs.existsSync(dir)).toBe(false);
});
