/**
 * A certificate authority, stored as `ca.crt` and `ca.key` in a folder. Its certificate is renewed
 * before it expires. A renewal keeps the key and the name, so everything that the CA has signed
 * remains valid.
 */
import { type KeyObject, X509Certificate } from "node:crypto";
import { join } from "node:path";
import type { Clock } from "@sagong/base";
import {
  encodeName,
  type Issuer,
  keyIdentifier,
  type Subject,
  subjectKeyId,
  subjectName,
  writeCertificate,
} from "@sagong/rpc/x509";
import {
  generateKeys,
  keyText,
  PkiError,
  readCertificate,
  readKey,
  readPair,
  writeFile,
  writePair,
} from "./key-pair-files.ts";

export const DAY_MS = 86_400_000;
export const CA_DAYS = 3_650;
/**
 * A CA is renewed this many days before it expires. Nodes on other machines receive the new CA with
 * their next certificate, which can take up to a year.
 */
const RENEW_CA_DAYS = 730;

export interface Authority extends Issuer {
  readonly pem: string;
  readonly certificate: X509Certificate;
}

export interface RenewalOptions {
  readonly clock: Clock;
  /** Prints a sentence for the user after a CA was renewed. */
  readonly say?: ((sentence: string) => void) | undefined;
}

export interface Validity {
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

interface AuthorityOptions extends RenewalOptions {
  readonly subject: Subject;
}

export function openAuthority(dir: string, { clock, subject, say }: AuthorityOptions): Authority {
  const known = readAuthority(dir);
  if (known) {
    const lasts = Date.parse(known.certificate.validTo) - clock.wallMs() > RENEW_CA_DAYS * DAY_MS;
    if (lasts && !isFromFuture(known.certificate, clock)) return known;
    return renewAuthority(dir, { clock, say }) ?? known;
  }
  const { publicKey, privateKey } = generateKeys();
  const issuer = { name: encodeName(subject), keyId: keyIdentifier(publicKey), privateKey };
  const authority = signAuthority(issuer, publicKey, validityOf(CA_DAYS, clock));
  writePair(dir, "ca", { cert: authority.pem, key: keyText(privateKey) });
  return authority;
}

/**
 * Replaces the CA certificate in this folder with one that is valid for another ten years. The key
 * and the name stay the same, so all certificates that the CA has signed remain valid. Clients that
 * know only the old CA certificate trust new certificates until the old one expires. Returns
 * undefined if the folder has no CA, or if another authority signed the CA.
 */
export function renewAuthority(dir: string, { clock, say }: RenewalOptions): Authority | undefined {
  const known = readAuthority(dir);
  if (!known) return undefined;
  const { certificate: before, ...issuer } = known;
  const path = join(dir, "ca.crt");
  const isEarly = isFromFuture(before, clock);
  if (!before.checkIssued(before)) {
    const limit = isEarly ? `begins on ${before.validFrom}` : `ends on ${before.validTo}`;
    say?.(`${path} ${limit}. Replace it: another authority has signed it`);
    return undefined;
  }
  const renewed = signAuthority(issuer, before.publicKey, validityOf(CA_DAYS, clock, before));
  writeFile(path, renewed.pem, 0o644);
  say?.(
    isEarly
      ? `${path} is renewed, because it was not valid before ${before.validFrom}. Check this machine's clock, and replace copies of kubeconfigs`
      : `${path} is renewed until ${renewed.certificate.validTo}. Copies of it and of kubeconfigs work until ${before.validTo}: replace them before`,
  );
  return renewed;
}

/** Whether the certificate was made while the clock was ahead. No client accepts it yet. */
export function isFromFuture({ validFrom }: X509Certificate, clock: Clock): boolean {
  return Date.parse(validFrom) > clock.wallMs();
}

/**
 * Returns the validity period for a new certificate. If the old certificate is dated in the future,
 * the new one still expires later than the old one. The reason: the clock may be behind now, and
 * nodes accept a published CA only if it expires later.
 */
export function validityOf(days: number, clock: Clock, before?: X509Certificate): Validity {
  const nowMs = clock.wallMs();
  const leastMs = before && isFromFuture(before, clock) ? Date.parse(before.validTo) + DAY_MS : 0;
  return { notBeforeMs: nowMs - DAY_MS, notAfterMs: Math.max(nowMs + days * DAY_MS, leastMs) };
}

export function signAuthority(issuer: Issuer, publicKey: KeyObject, validity: Validity): Authority {
  const pem = writeCertificate(
    {
      subject: issuer.name,
      publicKey,
      keyId: issuer.keyId,
      ...validity,
      isAuthority: true,
      names: [],
      addresses: [],
    },
    issuer,
  );
  const { name, keyId, privateKey } = issuer;
  return { pem, certificate: new X509Certificate(pem), name, keyId, privateKey };
}

function readAuthority(dir: string): Authority | undefined {
  const known = readPair(dir, "ca");
  if (!known) return undefined;
  const certificate = readCertificate(dir, "ca", known);
  const privateKey = readKey(dir, "ca", known);
  if (!certificate.checkPrivateKey(privateKey)) {
    throw new PkiError(
      `Cannot use ${join(dir, "ca.key")}: it does not belong to ca.crt. Restore both files from the same copy`,
    );
  }
  return {
    pem: known.cert,
    certificate,
    name: subjectName(certificate),
    keyId: subjectKeyId(certificate),
    privateKey,
  };
}
