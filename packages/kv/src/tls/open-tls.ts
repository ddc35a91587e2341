/**
 * A member's TLS settings for its clients or its peers. Each handshake uses the current file
 * contents and the rules for accepted certificates. A revocation also ends open connections.
 */
import { X509Certificate } from "node:crypto";
import { createSecureContext } from "node:tls";
import { type Clock, errorText, type Logger } from "@sagong/base";
import type {
  VerifiedPeer,
  ChannelOptions,
  Refusal,
  RefusedClient,
  ServerTls,
  TlsMaterial,
  TlsPair,
  TlsProtocol,
} from "@sagong/rpc";
import { readRevokedSerials } from "@sagong/rpc/x509";
import type { TlsFiles, TlsSide } from "../config/store-config.ts";
import type { CertificateExpiry } from "../gen/monitor.ts";
import { refusalOf } from "./certificate-rules.ts";
import { CERTIFICATES, firstExpiryMs } from "./first-expiry.ts";
import { type NamedFile, createReloadingReader, TlsFileError } from "./reload-files.ts";
import { ensureSelfSigned } from "./self-signed.ts";
import { type HostResolver, checkPeerAddress, systemResolver } from "./check-peer-address.ts";

export interface OpenTls {
  readonly server: ServerTls;
  /** The client side. It is used only between peers, which are clients and servers of each other. */
  readonly channel: NonNullable<ChannelOptions["tls"]>;
  /** The ends of the files in use. Self-signed certificates are left out, because they renew themselves. */
  expiries(): readonly CertificateExpiry[];
}

interface TlsDependencies {
  readonly protocol?: TlsProtocol | undefined;
  /** The member's host names, for certificates that it creates itself. */
  readonly hosts: readonly string[];
  readonly clock: Clock;
  readonly logger: Logger;
  readonly names?: HostResolver;
}

const NOBODY: ReadonlySet<string> = new Set();

/** Throws `TlsFileError` if a file cannot be used. */
export function openTls(files: TlsFiles, side: TlsSide, owner: TlsDependencies): OpenTls {
  const { protocol, names = systemResolver() } = owner;
  const prefix = side === "client" ? "--" : "--peer-";
  const namedFile = (flag: string, path: string): NamedFile => ({ flag: `${prefix}${flag}`, path });
  const { certFile, keyFile, clientCertFile, clientKeyFile, trustedCaFile, crlFile } = files;
  const keep = createSelfSignedRenewer(files, owner);
  const pair = createKeyPairLoader(
    [namedFile("cert-file", certFile), namedFile("key-file", keyFile)],
    owner,
  );
  const clientPair =
    clientCertFile === undefined || clientKeyFile === undefined
      ? pair
      : createKeyPairLoader(
          [
            namedFile("client-cert-file", clientCertFile),
            namedFile("client-key-file", clientKeyFile),
          ],
          owner,
        );
  const ca =
    trustedCaFile === undefined
      ? undefined
      : createCaLoader(namedFile("trusted-ca-file", trustedCaFile), owner);
  const revoked =
    crlFile === undefined
      ? () => NOBODY
      : createCrlLoader(revocationListFile(side, crlFile), owner);
  const current = createMaterialLoader(pair, { ca, revoked, keep });
  const refusalByRules = ({ certificate }: VerifiedPeer): Refusal =>
    refusalOf(certificate, files, revoked());
  const hasRules = (crlFile ?? files.allowedCommonNames ?? files.allowedHostnames) !== undefined;
  const takesFromEverywhere = side === "client" || files.skipsSourceCheck === true;
  const refusal = (client: VerifiedPeer): Refusal | Promise<Refusal> =>
    refusalByRules(client) ?? (takesFromEverywhere ? undefined : checkPeerAddress(client, names));
  const expiryOf = (flag: string, pem: string): CertificateExpiry => ({
    flag: `${prefix}${flag}`,
    expiresMs: firstExpiryMs(pem),
  });
  return {
    expiries: () => [
      ...(files.selfSignedYears === undefined ? [expiryOf("cert-file", pair().cert)] : []),
      ...(clientPair === pair ? [] : [expiryOf("client-cert-file", clientPair().cert)]),
      ...(ca ? [expiryOf("trusted-ca-file", ca())] : []),
    ],
    server: {
      ...pair(),
      ...(ca ? { clientCa: ca() } : {}),
      current,
      protocol,
      // Omitted if there are no rules, which saves time in each handshake.
      ...(hasRules || !takesFromEverywhere ? { refusalOf: refusal } : {}),
      onRefused: createRefusalLogger(side, owner),
    },
    channel: {
      ...clientPair(),
      ...(ca ? { ca: ca() } : {}),
      current:
        clientPair === pair ? current : createMaterialLoader(clientPair, { ca, revoked, keep }),
      protocol,
      refusalOf: refusalByRules,
      // Self-signed certificates are not signed by an authority, so they cannot be verified.
      skipsVerification: files.selfSignedYears !== undefined,
    },
  };
}

