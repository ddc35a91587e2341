/** The TLS flags for either clients or peers. The two sets of flags differ only in their prefix. */
import { join } from "node:path";
import { ConfigError } from "../flag-group.ts";

type Prefix = "" | "peer-";
export type TlsSide = "client" | "peer";

export type TlsFlags = {
  readonly [
    Name in
      | `${Prefix}${"cert-file" | "key-file" | "trusted-ca-file" | "client-cert-file" | "client-key-file"}`
      | `${TlsSide}-crl-file`
  ]: string | undefined;
} & {
  readonly [Name in `${Prefix}${"client-cert-auth" | "auto-tls"}`]: boolean;
} & {
  readonly [Name in `${TlsSide}-cert-allowed-${"cn" | "hostname"}`]: readonly string[];
} & {
  readonly "peer-skip-client-san-verification": boolean;
  readonly "self-signed-cert-validity": number;
};

/** PEM files, and the rules for accepting valid certificates. The files are read again for each connection. */
export interface TlsFiles {
  readonly certFile: string;
  readonly keyFile: string;
  /**
   * The CA that must have signed the other side's certificate. If set, a server rejects TLS clients
   * that have no certificate, as in etcd. If unset, a client trusts the usual public CAs.
   */
  readonly trustedCaFile?: string | undefined;
  /** The certificate that a member uses as a client of its peers, instead of `certFile` and `keyFile`. */
  readonly clientCertFile?: string | undefined;
  readonly clientKeyFile?: string | undefined;
  /** A list of revoked certificates, PEM or DER. */
  readonly crlFile?: string | undefined;
  /** The certificate's common name must be one of these. */
  readonly allowedCommonNames?: readonly string[] | undefined;
  /** The certificate must be valid for one of these names or addresses. */
  readonly allowedHostnames?: readonly string[] | undefined;
  /** Accepts peers whose certificates are not valid for their source address. */
  readonly skipsSourceCheck?: boolean | undefined;
  /**
   * If set, the member creates a self-signed certificate and key, valid for this many years. It
   * renews them before they expire.
   */
  readonly selfSignedYears?: number | undefined;
}

/** Maximum validity. A later expiry date would not fit the usual date format of certificates. */
const SELF_SIGNED_YEARS_MAX = 100;

/**
 * Returns undefined if no certificate is given and none has to be generated. Throws `ConfigError`.
 */
export function tlsFilesOf(flags: TlsFlags, side: TlsSide, dataDir: string): TlsFiles | undefined {
  const prefix = side === "client" ? "" : "peer-";
  const certFile = flags[`${prefix}cert-file`];
  const keyFile = flags[`${prefix}key-file`];
  const trustedCaFile = flags[`${prefix}trusted-ca-file`];
  const rules = { trustedCaFile, ...rulesOf(flags, side), ...clientPairOf(flags, prefix) };
  const restriction = restrictionOf(flags, side);
  if (restriction !== undefined && trustedCaFile === undefined) {
    throw new ConfigError(
      `--${restriction} needs --${prefix}trusted-ca-file; to accept everybody, remove --${restriction}`,
    );
  }
  if (certFile !== undefined && keyFile !== undefined) return { certFile, keyFile, ...rules };
  if ((certFile ?? keyFile ?? trustedCaFile) === undefined) {
    return flags[`${prefix}auto-tls`] ? selfSignedFiles(flags, side, dataDir) : undefined;
  }
  throw new ConfigError(
    `--${prefix}cert-file and --${prefix}key-file must both be present ` +
      `[cert: ${certFile ?? ""}, key: ${keyFile ?? ""}]`,
  );
}

/** Returns the name of a flag that restricts who may connect, if one is set. */
export function restrictionOf(flags: TlsFlags, side: TlsSide): string | undefined {
  const names = [
    side === "client" ? "client-cert-auth" : "peer-client-cert-auth",
    `${side}-cert-allowed-cn`,
    `${side}-cert-allowed-hostname`,
    `${side}-crl-file`,
  ] as const;
  return names.find((name) => (Array.isArray(flags[name]) ? flags[name].length > 0 : flags[name]));
}

/** Uses the same paths as etcd, so existing self-signed certificates are reused. */
function selfSignedFiles(flags: TlsFlags, side: TlsSide, dataDir: string): TlsFiles {
  const years = flags["self-signed-cert-validity"];
  if (years < 1 || years > SELF_SIGNED_YEARS_MAX) {
    const expected = `expected a number from 1 to ${SELF_SIGNED_YEARS_MAX}`;
    throw new ConfigError(`--self-signed-cert-validity is ${years}, ${expected}`);
  }
  const folder = join(dataDir, "fixtures", side);
  return {
    certFile: join(folder, "cert.pem"),
    keyFile: join(folder, "key.pem"),
    selfSignedYears: years,
  };
}

function rulesOf(
  flags: TlsFlags,
  side: TlsSide,
): Pick<TlsFiles, "allowedCommonNames" | "allowedHostnames" | "crlFile" | "skipsSourceCheck"> {
  const commonNames = flags[`${side}-cert-allowed-cn`];
  const hostnames = flags[`${side}-cert-allowed-hostname`];
  if (commonNames.length > 0 && hostnames.length > 0) {
    throw new ConfigError(
      `--${side}-cert-allowed-cn and --${side}-cert-allowed-hostname are mutually exclusive ` +
        `(cns=${commonNames.join(",")}, hostnames=${hostnames.join(",")})`,
    );
  }
  return {
    allowedCommonNames: commonNames.length > 0 ? commonNames : undefined,
    allowedHostnames: hostnames.length > 0 ? hostnames : undefined,
    crlFile: flags[`${side}-crl-file`],
    skipsSourceCheck: flags["peer-skip-client-san-verification"] || undefined,
  };
}

function clientPairOf(
  flags: TlsFlags,
  prefix: Prefix,
): Pick<TlsFiles, "clientCertFile" | "clientKeyFile"> {
  const clientCertFile = flags[`${prefix}client-cert-file`];
  const clientKeyFile = flags[`${prefix}client-key-file`];
  if ((clientCertFile === undefined) !== (clientKeyFile === undefined)) {
    throw new ConfigError(
      `--${prefix}client-cert-file and --${prefix}client-key-file must both be present or both absent ` +
        `[cert: ${clientCertFile ?? ""}, key: ${clientKeyFile ?? ""}]`,
    );
  }
  return { clientCertFile, clientKeyFile };
}
