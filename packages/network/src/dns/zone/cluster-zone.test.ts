import type { Service } from "@sagong/api/gen/core-v1";
import type { Endpoint, EndpointSlice } from "@sagong/api/gen/discovery-v1";
import { describe, expect, it } from "vitest";
import { ClusterZone } from "./cluster-zone.ts";
import type { Directory } from "./directory.ts";
import { reverseName } from "./reverse-name.ts";

const web: Service = {
  metadata: { namespace: "shop", name: "web" },
  spec: {
    type: "ClusterIP",
    clusterIP: "10.96.0.10",
    clusterIPs: ["10.96.0.10", "fd00::a"],
    ports: [{ name: "http", protocol: "TCP", port: 80 }, { port: 9000 }],
  },
};
const db: Service = {
  metadata: { namespace: "shop", name: "db" },
  spec: { clusterIP: "None", ports: [{ name: "sql", protocol: "TCP", port: 5432 }] },
};
const shop: Service = {
  metadata: { namespace: "shop", name: "outside" },
  spec: { type: "ExternalName", externalName: "api.example.com." },
};

function createEndpointSlice(service: Service, endpoints: readonly Endpoint[]): EndpointSlice {
  const { namespace, name = "" } = service.metadata;
  return {
    metadata: { namespace, name: `${name}-1`, labels: { "kubernetes.io/service-name": name } },
    addressType: "IPv4",
    ports: [{ name: "sql", protocol: "TCP", port: 5432 }],
    endpoints,
  };
}

const slices = [
  createEndpointSlice(web, [{ addresses: ["127.64.0.9"] }]),
  createEndpointSlice(db, [
    { addresses: ["127.64.0.1"], hostname: "db-0", conditions: { ready: true } },
    { addresses: ["127.64.0.2"] },
    { addresses: ["127.64.0.3"], hostname: "db-2", conditions: { ready: false } },
  ]),
];

/**
 * Builds a zone for these services. It scans all objects instead of using an index, which gives the
 * same results.
 */
function zoneOf(services: readonly Service[]): ClusterZone {
  const isAt = (addresses: readonly string[], name: string): boolean =>
    addresses.some((address) => reverseName(address) === name);
  const directory: Directory = {
    service: (namespace, name) =>
      services.find(({ metadata }) => metadata.namespace === namespace && metadata.name === name),
    slicesOf: (_namespace, service) =>
      slices.filter(({ metadata }) => metadata.labels?.["kubernetes.io/service-name"] === service),
    hasService: (namespace) => services.some(({ metadata }) => metadata.namespace === namespace),
    hasPod: (namespace, address = "127.64.0.1") =>
      namespace === "shop" && ["127.64.0.1", "fd00::1"].includes(address),
    servicesAt: (name) => services.filter(({ spec }) => isAt(spec?.clusterIPs ?? [], name)),
    slicesAt: (name) =>
      slices.filter(({ endpoints }) =>
        isAt(
          endpoints.flatMap((one) => one.addresses),
          name,
        ),
      ),
  };
  return new ClusterZone("cluster.local", directory);
}

const zone = zoneOf([web, db, shop]);
const isAddress = (record: string): boolean => record.startsWith("A");
/** The records of a name in the form `TYPE data`. Empty for a name that only has subdomains. */
const records = (name: string): readonly string[] | undefined =>
  zone.recordsOf(name)?.map(({ type, data }) => {
    if (type !== "SRV") return `${type} ${typeof data === "string" ? data : JSON.stringify(data)}`;
    return `SRV ${data.priority} ${data.weight} ${data.port} ${data.target}`;
  });

