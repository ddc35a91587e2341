import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { createLogger, type LogRecord } from "@sagong/base";
import { canCreateNetworkNamespaces, NetworkNamespace } from "@sagong/base/testing";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { changeSettingRules, exampleRule, removalOf } from "../testing/rule-examples.ts";
import { serviceProxySuite } from "../testing/service-proxy-suite.ts";
import { userspaceProcess } from "../userspace/testing/userspace-process.ts";
import { LocalhostPortsProxy } from "./localhost-ports.ts";
import { NftablesProxy, type NftablesProxyOptions } from "./nftables-proxy.ts";

const OPTIONS = {
  tableName: "sagong-test",
  nodePortAddresses: "all",
  clusterRanges: [],
  masqueradeAll: false,
  cleanupOnExit: false,
} as const;

const NOWHERE = { endpoints: [], near: [], keepsSource: false };

const warnings: LogRecord[] = [];
const logger = createLogger("warn", (record) => warnings.push(record));
// If the kernel refuses a change, the proxy rebuilds the whole table. Without this check such a
// test would still pass.
afterEach(() => {
  const [first] = warnings.splice(0);
  if (first) throw new Error(`${first.message}: ${JSON.stringify(first.fields)}`);
});

const startBeside = userspaceProcess("localhost");

for (const listsEndpoints of [false, true])
  serviceProxySuite(listsEndpoints ? "NftablesProxy for an old nft" : "NftablesProxy", {
    open: async (node) => {
      const kernel = await NftablesProxy.open(
        { ...OPTIONS, listsEndpoints, entrance: node.entrance },
        logger,
      );
      return new LocalhostPortsProxy(kernel, startBeside(node));
    },
  });

