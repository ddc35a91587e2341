/**
 * The cluster's certificates. They are created at the first start and stored in one folder (keys
 * with mode 0600): a CA, the API server's serving certificate, and a client certificate per
 * identity. The store has its own CA, so that clients of the API cannot access it directly. ECDSA
 * P-256.
 */
import type { X509Certificate } from "node:crypto";
import { mkdirSync } from "node:fs";
import type { Clock } from "@sagong/base";
import {
  type CertificateContent,
  encodeName,
  type Subject,
  subjectName,
  writeCertificate,
} from "@sagong/rpc/x509";
import {
  type Authority,
  CA_DAYS,
  DAY_MS,
  isFromFuture,
  openAuthority,
  type RenewalOptions,
  validityOf,
} from "./certificate-authority.ts";
import {
  generateKeys,
  isMatchingPair,
  type KeyPair,
  keyText,
  readCertificate,
  readPair,
  writePair,
} from "./key-pair-files.ts";

export type { KeyPair } from "./key-pair-files.ts";
export { PkiError } from "./key-pair-files.ts";

export interface ClusterPki {
  readonly ca: string;
  /** The CA with its private key. Anyone who holds the key can create admin certificates. */
  readonly authority: KeyPair;
  readonly apiServer: KeyPair;
  /** A client certificate with this subject, created at its first use. */
  clientCertificate(name: string, subject: Subject): Promise<KeyPair>;
  /** A node agent's certificate, valid for both server and client authentication. */
  nodeCertificate(nodeName: string, addresses: readonly string[]): Promise<KeyPair>;
}

/**
 * Base names of the files that `makeStoreCertificates` writes, without `.crt` and `.key`. The CA's
 * name is `ca`.
 */
export const STORE_CERTIFICATES = {
  /** Used by every member for clients and peers. */
  member: "member",
  apiServer: "apiserver",
  /** Used by administrators. */
  admin: "admin",
} as const;

const LEAF_DAYS = 365;
/** A certificate is renewed this many days before it expires. */
const RENEW_DAYS = 30;
const AUTHORITY: Subject = { commonName: "kubernetes", organization: "" };
const STORE_AUTHORITY: Subject = { commonName: "etcd-ca", organization: "" };
const FRONT_PROXY_AUTHORITY: Subject = { commonName: "front-proxy-ca", organization: "" };
const SERVER_NAMES = [
  "localhost",
  "kubernetes",
  "kubernetes.default",
  "kubernetes.default.svc",
  "kubernetes.default.svc.cluster.local",
];

export interface PkiOptions extends RenewalOptions {
  /** The API server's IP addresses besides loopback, including the IP of its Service. */
  readonly addresses?: readonly string[];
  /** Extra DNS names for the API server, besides the standard ones. A name may begin with `*.`. */
  readonly names?: readonly string[];
}

/** Rejects with `PkiError` if a file in the folder is invalid. */
export async function openPki(
  dir: string,
  { clock, addresses = [], names = [], say }: PkiOptions,
): Promise<ClusterPki> {
  mkdirSync(dir, { recursive: true, mode: 0o700 });
  const authority = openAuthority(dir, { clock, subject: AUTHORITY, say });
  const leaf = async (name: string, spec: LeafSpec): Promise<KeyPair> =>
    openLeaf(dir, { name, spec, authority, clock });
  const apiServer = await leaf("apiserver", {
    subject: { commonName: "kube-apiserver", organization: "" },
    names: [...new Set([...SERVER_NAMES, ...names])],
    addresses: [...new Set(["127.0.0.1", "::1", ...addresses.filter(isSpecificAddress)])],
  });
  return {
    ca: authority.pem,
    authority: { cert: authority.pem, key: keyText(authority.privateKey) },
    apiServer,
    clientCertificate: (name, subject) => leaf(name, { subject, names: [], addresses: [] }),
    nodeCertificate: (nodeName, addresses) =>
      // The prefix keeps a node's name from colliding with another certificate's name.
      leaf(`node-${nodeName}`, {
        subject: { commonName: `system:node:${nodeName}`, organization: "system:nodes" },
        names: [nodeName, "localhost"],
        addresses,
      }),
  };
}

export interface FrontProxy {
  /** The CA's certificate in PEM format. */
  readonly ca: string;
  readonly client: KeyPair;
}

