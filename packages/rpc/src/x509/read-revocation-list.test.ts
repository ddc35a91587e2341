import { X509Certificate } from "node:crypto";
import { describe, expect, it } from "vitest";
import { testAuthority } from "../testing/test-authority.ts";
import { readRevokedSerials } from "./read-revocation-list.ts";

/** Output of `openssl ca -gencrl`: a list that revokes serial number 10, and an empty list. */
const OF_OPENSSL = `-----BEGIN X509 CRL-----
MIG6MGICAQEwCgYIKoZIzj0EAwIwDTELMAkGA1UEAwwCY2EXDTI2MTIyMDExMDAx
OVoXDTI3MDExOTExMDAxOVowFDASAgEKFw0yNjEyMjAxMTAwMTlaoA4wDDAKBgNV
HRQEAwIBAjAKBggqhkjOPQQDAgNIADBFAiEAplfHBLXqxq3Ob26mW/qu46ypRdE6
1kIGHghxiHpv2UACIGqr69UFPBfda3nR7327s+a+5mILB+HhlYeSsWDhWdug
-----END X509 CRL-----
`;
const EMPTY = `-----BEGIN X509 CRL-----
MIGlMEwCAQEwCgYIKoZIzj0EAwIwDTELMAkGA1UEAwwCY2EXDTI2MTIyMDExMDAx
OVoXDTI3MDExOTExMDAxOVqgDjAMMAoGA1UdFAQDAgEBMAoGCCqGSM49BAMCA0kA
MEYCIQCOcJ2l8fP0NUW5V1punwVNxeP2dtibbBM6TljQT232YQIhAO7AqS7zjsQx
hDxaNzwSUZLiu89OwDShVO/yFXWGK5vi
-----END X509 CRL-----
`;

const serials = (text: string): string[] => [...readRevokedSerials(Buffer.from(text))];

describe("readRevokedSerials()", () => {
  it("reads one or several OpenSSL CRLs, in PEM and DER", () => {
    expect(serials(OF_OPENSSL)).toEqual(["0A"]);
    expect(serials(EMPTY)).toEqual([]);
    expect(serials(`${EMPTY}\n${OF_OPENSSL}`)).toEqual(["0A"]);
    const der = Buffer.from(OF_OPENSSL.replaceAll(/-----.+-----/g, ""), "base64");
    expect([...readRevokedSerials(der)]).toEqual(["0A"]);
  });

  it("formats serial numbers as Node.js does", () => {
    const authority = testAuthority();
    const certificates = Array.from({ length: 5 }, () => authority.issue({}));
    const numbers = certificates.map(({ cert }) => new X509Certificate(cert).serialNumber);
    expect(serials(authority.revoke(...certificates))).toEqual(numbers);
  });

  it.each(["", "none", OF_OPENSSL.slice(0, 200), testAuthority().ca])("refuses %j", (text) => {
    expect(() => serials(text)).toThrow("it is not a certificate revocation list");
  });

  it("rejects a DER certificate, which is not a CRL", () => {
    expect(() => readRevokedSerials(new X509Certificate(testAuthority().ca).raw)).toThrow(
      "it is not a certificate revocation list",
    );
  });
});