describe.skipIf(!canCreateNetworkNamespaces())("NftablesProxy alone", () => {
  let network: NetworkNamespace;
  const endpoints = ["10.244.1.2", "10.244.1.3"].map((address) => ({
    address,
    port: 80,
    isLocal: false,
  }));
  const sticky = exampleRule("web", endpoints, { affinitySeconds: 1_000 });
  const open = (options: Partial<NftablesProxyOptions> = {}): Promise<NftablesProxy> =>
    NftablesProxy.open({ ...OPTIONS, ...options, entrance: network.entrance }, logger);
  const list = (): Promise<string> => network.run("nft", "list", "ruleset");

  beforeEach(async () => {
    network = await NetworkNamespace.open();
  });
  afterEach(() => network.close());

  it("apply() keeps the session affinity of a previous proxy", async () => {
    const before = await open();
    await before.apply(changeSettingRules(sticky));
    await before.close();
    const clients = "clients_1000_10.96.0.10_tcp_80_10.244.1.3_80";
    await network.run("nft", `add element ip sagong-test ${clients} { 10.0.0.7 }`);
    const next = await open();
    await next.apply(changeSettingRules(sticky));
    expect(await network.run("nft", `list set ip sagong-test ${clients}`)).toContain("10.0.0.7");
    await next.apply(changeSettingRules({ ...sticky, endpoints: endpoints.slice(0, 1) }));
    await next.apply(removalOf(sticky));
    await next.restore();
    expect(await list()).not.toContain("clients_");
  });

  it("restore() recreates deleted rules", async () => {
    const proxy = await open();
    await proxy.restore();
    expect(await list()).toBe("");
    await proxy.apply(changeSettingRules(sticky));
    const whole = await list();
    await proxy.restore();
    expect(await list()).toBe(whole);
    await network.run("nft", "flush", "ruleset");
    await proxy.restore();
    expect(await list()).toBe(whole);
    expect(warnings.splice(0)).toMatchObject([
      { message: "the nftables table was deleted: creating it again" },
    ]);
  });

  it("apply() does not wait for a process that is slow to start", async () => {
    const folder = mkdtempSync(`${tmpdir()}/sagong-nftables-`);
    const gate = `${folder}/closed`;
    const wait = `while [ -e ${gate} ]; do sleep 0.02; done; exec "$@"`;
    const entrance = [...network.entrance, "sh", "-c", wait, "sh"];
    const proxy = await NftablesProxy.open({ ...OPTIONS, entrance }, logger);
    const dns = { protocol: "UDP", port: 53 } as const;
    try {
      await proxy.apply(
        changeSettingRules(exampleRule("web", endpoints), exampleRule("dns", endpoints, dns)),
      );
      await proxy.apply(changeSettingRules(exampleRule("web", endpoints.slice(1))));
      writeFileSync(gate, "");
      const restored = proxy.restore();
      await proxy.apply(changeSettingRules(exampleRule("dns", endpoints.slice(1), dns)));
      await proxy.apply(changeSettingRules(exampleRule("web", endpoints.slice(0, 1))));
      const now = await network.run("nft", "list map ip sagong-test tcp_endpoints");
      expect(now).toContain("10.244.1.2");
      expect(now).not.toContain("10.244.1.3");
      await restored;
    } finally {
      rmSync(folder, { recursive: true });
      await proxy.close();
    }
  });

  it("raises the timeout of half-closed connections to an hour, and keeps a longer one", async () => {
    const setting = "/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_close_wait";
    const secondsAfterStart = async (): Promise<number> => {
      const proxy = await open();
      await proxy.apply(changeSettingRules(sticky));
      await proxy.close();
      return Number(await network.run("cat", setting));
    };
    expect(await secondsAfterStart()).toBe(3_600);
    await network.run("sh", "-c", `echo 7200 > ${setting}`);
    expect(await secondsAfterStart()).toBe(7_200);
  });

  it("apply() clears the stale flows of a failed change when the next change succeeds", async () => {
    const folder = mkdtempSync(`${tmpdir()}/sagong-nftables-`);
    const fault = `${folder}/fault`;
    const fail = `if [ "$1" = nft ] && [ -e ${fault} ]; then exit 1; fi; exec "$@"`;
    const entrance = [...network.entrance, "sh", "-c", fail, "sh"];
    const proxy = await NftablesProxy.open({ ...OPTIONS, entrance }, logger);
    const dns = exampleRule("dns", endpoints, { protocol: "UDP", port: 53 });
    const flow = "-p udp -s 10.0.0.7 -d 10.96.0.10 --sport 4000 --dport 53";
    const answer = "-r 10.244.1.3 -q 10.0.0.7 --reply-port-src 80 --reply-port-dst 4000";
    const create = `conntrack -I ${flow} ${answer} --timeout 600`.split(" ");
    try {
      writeFileSync(fault, "");
      await expect(proxy.apply(changeSettingRules(dns))).rejects.toThrow("Cannot change nftables");
      await expect(
        proxy.apply(changeSettingRules({ ...dns, endpoints: [], external: NOWHERE })),
      ).rejects.toThrow("Cannot change nftables");
      await network.run(...create);
      rmSync(fault);
      await proxy.apply(changeSettingRules());
      await vi.waitFor(async () =>
        expect(await network.run("conntrack", "-L", "-p", "udp")).not.toContain("10.244.1.3"),
      );
    } finally {
      rmSync(folder, { recursive: true });
      await proxy.close();
    }
  });

  it("close() keeps the rules unless cleanup on exit is enabled", async () => {
    const other = await open({ tableName: "other" });
    await other.apply(changeSettingRules(sticky));
    const proxy = await open({ cleanupOnExit: true });
    await proxy.apply(changeSettingRules(sticky));
    expect(await list()).toContain("table ip sagong-test ");
    await other.close();
    await proxy.close();
    expect(await list()).toContain("table ip other ");
    expect(await list()).not.toContain("sagong-test");
  });

  it("apply() reports endpoints that a loopback address cannot reach", async () => {
    const rule = exampleRule("web", endpoints, { clusterIp: "127.96.0.10" });
    const proxy = await open();
    const [fault = ""] = (await proxy.apply(changeSettingRules(rule))).values();
    expect(fault).toContain("expected net.ipv4.conf.all.route_localnet=1");
    await network.run("sysctl", "-q", "-w", "net.ipv4.conf.all.route_localnet=1");
    expect((await proxy.apply(changeSettingRules(rule))).size).toBe(0);
  });
});
