/**
 * Authenticates by verified client certificates. The CN field is the user, and the O fields are the
 * groups.
 */
import { createHash } from "node:crypto";
import type { User } from "@sagong/api";
import { userOfCertificate } from "@sagong/api/access";
import type { CertificateAuthorities } from "@sagong/client/pki";
import type { PeerIdentity } from "@sagong/rpc";
import { AuthenticationError, type Authenticator, type SentRequest } from "./authenticator.ts";

/** Kubernetes' key for the credential id, which identifies the user's certificate or token. */
export const CREDENTIAL_ID = "authentication.kubernetes.io/credential-id";

export class CertificateAuthenticator implements Authenticator {
  /** The CAs whose certificates identify users. Set if connections also trust other CAs. */
  readonly #authorities: CertificateAuthorities | undefined;
  /** Users by connection, because all requests of a connection have the same certificate. */
  readonly #users = new WeakMap<PeerIdentity, User>();

  constructor(authorities?: CertificateAuthorities) {
    this.#authorities = authorities;
  }

  authenticate(request: SentRequest): User | undefined {
    const { peerIdentity } = request;
    if (!peerIdentity) return rejectUnverified(request);
    const known = this.#users.get(peerIdentity);
    if (known) return known;
    const user = userOfCertificate(peerIdentity);
    const raw = request.shownCertificate?.raw;
    if (this.#authorities && !(raw && this.#authorities.haveSigned(raw)))
      throw new AuthenticationError("the client certificate is not signed by a trusted authority");
    if (!user || !raw) return user;
    const id = `X509SHA256=${createHash("sha256").update(raw).digest("hex")}`;
    const whole = { ...user, extra: { [CREDENTIAL_ID]: [id] } };
    this.#users.set(peerIdentity, whole);
    return whole;
  }
}

/**
 * A connection can outlive its certificate. Its requests then count like those of a new connection,
 * because kube-apiserver verifies the certificate for each request.
 */
export function dropExpiredCertificate(request: SentRequest, nowMs: number): SentRequest {
  if (nowMs <= (request.peerIdentity?.expiresMs ?? Infinity)) return request;
  const { url, headers, shownCertificate: shown } = request;
  return {
    url,
    headers,
    fieldsOf: (name) => request.fieldsOf(name),
    takeConnection: request.takeConnection,
    peerIdentity: undefined,
    shownCertificate: { raw: shown?.raw ?? new Uint8Array(), fault: "CERT_HAS_EXPIRED" },
  };
}

function rejectUnverified({ shownCertificate: shown }: SentRequest): undefined {
  if (shown?.fault === undefined) return;
  throw new AuthenticationError(`the client certificate is not valid: ${shown.fault}`);
}
