import { asStored } from "@sagong/api/testing";
import { describe, expect, it } from "vitest";
import { podDomain, podHostname } from "./pod-hostname.ts";

const machine = {
  hostIp: "",
  hostname: "machine",
  names: { servers: [], domain: "cluster.local" },
};

describe("podHostname()", () => {
  it.each<[string, object, string]>([
    ["the pod's name", {}, "p"],
    ["spec.hostname", { hostname: "h" }, "h"],
    ["the machine's name with hostNetwork", { hostname: "h", hostNetwork: true }, "machine"],
    ["spec.hostnameOverride if that is set", { hostname: "h", hostnameOverride: "o" }, "o"],
    [
      "the FQDN if that is requested",
      { hostname: "h", subdomain: "s", setHostnameAsFQDN: true },
      "h.s.ns.svc.cluster.local",
    ],
  ])("is %s", (_what, spec, expected) => {
    const pod = asStored({
      metadata: { name: "p", namespace: "ns" },
      spec: { containers: [], ...spec },
    });
    expect(podHostname(pod, machine)).toBe(expected);
  });

  it("truncates a long name to a valid hostname", () => {
    const name = `${"x".repeat(62)}-y`;
    expect(podHostname(asStored({ metadata: { name } }), machine)).toBe("x".repeat(62));
  });
});

it("podDomain() ignores the subdomain when the host name is overridden", () => {
  const metadata = { name: "p", namespace: "ns" };
  const spec = { containers: [], subdomain: "s" };
  expect(podDomain({ metadata, spec }, "cluster.local")).toBe("s.ns.svc.cluster.local");
  const overridden = { metadata, spec: { ...spec, hostnameOverride: "o" } };
  expect(podDomain(overridden, "cluster.local")).toBeUndefined();
});
