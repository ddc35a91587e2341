import { X509Certificate } from "node:crypto";
import { testAuthority } from "@sagong/rpc/testing";
import { describe, expect, it } from "vitest";
import { refusalOf } from "./certificate-rules.ts";
import { type HostResolver, checkPeerAddress } from "./check-peer-address.ts";

const AUTHORITY = testAuthority();
const issue = (names: Parameters<typeof AUTHORITY.issue>[0]): X509Certificate =>
  new X509Certificate(AUTHORITY.issue(names).cert);
const NOBODY = new Set<string>();

describe("refusalOf()", () => {
  const member = issue({ commonName: "m1", names: ["m1.example"], addresses: ["10.0.0.1"] });

  it("accepts any allowed name, and does not confuse common names with host names", () => {
    expect(refusalOf(member, {}, NOBODY)).toBeUndefined();
    expect(refusalOf(member, { allowedCommonNames: ["m2", "m1"] }, NOBODY)).toBeUndefined();
    expect(refusalOf(member, { allowedHostnames: ["x", "10.0.0.1"] }, NOBODY)).toBeUndefined();
    // A common name does not match as a host name, and vice versa.
    expect(refusalOf(member, { allowedCommonNames: ["m1.example"] }, NOBODY)).toBe(
      'client certificate authentication failed: its common name is "m1"',
    );
    expect(refusalOf(member, { allowedHostnames: ["m1", "m2"] }, NOBODY)).toBe(
      "client certificate authentication failed: it is for none of m1, m2",
    );
  });

  it("rejects a revoked certificate by its serial number", () => {
    const { serialNumber } = member;
    expect(refusalOf(member, {}, new Set([serialNumber]))).toBe(
      `certificate serial ${serialNumber} revoked`,
    );
  });
});

describe("checkPeerAddress()", () => {
  const names: HostResolver = {
    addressesOf: (name) =>
      name === "m1.example" ? Promise.resolve(["10.0.0.1"]) : Promise.reject(new Error("unknown")),
    namesOf: (address) =>
      address === "10.0.0.2" ? Promise.resolve(["a.b.pods.example."]) : Promise.resolve([]),
  };
  const by = (certificate: X509Certificate, address: string) =>
    checkPeerAddress({ certificate, address }, names);

  it("accepts a certificate with an IP SAN only from that IP, and a certificate without SANs from any IP", () => {
    expect(by(issue({ commonName: "m1" }), "10.0.0.9")).toBeUndefined();
    const addressed = issue({ addresses: ["10.0.0.1", "::1"] });
    expect(by(addressed, "10.0.0.1")).toBeUndefined();
    expect(by(addressed, "10.0.0.9")).toBe(
      "the certificate is valid for other addresses than 10.0.0.9",
    );
  });

  it("uses forward and reverse DNS lookups", async () => {
    const named = issue({ names: ["gone.example", "m1.example"], addresses: ["10.0.0.7"] });
    expect(await by(named, "10.0.0.1")).toBeUndefined();
    expect(await by(issue({ names: ["*.pods.example"] }), "10.0.0.2")).toBeUndefined();
    expect(await by(named, "10.0.0.2")).toBe(
      '"10.0.0.2" does not match any of DNSNames ["gone.example","m1.example"]',
    );
  });
});
