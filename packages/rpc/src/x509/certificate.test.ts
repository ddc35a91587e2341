import { generateKeyPairSync, X509Certificate } from "node:crypto";
import { describe, expect, it } from "vitest";
import {
  type CertificateContent,
  encodeName,
  keyIdentifier,
  subjectKeyId,
  subjectName,
  writeCertificate,
} from "./certificate.ts";

const SUBJECT = { commonName: "뗏목", organization: "system:nodes" };
const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });

const ISSUER = {
  name: encodeName({ commonName: "ca", organization: "" }),
  keyId: Uint8Array.of(1, 2, 3),
  privateKey,
};

function write(content: Partial<CertificateContent> = {}): X509Certificate {
  const pem = writeCertificate(
    {
      subject: SUBJECT,
      publicKey,
      notBeforeMs: Date.UTC(2026, 0, 1),
      notAfterMs: Date.UTC(2027, 11, 31, 23, 59, 58),
      isAuthority: false,
      names: [],
      addresses: [],
      ...content,
    },
    ISSUER,
  );
  return new X509Certificate(pem);
}

describe("writeCertificate()", () => {
  it("writes a signed certificate with the given fields", () => {
    const certificate = write();
    expect(certificate.subject).toBe("O=system:nodes\nCN=뗏목");
    expect(certificate.issuer).toBe("CN=ca");
    expect(certificate.validFrom).toBe("Jan  1 00:00:00 2026 GMT");
    expect(certificate.validTo).toBe("Dec 31 23:59:58 2027 GMT");
    expect(certificate.ca).toBe(false);
    expect(certificate.keyUsage).toEqual(["1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2"]);
    expect(certificate.verify(publicKey)).toBe(true);
    expect(write({ isAuthority: true }).ca).toBe(true);
  });

  it("gives each certificate a unique serial number", () => {
    const numbers = Array.from({ length: 20 }, () => write().serialNumber);
    expect(new Set(numbers).size).toBe(20);
    for (const number of numbers) expect(number).toMatch(/^[4-7][0-9A-F]{31}$/);
  });

  it("encodes years from 2050 with four digits", () => {
    expect(write({ notAfterMs: Date.UTC(2049, 11, 31) }).validTo).toBe("Dec 31 00:00:00 2049 GMT");
    expect(write({ notAfterMs: Date.UTC(2051, 6, 1) }).validTo).toBe("Jul  1 00:00:00 2051 GMT");
  });

  it.each(["10.96.0.1", "::1", "::", "fe80::1:2", "2001:db8:1:2:3:4:5:6", "::ffff:10.0.0.1"])(
    "includes the address %s",
    (address) => {
      const certificate = write({ names: ["node-1"], addresses: [address] });
      expect(certificate.checkIP(address)).toBe(address);
      expect(certificate.checkIP("10.0.0.9")).toBeUndefined();
      expect(certificate.checkHost("node-1")).toBe("node-1");
    },
  );
});

it("subjectName() and subjectKeyId() return the values that were written", () => {
  const certificate = write();
  expect(Buffer.from(subjectName(certificate))).toEqual(Buffer.from(encodeName(SUBJECT)));
  expect(Buffer.from(subjectKeyId(certificate) ?? [])).toEqual(keyIdentifier(publicKey));
});
