import type { PeerCertificate, TLSSocket } from "node:tls";
import type { PeerIdentity } from "../handler.ts";

/** The certificate that a client has presented, whether or not a known authority has signed it. */
export interface PeerCertificateInfo {
  /** The certificate in DER format. */
  readonly raw: Uint8Array;
  /** OpenSSL's name for the problem with the certificate; undefined if it is valid. */
  readonly fault: string | undefined;
}

/** The client's certificate; undefined if it has presented none or is disconnected. */
export function presentedCertificateOf(socket: TLSSocket): PeerCertificateInfo | undefined {
  // Null after the connection is closed, and empty without a certificate, although the type does
  // not say so.
  const raw = (socket.getPeerCertificate() as Partial<PeerCertificate> | null)?.raw;
  if (!raw) return undefined;
  // `authorizationError` is an Error for a refused connection, and an error code for an accepted
  // one.
  return { raw, fault: socket.authorized ? undefined : String(socket.authorizationError) };
}

/** The subject of a client's certificate; undefined if there is none, or if it is not valid. */
export function peerIdentityOf(socket: TLSSocket): PeerIdentity | undefined {
  const known = identities.get(socket);
  if (known || !socket.authorized) return known;
  // Null after the connection is closed, although the type does not say so.
  const identity = subjectOf(socket.getPeerCertificate());
  if (identity) identities.set(socket, identity);
  return identity;
}

/** Caches one identity object per connection, so that callers can use the object as a cache key. */
const identities = new WeakMap<TLSSocket, PeerIdentity>();

/** The subject of a verified certificate. */
export function subjectOf(
  certificate:
    | Partial<Pick<PeerCertificate, "subject" | "serialNumber" | "valid_to">>
    | null
    | undefined,
): PeerIdentity | undefined {
  const subject = certificate?.subject;
  if (!subject) return undefined;
  const organizations: string | string[] = subject.O ?? [];
  return {
    // Use the last common name, as Go does. etcd and Kubernetes use that name as the user name.
    commonName: [subject.CN ?? ""].flat().at(-1) ?? "",
    organizations: typeof organizations === "string" ? [organizations] : organizations,
    serialNumber: certificate.serialNumber,
    expiresMs: certificate.valid_to === undefined ? undefined : Date.parse(certificate.valid_to),
  };
}
