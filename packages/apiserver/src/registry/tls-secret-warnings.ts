/** Checks that a TLS secret has a certificate with its key. The texts are those of Go's crypto/tls. */
import { createPrivateKey, X509Certificate } from "node:crypto";
import type { Secret } from "@sagong/api/gen/core-v1";
import { errorText } from "@sagong/base";

export function tlsSecretWarnings({ type, data = {} }: Secret): string[] {
  if (type !== "kubernetes.io/tls") return [];
  const certificate = Buffer.from(data["tls.crt"] ?? "", "base64").toString("latin1");
  const key = Buffer.from(data["tls.key"] ?? "", "base64").toString("latin1");
  const fault = findMissingBlock(certificate, key) ?? findMismatch(certificate, key);
  return fault === undefined ? [] : [`tls: ${fault}`];
}

function findMissingBlock(certificate: string, key: string): string | undefined {
  if (!certificate.includes("-----BEGIN "))
    return "failed to find any PEM data in certificate input";
  if (!certificate.includes("-----BEGIN CERTIFICATE-----"))
    return certificate.includes("PRIVATE KEY-----")
      ? "failed to find certificate PEM data in certificate input, but did find a private key; PEM inputs may have been switched"
      : 'failed to find "CERTIFICATE" PEM block in certificate input';
  if (!key.includes("-----BEGIN ")) return "failed to find any PEM data in key input";
  if (key.includes("PRIVATE KEY-----")) return undefined;
  return key.includes("-----BEGIN CERTIFICATE-----")
    ? "found a certificate rather than a key in the PEM for the private key"
    : 'failed to find PEM block with type ending in "PRIVATE KEY" in key input';
}

function findMismatch(certificate: string, key: string): string | undefined {
  try {
    // Without a passphrase, OpenSSL could ask the terminal for that of an encrypted key.
    const privateKey = createPrivateKey({ key, passphrase: "" });
    const isPair = new X509Certificate(certificate).checkPrivateKey(privateKey);
    return isPair ? undefined : "private key does not match public key";
  } catch (error) {
    return `failed to parse the certificate or the private key: ${errorText(error)}`;
  }
}
