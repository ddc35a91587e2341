/**
 * Converts the Go names that etcd uses for TLS versions and ciphers to the Node and OpenSSL names.
 */
import { getCiphers, type SecureVersion } from "node:tls";
import type { TlsProtocol } from "@sagong/rpc";

const VERSIONS: ReadonlyMap<string, SecureVersion> = new Map([
  ["TLS1.2", "TLSv1.2"],
  ["TLS1.3", "TLSv1.3"],
]);

/** The ciphers of TLS 1.3. Go does not allow a choice among them. */
const SUITES_1_3 = [
  "TLS_AES_128_GCM_SHA256",
  "TLS_AES_256_GCM_SHA384",
  "TLS_CHACHA20_POLY1305_SHA256",
];

const SUITES: ReadonlyMap<string, string> = new Map([
  ["TLS_RSA_WITH_RC4_128_SHA", "RC4-SHA"],
  ["TLS_RSA_WITH_3DES_EDE_CBC_SHA", "DES-CBC3-SHA"],
  ["TLS_RSA_WITH_AES_128_CBC_SHA", "AES128-SHA"],
  ["TLS_RSA_WITH_AES_256_CBC_SHA", "AES256-SHA"],
  ["TLS_RSA_WITH_AES_128_CBC_SHA256", "AES128-SHA256"],
  ["TLS_RSA_WITH_AES_128_GCM_SHA256", "AES128-GCM-SHA256"],
  ["TLS_RSA_WITH_AES_256_GCM_SHA384", "AES256-GCM-SHA384"],
  ["TLS_ECDHE_ECDSA_WITH_RC4_128_SHA", "ECDHE-ECDSA-RC4-SHA"],
  ["TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA", "ECDHE-ECDSA-AES128-SHA"],
  ["TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA", "ECDHE-ECDSA-AES256-SHA"],
  ["TLS_ECDHE_RSA_WITH_RC4_128_SHA", "ECDHE-RSA-RC4-SHA"],
  ["TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA", "ECDHE-RSA-DES-CBC3-SHA"],
  ["TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA", "ECDHE-RSA-AES128-SHA"],
  ["TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA", "ECDHE-RSA-AES256-SHA"],
  ["TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256", "ECDHE-ECDSA-AES128-SHA256"],
  ["TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256", "ECDHE-RSA-AES128-SHA256"],
  ["TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", "ECDHE-RSA-AES128-GCM-SHA256"],
  ["TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256", "ECDHE-ECDSA-AES128-GCM-SHA256"],
  ["TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384", "ECDHE-RSA-AES256-GCM-SHA384"],
  ["TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384", "ECDHE-ECDSA-AES256-GCM-SHA384"],
  ["TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256", "ECDHE-RSA-CHACHA20-POLY1305"],
  ["TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256", "ECDHE-ECDSA-CHACHA20-POLY1305"],
  ["TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305", "ECDHE-RSA-CHACHA20-POLY1305"],
  ["TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305", "ECDHE-ECDSA-CHACHA20-POLY1305"],
]);

interface GoTlsNames {
  /** An empty text leaves the choice to the library. */
  readonly minVersion: string;
  readonly maxVersion: string;
  readonly cipherSuites: readonly string[];
}

/** Throws an error with etcd's text if a name is unknown or if no cipher would remain. */
export function tlsProtocol({ minVersion, maxVersion, cipherSuites }: GoTlsNames): TlsProtocol {
  const [least, most] = [versionOf(minVersion) ?? "TLSv1.2", versionOf(maxVersion)];
  if (most !== undefined && least > most) {
    throw new Error(`min version (${minVersion}) is greater than max version (${maxVersion})`);
  }
  if (least === "TLSv1.3" && cipherSuites.length > 0) {
    throw new Error("cipher suites cannot be configured when only TLS1.3 is enabled");
  }
  return {
    minVersion: least,
    ...(most === undefined ? {} : { maxVersion: most }),
    ...(cipherSuites.length === 0 ? {} : { ciphers: ciphersOf(cipherSuites) }),
  };
}

function versionOf(name: string): SecureVersion | undefined {
  const version = VERSIONS.get(name);
  if (version !== undefined || name === "") return version;
  throw new Error(`unexpected TLS version "${name}" (must be one of: TLS1.2, TLS1.3)`);
}

function ciphersOf(suites: readonly string[]): string {
  for (const name of suites) {
    if (SUITES.has(name) || SUITES_1_3.includes(name)) continue;
    throw new Error(`unexpected TLS cipher suite "${name}"`);
  }
  const older = suites.flatMap((name) => SUITES.get(name) ?? []);
  // Without older ciphers, only TLS 1.3 is used, as in etcd.
  if (older.length === 0) return SUITES_1_3.join(":");
  const available = new Set(getCiphers());
  const left = older.filter((name) => available.has(name.toLowerCase()));
  if (left.length > 0) return left.join(":");
  throw new Error(
    `none of the TLS cipher suites ${suites.join(",")} is secure enough to be supported`,
  );
}