/** Common name of the API server's proxy certificate in kubeadm clusters. */
export const FRONT_PROXY_NAME = "front-proxy-client";

/**
 * Opens the client certificate for requests to aggregated API servers. These servers trust its
 * holder to say which user sent a request. The certificate has a separate CA, so that no other
 * cluster certificate is trusted in this way.
 */
export function openFrontProxy(dir: string, { clock }: Pick<PkiOptions, "clock">): FrontProxy {
  mkdirSync(dir, { recursive: true, mode: 0o700 });
  const subject = FRONT_PROXY_AUTHORITY;
  const authority = openAuthority(dir, { clock, subject });
  const spec = {
    subject: { commonName: FRONT_PROXY_NAME, organization: "" },
    names: [],
    addresses: [],
  };
  const client = openLeaf(dir, { name: "client", spec, authority, clock });
  return { ca: authority.pem, client };
}

/**
 * Creates the store's certificates, for members that listen at `addresses`. Each certificate gives
 * full access to all keys. The certificates are valid as long as their CA, because members that run
 * for years must continue to accept each other.
 */
export function makeStoreCertificates(
  dir: string,
  { clock, addresses }: Required<Pick<PkiOptions, "addresses" | "clock">>,
): void {
  mkdirSync(dir, { recursive: true, mode: 0o700 });
  const authority = openAuthority(dir, { clock, subject: STORE_AUTHORITY });
  const leaf = (name: string, commonName: string, more: Partial<LeafSpec> = {}): void => {
    const spec = { subject: { commonName, organization: "" }, names: [], addresses: [], ...more };
    openLeaf(dir, { name, spec, authority, clock, days: CA_DAYS });
  };
  leaf(STORE_CERTIFICATES.member, "store", { names: ["localhost"], addresses });
  leaf(STORE_CERTIFICATES.apiServer, "kube-apiserver-etcd-client");
  leaf(STORE_CERTIFICATES.admin, "admin");
}

/** Clients cannot connect to the "any" address. */
function isSpecificAddress(address: string): boolean {
  return address !== "0.0.0.0" && address !== "::";
}

export interface LeafSpec extends Pick<CertificateContent, "names" | "addresses" | "usages"> {
  readonly subject: Subject;
}

interface LeafRequest {
  readonly name: string;
  readonly spec: LeafSpec;
  readonly authority: Authority;
  readonly clock: Clock;
  /** Validity period in days. Default: a year. */
  readonly days?: number;
  /** Whether to replace a certificate that is still current. */
  readonly isRenewed?: boolean;
}

/** Returns the pair `name` of the folder. Creates it if it is missing or about to expire. */
export function openLeaf(dir: string, request: LeafRequest): KeyPair {
  const { name, spec, authority, clock, days = LEAF_DAYS, isRenewed = false } = request;
  const known = readPair(dir, name);
  const before = known && readCertificate(dir, name, known);
  if (
    before &&
    !isRenewed &&
    isCurrent(before, { spec, authority, clock }) &&
    isMatchingPair(known)
  )
    return known;
  const { publicKey, privateKey } = generateKeys();
  const cert = writeCertificate(
    {
      ...spec,
      publicKey,
      ...validityOf(days, clock, before),
      isAuthority: false,
    },
    authority,
  );
  const pair = { cert, key: keyText(privateKey) };
  writePair(dir, name, pair);
  return pair;
}

/**
 * Whether this CA issued the certificate for the wanted names, and the certificate is not about to
 * expire.
 */
function isCurrent(
  certificate: X509Certificate,
  { spec, authority, clock }: Omit<LeafRequest, "name" | "days">,
): boolean {
  if (Date.parse(certificate.validTo) - clock.wallMs() <= RENEW_DAYS * DAY_MS) return false;
  return (
    !isFromFuture(certificate, clock) &&
    certificate.verify(authority.certificate.publicKey) &&
    spec.names.every(
      // Tests a wildcard name with a sample host name that it covers.
      (name) =>
        certificate.checkHost(name.replace(/^\*/, "any"), { subject: "never" }) !== undefined,
    ) &&
    spec.addresses.every((address) => certificate.checkIP(address) !== undefined) &&
    Buffer.from(encodeName(spec.subject)).equals(subjectName(certificate))
  );
}
