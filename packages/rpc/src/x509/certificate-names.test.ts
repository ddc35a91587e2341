import { generateKeyPairSync, X509Certificate } from "node:crypto";
import { describe, expect, it } from "vitest";
import { encodeName, writeCertificate } from "./certificate.ts";
import { matchesHost, namesOf } from "./certificate-names.ts";

const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
const SUBJECT = { commonName: "etcd.example", organization: "" };

function certificateFor(names: readonly string[], addresses: readonly string[]): X509Certificate {
  const dates = { notBeforeMs: Date.UTC(2026, 0, 1), notAfterMs: Date.UTC(2027, 0, 1) };
  const content = { subject: SUBJECT, publicKey, isAuthority: false, names, addresses, ...dates };
  const issuer = { name: encodeName(SUBJECT), keyId: undefined, privateKey };
  return new X509Certificate(writeCertificate(content, issuer));
}

describe("namesOf()", () => {
  it("returns each name exactly as it is in the certificate", () => {
    const sly = "a.example, DNS:b.example";
    expect(namesOf(certificateFor([sly, "*.c.example"], ["10.0.0.7", "::1"]))).toEqual({
      dnsNames: [sly, "*.c.example"],
      addresses: ["0a000007", `${"0".repeat(31)}1`],
    });
    expect(namesOf(certificateFor([], []))).toEqual({ dnsNames: [], addresses: [] });
  });
});

describe("matchesHost()", () => {
  const names = namesOf(
    certificateFor(["m1.example", "*.pods.example", "*.local"], ["10.0.0.7", "fe80::1"]),
  );

  it.each(["m1.example", "M1.Example.", "a.pods.example", "m1.local", "10.0.0.7", "[fe80:0::1]"])(
    "is true for %s",
    (host) => expect(matchesHost(names, host)).toBe(true),
  );

  it.each([
    "etcd.example",
    "pods.example",
    "a.b.pods.example",
    ".pods.example",
    "10.0.0.8",
    "::1",
    "",
  ])("is false for %j", (host) => expect(matchesHost(names, host)).toBe(false));
});
