/** A certificate authority for tests: issues certificates for any names, and revocation lists. */
import { generateKeyPairSync, X509Certificate } from "node:crypto";
import { encodeName, type Issuer, keyIdentifier, writeCertificate } from "../x509/certificate.ts";
import { writeRevocationList } from "../x509/write-revocation-list.ts";
import type { TestCertificate } from "./test-certificates.ts";

export interface TestAuthority {
  /** The authority's own certificate, in PEM format. */
  readonly ca: string;
  readonly issue: (names: TestNames) => TestCertificate;
  /** Creates an authority whose certificate this one has signed. */
  intermediate(commonName: string, notAfterMs?: number): TestAuthority;
  /** Creates a list that revokes these certificates, in PEM format. */
  revoke(...certificates: readonly TestCertificate[]): string;
}

export interface TestNames {
  readonly commonName?: string;
  readonly names?: readonly string[];
  readonly addresses?: readonly string[];
  readonly notBeforeMs?: number;
  /** Time at which the certificate expires. May be in the past. */
  readonly notAfterMs?: number;
}

const NOT_BEFORE_MS = Date.UTC(2020, 0, 1);
const NOT_AFTER_MS = Date.UTC(2119, 0, 1);
const NO_NAMES = { names: [], addresses: [] };

export function testAuthority(commonName = "test-ca"): TestAuthority {
  return createAuthority(commonName, { notAfterMs: NOT_AFTER_MS });
}

function createAuthority(
  commonName: string,
  { parent, notAfterMs }: { readonly parent?: Issuer; readonly notAfterMs: number },
): TestAuthority {
  const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const subject = { commonName, organization: "" };
  const issuer: Issuer = { name: encodeName(subject), keyId: keyIdentifier(publicKey), privateKey };
  const dates = { notBeforeMs: NOT_BEFORE_MS, notAfterMs: NOT_AFTER_MS };
  return {
    ca: writeCertificate(
      { subject, publicKey, isAuthority: true, ...NO_NAMES, ...dates, notAfterMs },
      parent ?? issuer,
    ),
    intermediate: (name, endMs = NOT_AFTER_MS) =>
      createAuthority(name, { parent: issuer, notAfterMs: endMs }),
    issue({ commonName: name = "", ...given }) {
      const pair = generateKeyPairSync("ec", { namedCurve: "P-256" });
      const content = {
        subject: { commonName: name, organization: "" },
        publicKey: pair.publicKey,
        isAuthority: false,
        ...NO_NAMES,
        ...dates,
        ...given,
      };
      const key = pair.privateKey.export({ type: "pkcs8", format: "pem" }).toString();
      return { cert: writeCertificate(content, issuer), key };
    },
    revoke(...certificates) {
      const serials = certificates.map(({ cert }) => new X509Certificate(cert).serialNumber);
      return writeRevocationList(serials, { atMs: NOT_BEFORE_MS, issuer });
    },
  };
}
