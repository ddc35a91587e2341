/**
 * The certificates of webhooks. A dedicated CA signs them, and only the webhook configurations
 * trust it. The CA and the certificates are renewed before they expire. The CA keeps its key, so
 * old and new certificates work together. Pure, except for new keys.
 */
import {
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  X509Certificate,
} from "node:crypto";
import type { Clock } from "@sagong/base";
import { encodeName, type Issuer, keyIdentifier, writeCertificate } from "@sagong/rpc/x509";

/** Keys and certificates in PEM format. The field names are the keys in the secret. */
export interface WebhookCertificates {
  readonly "ca.crt": string;
  readonly "ca.key": string;
  readonly "tls.crt": string;
  readonly "tls.key": string;
}

export interface CertificateOptions {
  readonly clock: Clock;
  /** Host names and addresses of the server. */
  readonly names?: readonly string[];
  readonly addresses?: readonly string[];
}

const DAY_MS = 86_400_000;
const AUTHORITY_DAYS = 3_650;
const SERVER_DAYS = 365;
/** The authority must outlive each certificate that it signs. */
const RENEW_AUTHORITY_DAYS = 2 * SERVER_DAYS;
const RENEW_SERVER_DAYS = 60;

/** Returns certificates equal to `known` if none of them needs renewal. */
export function ensureCertificates(
  known: WebhookCertificates | undefined,
  { clock, names = [], addresses = [] }: CertificateOptions,
): WebhookCertificates {
  const daysLeft = (pem: string): number => {
    const { validFrom, validTo } = new X509Certificate(pem);
    // A certificate that was made while the clock was ahead is not valid yet.
    if (Date.parse(validFrom) > clock.wallMs()) return 0;
    return (Date.parse(validTo) - clock.wallMs()) / DAY_MS;
  };
  const isTrusted = known && daysLeft(known["ca.crt"]) > RENEW_AUTHORITY_DAYS;
  if (isTrusted && daysLeft(known["tls.crt"]) > RENEW_SERVER_DAYS) return known;
  const authorityKey = known?.["ca.key"] ?? newKey();
  const issuer = issuerOf(authorityKey);
  const notBeforeMs = clock.wallMs() - DAY_MS;
  const authority = isTrusted
    ? known["ca.crt"]
    : writeCertificate(
        {
          subject: issuer.name,
          publicKey: createPublicKey(authorityKey),
          keyId: issuer.keyId,
          notBeforeMs,
          notAfterMs: clock.wallMs() + AUTHORITY_DAYS * DAY_MS,
          isAuthority: true,
          names: [],
          addresses: [],
        },
        issuer,
      );
  const key = newKey();
  const certificate = writeCertificate(
    {
      subject: { commonName: names[0] ?? "webhook", organization: "" },
      publicKey: createPublicKey(key),
      notBeforeMs,
      notAfterMs: clock.wallMs() + SERVER_DAYS * DAY_MS,
      isAuthority: false,
      names,
      addresses,
    },
    issuer,
  );
  return { "ca.crt": authority, "ca.key": authorityKey, "tls.crt": certificate, "tls.key": key };
}

function issuerOf(key: string): Issuer {
  const name = encodeName({ commonName: "webhooks", organization: "sagong" });
  return { name, keyId: keyIdentifier(createPublicKey(key)), privateKey: createPrivateKey(key) };
}

function newKey(): string {
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  return privateKey.export({ type: "pkcs8", format: "pem" }).toString();
}
