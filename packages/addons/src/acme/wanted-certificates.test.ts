import type { Ingress } from "@sagong/api/gen/networking-v1";
import { describe, expect, it } from "vitest";
import { findWantedCertificates, type HostUsers } from "./wanted-certificates.ts";

const HOST = "shop.example.test";
const ASKS = { "kubernetes.io/tls-acme": "true" };

function ingress(namespace: string, hosts: string[], annotations: object = ASKS): Ingress {
  return {
    metadata: { namespace, name: "web", annotations: { ...annotations } },
    spec: { tls: [{ hosts, secretName: "tls" }] },
  };
}

/** The granted hosts by the key of their secret. */
function grant(users: Partial<HostUsers>): Record<string, readonly string[]> {
  const empty = { ingresses: [], gateways: [], routes: [], owners: new Map(), assigned: new Map() };
  const { certificates } = findWantedCertificates({ ...empty, isOurs: () => true, ...users });
  return Object.fromEntries([...certificates].map(([key, { hosts }]) => [key, hosts]));
}

describe("findWantedCertificates()", () => {
  const both = [ingress("a", [HOST]), ingress("b", [HOST])];

  it("joins the hosts of one secret, without wildcards and local names", () => {
    const ingresses = [ingress("a", [HOST, "*.a.test"]), ingress("a", ["B.test", "b.localhost"])];
    expect(grant({ ingresses })).toEqual({ "a/tls": ["b.test", HOST] });
  });

  it("ignores objects of cert-manager and of other classes", () => {
    const annotations = { ...ASKS, "cert-manager.io/cluster-issuer": "own" };
    expect(grant({ ingresses: [ingress("a", [HOST], annotations)] })).toEqual({});
    expect(grant({ ingresses: both, isOurs: () => false })).toEqual({});
  });

  it.each([HOST, "*.example.test"])("refuses a host if another namespace uses %s", (used) => {
    const ingresses = [ingress("a", [HOST]), ingress("b", [used], {})];
    expect(grant({ ingresses })).toEqual({ "a/tls": [] });
  });

  it("counts a route's hosts for the namespace of its gateway", () => {
    const grantWithRouteTo = (namespace: string) => {
      const spec = { hostnames: [HOST], parentRefs: [{ namespace, name: "gateway" }] };
      const routes = [{ metadata: { namespace: "b" }, spec }];
      return grant({ ingresses: [ingress("a", [HOST])], routes });
    };
    expect(grantWithRouteTo("a")).toEqual({ "a/tls": [HOST] });
    expect(grantWithRouteTo("b")).toEqual({ "a/tls": [] });
  });

  it("leaves a host with its owner while the owner uses it", () => {
    const owners = new Map([[HOST, "b"]]);
    expect(grant({ ingresses: both, owners })).toEqual({ "a/tls": [], "b/tls": [HOST] });
    expect(grant({ ingresses: both.slice(0, 1), owners })).toEqual({ "a/tls": [HOST] });
  });

  it("lets the administrator assign a host", () => {
    const [owners, assigned] = [new Map([[HOST, "b"]]), new Map([[HOST, "a"]])];
    expect(grant({ ingresses: both, owners, assigned })).toEqual({ "a/tls": [HOST], "b/tls": [] });
  });

  it("grants a namespace at most 100 hosts", () => {
    const hosts = Array.from({ length: 101 }, (_, i) => `h${i}.test`);
    expect(grant({ ingresses: [ingress("a", hosts)] })["a/tls"]).toHaveLength(100);
  });
});
