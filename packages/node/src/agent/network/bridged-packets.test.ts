import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { afterEach, expect, it } from "vitest";
import { enableBridgeFilter } from "./bridged-packets.ts";

const folder = mkdtempSync(`${tmpdir()}/bridged-packets-`);
afterEach(() => rmSync(folder, { recursive: true, force: true }));

it("bridged IPv4 and IPv6 packets between pods pass through nftables", async () => {
  const paths = ["iptables", "ip6tables"].map((name) => `${folder}/bridge-nf-call-${name}`);
  mkdirSync(folder, { recursive: true });
  for (const path of paths) writeFileSync(path, "0\n");
  await enableBridgeFilter(folder);
  expect(paths.map((path) => readFileSync(path, "utf8"))).toEqual(["1", "1"]);
});

it("a missing bridge netfilter setting is reported", async () => {
  mkdirSync(folder, { recursive: true });
  await expect(enableBridgeFilter(folder)).rejects.toThrow(`${folder}/bridge-nf-call-iptables`);
});

const refuse = (program: string): Promise<never> =>
  Promise.reject(new Error(`${program}: Operation not permitted`));

it("the module is loaded through a rule that needs it if the user cannot run modprobe", async () => {
  const path = `${folder}/bridge-nf-call-iptables`;
  await enableBridgeFilter(folder, async (program, args) => {
    if (!args.includes("physdev")) return refuse(program);
    mkdirSync(folder);
    for (const one of [path, path.replace("iptables", "ip6tables")]) writeFileSync(one, "0\n");
  });
  expect(readFileSync(path, "utf8")).toBe("1");
});

it("a failure to load the module is reported, with the command to run as root", async () => {
  await expect(enableBridgeFilter(folder, refuse)).rejects.toThrow(
    /modprobe: Operation not permitted.*To fix it: sudo modprobe br_netfilter$/,
  );
});
