/** Reads PEM text from users. As in Go, text between blocks is ignored. */
import { X509Certificate } from "node:crypto";
import { pemText } from "@sagong/rpc/x509";

export interface PemBlock {
  readonly type: string;
  readonly hasHeaders: boolean;
  readonly der: Buffer;
}

export function pemBlocks(text: string): readonly PemBlock[] {
  const [, ...parts] = text.split(/^-----BEGIN /m);
  return parts.flatMap((part) => {
    const [, type, body = ""] = /^([\w ]+)-----([^]*?)\n-----END \1-----/.exec(part) ?? [];
    if (type === undefined) return [];
    return { type, hasHeaders: body.includes(":"), der: Buffer.from(body, "base64") };
  });
}

/** Returns undefined if the block is not a valid certificate. */
export function parseCertificate({ der }: PemBlock): X509Certificate | undefined {
  try {
    const certificate = new X509Certificate(der);
    // Node also accepts trailing bytes, and parses the key only on access.
    return certificate.raw.equals(der) && certificate.publicKey ? certificate : undefined;
  } catch {
    return undefined; // Callers report the block. OpenSSL's message does not help users.
  }
}

/** Removes comments and repeated certificates. Keeps the order. */
export function normalizeCertificates(text: string): string {
  return [...new Set(pemBlocks(text).map(({ der }) => pemText("CERTIFICATE", der)))].join("");
}
