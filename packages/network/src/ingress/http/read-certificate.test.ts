import { generateKeyPairSync } from "node:crypto";
import { realClock } from "@sagong/base/real";
import { expect, it } from "vitest";
import { selfSignedPair } from "./certificates.ts";
import { findCertificateError } from "./read-certificate.ts";

const { cert, key } = selfSignedPair({ clock: realClock() });
const { privateKey } = generateKeyPairSync("ed25519");
const otherKey = privateKey.export({ type: "pkcs8", format: "pem" }).toString();

function errorOf(crt: string, privatePem: string): string | undefined {
  const data = { "tls.crt": btoa(crt), "tls.key": btoa(privatePem) };
  return findCertificateError({ metadata: {}, data });
}

it("accepts a certificate with its key, and names the field that is wrong", () => {
  expect(errorOf(cert, key)).toBeUndefined();
  expect(errorOf("nonsense", key)).toMatch(/^tls.crt is not valid/);
  expect(errorOf(cert, "")).toMatch(/^tls.key is not valid/);
  expect(errorOf(cert, otherKey)).toBe("tls.key does not belong to tls.crt");
});
