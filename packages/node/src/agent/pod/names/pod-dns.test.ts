import { describe, expect, it } from "vitest";
import { type ClusterDnsSettings, type PodDns, podDns } from "./pod-dns.ts";

const machine = { servers: ["192.0.2.53"], searches: ["office.example"], options: ["timeout:1"] };
const cluster = { servers: ["10.96.0.10"], domain: "cluster.local" };
const dns = (spec: object, names: ClusterDnsSettings = cluster): PodDns => {
  const metadata = { name: "web", namespace: "shop" };
  return podDns({ metadata, spec: { containers: [], ...spec } }, { cluster: names, machine });
};

const OF_CLUSTER = {
  servers: ["10.96.0.10"],
  searches: ["shop.svc.cluster.local", "svc.cluster.local", "cluster.local", "office.example"],
  options: ["ndots:5"],
};

describe("podDns", () => {
  it("puts the peers' search domain first for a pod with the names annotation", () => {
    const metadata = {
      namespace: "shop",
      uid: "u-1",
    };
    expect(
      podDns(
        { metadata },
        { cluster: { ...cluster, searches: ["u-1.peers.cluster.local"] }, machine },
      ).config.searches,
    ).toEqual(["u-1.peers.cluster.local", ...OF_CLUSTER.searches]);
  });

  it.each([
    ["uses the cluster's DNS by default", {}, OF_CLUSTER],
    ["uses the machine's servers with the policy Default", { dnsPolicy: "Default" }, machine],
    ["uses the machine's servers with hostNetwork", { hostNetwork: true }, machine],
    [
      "uses the cluster's DNS with ClusterFirstWithHostNet",
      { hostNetwork: true, dnsPolicy: "ClusterFirstWithHostNet" },
      OF_CLUSTER,
    ],
    [
      "uses only dnsConfig with the policy None",
      { dnsPolicy: "None", dnsConfig: { nameservers: ["192.0.2.1"] } },
      { servers: ["192.0.2.1"], searches: [], options: [] },
    ],
    [
      "merges dnsConfig without duplicates, and overrides options of the same name",
      {
        dnsConfig: {
          nameservers: ["10.96.0.10", "192.0.2.1"],
          searches: ["cluster.local", "my.example"],
          options: [{ name: "ndots", value: "2" }, { name: "edns0" }],
        },
      },
      {
        servers: ["10.96.0.10", "192.0.2.1"],
        searches: [...OF_CLUSTER.searches, "my.example"],
        options: ["ndots:2", "edns0"],
      },
    ],
  ])("%s", (_name, spec, expected) => {
    expect(dns(spec)).toEqual({ config: expected, omissions: [] });
  });

  it("uses the machine's servers if the cluster has no DNS", () => {
    expect(dns({}, { ...cluster, servers: [] }).config).toEqual(machine);
  });

  it("omits entries beyond the resolver's limits, and warns", () => {
    const nameservers = ["192.0.2.1", "192.0.2.2", "192.0.2.3"];
    const searches = Array.from({ length: 32 }, (_, i) => `${"x".repeat(60)}${i}.example`);
    const { config, omissions } = dns({ dnsConfig: { nameservers, searches } });
    expect(config.servers).toEqual(["10.96.0.10", "192.0.2.1", "192.0.2.2"]);
    expect(config.searches.join(" ").length).toBeLessThanOrEqual(2048);
    expect(omissions).toEqual([
      "Nameserver limits were exceeded, some nameservers have been omitted, the applied nameserver line is: 10.96.0.10 192.0.2.1 192.0.2.2",
      `Search Line limits were exceeded, some search paths have been omitted, the applied search line is: ${config.searches.join(" ")}`,
    ]);
  });
});