describe("ClusterZone", () => {
  it("returns a service's cluster IPs of both families", () => {
    const addresses = records("web.shop.svc.cluster.local")?.filter(isAddress);
    expect(addresses).toEqual(["A 10.96.0.10", "AAAA fd00::a"]);
    expect(zone.recordsOf("web.shop.svc.cluster.local")?.[0]).toEqual({
      name: "web.shop.svc.cluster.local",
      ttl: 5,
      type: "A",
      data: "10.96.0.10",
    });
  });

  it("resolves a headless service to all ready pods, and a pod's hostname to that pod", () => {
    const addresses = (name: string) =>
      records(`${name}.shop.svc.cluster.local`)?.filter(isAddress);
    expect(addresses("db")).toEqual(["A 127.64.0.1", "A 127.64.0.2"]);
    expect(addresses("db-0.db")).toEqual(["A 127.64.0.1"]);
    expect(addresses("127-64-0-2.db")).toEqual(["A 127.64.0.2"]);
    expect(records("db-2.db.shop.svc.cluster.local")).toBeUndefined();
  });

  it("returns SRV records for named ports", () => {
    expect(records("_http._tcp.web.shop.svc.cluster.local")).toEqual([
      "SRV 0 100 80 web.shop.svc.cluster.local",
    ]);
    expect(records("_sql._tcp.db.shop.svc.cluster.local")).toEqual([
      "SRV 0 50 5432 db-0.db.shop.svc.cluster.local",
      "SRV 0 50 5432 127-64-0-2.db.shop.svc.cluster.local",
    ]);
    expect(records("_http._udp.web.shop.svc.cluster.local")).toBeUndefined();
  });

  it("returns all ports of a service or endpoint if the query names no port", () => {
    const ports = (name: string) =>
      records(`${name}.shop.svc.cluster.local`)?.filter((record) => !isAddress(record));
    expect(ports("web")).toEqual([
      "SRV 0 50 80 web.shop.svc.cluster.local",
      "SRV 0 50 9000 web.shop.svc.cluster.local",
    ]);
    expect(ports("db")).toEqual([
      "SRV 0 50 5432 db-0.db.shop.svc.cluster.local",
      "SRV 0 50 5432 127-64-0-2.db.shop.svc.cluster.local",
    ]);
    expect(ports("db-0.db")).toEqual(["SRV 0 100 5432 db-0.db.shop.svc.cluster.local"]);
    expect(ports("outside")).toEqual(["CNAME api.example.com"]);
  });

  it("returns PTR records for services, and for pods of headless services", () => {
    expect(records("10.0.96.10.in-addr.arpa")).toEqual(["PTR web.shop.svc.cluster.local"]);
    expect(records(reverseName("fd00::a") ?? "")).toEqual(["PTR web.shop.svc.cluster.local"]);
    expect(records("1.0.64.127.in-addr.arpa")).toEqual(["PTR db-0.db.shop.svc.cluster.local"]);
    expect(records("9.0.64.127.in-addr.arpa")).toBeUndefined();
    expect(records("3.0.64.127.in-addr.arpa")).toBeUndefined();
  });

  it("returns a CNAME for an ExternalName service", () => {
    expect(records("outside.shop.svc.cluster.local")).toEqual(["CNAME api.example.com"]);
  });

  it("resolves a pod's dashed IP name only if such a pod exists", () => {
    expect(records("127-64-0-1.shop.pod.cluster.local")).toEqual(["A 127.64.0.1"]);
    expect(records("fd00--1.shop.pod.cluster.local")).toEqual(["AAAA fd00::1"]);
    expect(records("127-64-0-7.shop.pod.cluster.local")).toBeUndefined();
    expect(records("web.shop.pod.cluster.local")).toBeUndefined();
  });

  it("distinguishes a name that only has subdomains from a name that does not exist", () => {
    const isThere = (name: string): boolean => records(`${name}.cluster.local`) !== undefined;
    const parents = ["svc", "pod", "shop.svc", "shop.pod", "_tcp.web.shop.svc"];
    expect(parents.filter(isThere)).toEqual(parents);
    expect(parents.flatMap((name) => records(`${name}.cluster.local`))).toEqual([]);
    const others = [
      "x",
      "none.svc",
      "none.pod",
      "api.shop.svc",
      "_udp.web.shop.svc",
      "a.b.web.shop.svc",
    ];
    expect(others.filter(isThere)).toEqual([]);
    expect(records("example.com")).toBeUndefined();
  });

  it("knows the zones for which it is authoritative", () => {
    expect(zone.zoneOf("x.cluster.local")).toBe("cluster.local");
    expect(zone.zoneOf("xcluster.local")).toBeUndefined();
    expect(zone.zoneOf("7.0.64.127.in-addr.arpa")).toBe("127.in-addr.arpa");
    expect(zone.zoneOf("7.0.96.10.in-addr.arpa")).toBeUndefined();
  });

  it("serves its dns-version and SOA records", () => {
    expect(records("dns-version.cluster.local")).toEqual(['TXT ["1.1.0"]']);
    expect(zone.recordsOf("cluster.local")).toEqual([zone.authorityRecord("cluster.local")]);
  });
});