/** The flags for revocation lists use a different prefix from the other TLS flags. */
function revocationListFile(side: TlsSide, path: string): NamedFile {
  return { flag: `--${side}-crl-file`, path };
}

/** Creates a self-signed certificate if there is none, and renews it before it expires. */
function createSelfSignedRenewer(
  { certFile, keyFile, selfSignedYears }: TlsFiles,
  owner: TlsDependencies,
): () => void {
  if (selfSignedYears === undefined) return () => {};
  const { hosts, clock, logger } = owner;
  const files = { certFile, keyFile, validYears: selfSignedYears, hosts };
  let renewalMs = ensureSelfSigned(files, owner);
  return () => {
    if (clock.wallMs() < renewalMs) return;
    try {
      renewalMs = ensureSelfSigned(files, owner);
    } catch (error) {
      logger.error("failed to renew the self-signed certificate", { error: errorText(error) });
    }
  };
}

interface MaterialSources {
  readonly ca: (() => string) | undefined;
  readonly revoked: () => ReadonlySet<string>;
  readonly keep: () => void;
}

/** Returns a new object if any of the files has changed. Then sessions from before the change cannot be resumed. */
function createMaterialLoader(
  pair: () => TlsPair,
  { ca, revoked, keep }: MaterialSources,
): () => TlsMaterial {
  let parts: readonly unknown[] = [];
  let material: TlsMaterial | undefined;
  return () => {
    keep();
    const latest = [pair(), ca?.(), revoked()] as const;
    if (material && latest.every((part, i) => part === parts[i])) return material;
    parts = latest;
    material = { ...latest[0], ...(latest[1] === undefined ? {} : { ca: latest[1] }) };
    return material;
  };
}

function createKeyPairLoader(
  files: readonly [NamedFile, NamedFile],
  owner: TlsDependencies,
): () => TlsPair {
  const flags = files.map(({ flag, path }) => `${flag} ${path}`).join(" with ");
  return createReloadingReader(
    files,
    ([certificate = "", privateKey = ""]) => {
      const [cert, key] = [String(certificate), String(privateKey)];
      return withTlsFileError(flags, () => {
        void new X509Certificate(cert); // Node ignores an empty text.
        createSecureContext({ ...owner.protocol, cert, key });
        return { cert, key };
      });
    },
    owner,
  );
}

function createCaLoader(file: NamedFile, owner: TlsDependencies): () => string {
  const use = ([bytes = ""]: readonly (Buffer | string)[]): string =>
    withTlsFileError(`${file.flag} ${file.path}`, () => {
      const ca = String(bytes);
      // OpenSSL ignores an invalid authority, and would then trust nobody.
      for (const one of ca.match(CERTIFICATES) ?? [ca]) void new X509Certificate(one);
      return ca;
    });
  return createReloadingReader([file], use, owner);
}

function createCrlLoader(file: NamedFile, owner: TlsDependencies): () => ReadonlySet<string> {
  const use = ([bytes = Buffer.alloc(0)]: readonly Buffer[]): ReadonlySet<string> =>
    withTlsFileError(`${file.flag} ${file.path}`, () => readRevokedSerials(bytes));
  return createReloadingReader([file], use, owner);
}

function withTlsFileError<T>(flags: string, use: () => T): T {
  try {
    return use();
  } catch (error) {
    throw new TlsFileError(
      `Cannot use ${flags}: ${errorText(error)}, expected a certificate and its key in PEM`,
      { cause: error },
    );
  }
}

/**
 * Minimum time between two log entries for the same refusal. A refused client tries again, and a
 * peer does so many times per second.
 */
const SAME_REFUSAL_MS = 60_000;
const REFUSALS_MAX = 1_000;

/**
 * Logs refusals with etcd's texts, because operators search for them. Data from a certificate is
 * logged in separate fields, where it is quoted.
 */
function createRefusalLogger(
  side: TlsSide,
  { clock, logger }: TlsDependencies,
): (client: RefusedClient) => void {
  const toldMs = new Map<string, number>();
  return ({ address, reason, certificate }) => {
    const refusal = `${address} ${certificate?.fingerprint256} ${reason}`;
    const nowMs = clock.monotonicMs();
    if (nowMs - (toldMs.get(refusal) ?? Number.NEGATIVE_INFINITY) < SAME_REFUSAL_MS) return;
    if (toldMs.size >= REFUSALS_MAX) toldMs.clear();
    toldMs.set(refusal, nowMs);
    logger.warn(`rejected connection on ${side} endpoint`, {
      remoteAddr: address,
      subject: certificate?.subject,
      names: certificate?.subjectAltName,
      error: reason,
    });
  };
}
