/**
 * Creates the certificates for `--auto-tls` and `--peer-auto-tls`. They are stored at the same
 * location as in etcd. They encrypt the connection, but do not prove the identity of the member.
 */
import { generateKeyPairSync, X509Certificate } from "node:crypto";
import { mkdirSync, readFileSync } from "node:fs";
import { replaceFile } from "@sagong/base/real";
import { isIP } from "node:net";
import { dirname } from "node:path";
import { type Clock, ifExistsSync, type Logger } from "@sagong/base";
import { encodeName, keyIdentifier, writeCertificate } from "@sagong/rpc/x509";

export interface SelfSignedFiles {
  readonly certFile: string;
  readonly keyFile: string;
  readonly validYears: number;
  /** Names and addresses of the member. */
  readonly hosts: readonly string[];
}

const YEAR_MS = 365 * 86_400_000;
/**
 * Fraction of the validity that remains when a certificate is renewed. For a one-year certificate,
 * this is one month.
 */
const RENEWED_AT = 1 / 12;
/** The clocks of other machines may be slow. */
const BACKDATE_MS = 300_000;
const SUBJECT = { commonName: "", organization: "etcd" };
/** Digital signature, key encipherment, and signatures of certificates and revocation lists. */
const USED_BITS = [0, 2, 5, 6];
const SERVER_AND_CLIENT = ["1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2"];

/** Creates certificate and key if there are none or if they expire soon. Returns the time of the next check. */
export function ensureSelfSigned(
  files: SelfSignedFiles,
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
): number {
  const known = renewalTimeOf(files);
  if (known !== undefined && clock.wallMs() < known) return known;
  const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const notBeforeMs = clock.wallMs() - BACKDATE_MS;
  const notAfterMs = clock.wallMs() + files.validYears * YEAR_MS;
  const hosts = [...new Set(files.hosts)].filter((host) => host !== "0.0.0.0" && host !== "::");
  const cert = writeCertificate(
    {
      subject: SUBJECT,
      publicKey,
      notBeforeMs,
      notAfterMs,
      isAuthority: true,
      usages: { bits: USED_BITS, purposes: SERVER_AND_CLIENT },
      names: hosts.filter((host) => isIP(host) === 0),
      addresses: hosts.filter((host) => isIP(host) !== 0),
    },
    { name: encodeName(SUBJECT), keyId: keyIdentifier(publicKey), privateKey },
  );
  mkdirSync(dirname(files.certFile), { recursive: true, mode: 0o700 });
  const key = privateKey.export({ type: "sec1", format: "pem" }).toString();
  replace(files.keyFile, key, 0o600);
  replace(files.certFile, cert, 0o644);
  logger.warn("created a self-signed certificate, which does not prove this member's identity", {
    file: files.certFile,
    until: new Date(notAfterMs).toISOString(),
  });
  return notAfterMs - RENEWED_AT * (notAfterMs - notBeforeMs);
}

/**
 * Returns undefined if one of the files is missing. If a file is unreadable, the code that uses it
 * reports the error.
 */
function renewalTimeOf({ certFile, keyFile }: SelfSignedFiles): number | undefined {
  return ifExistsSync(() => {
    readFileSync(keyFile);
    const { validFrom, validTo } = new X509Certificate(readFileSync(certFile));
    const endMs = Date.parse(validTo);
    return endMs - RENEWED_AT * (endMs - Date.parse(validFrom));
  });
}

function replace(path: string, text: string, mode: number): void {
  replaceFile(path, text, mode);
}
