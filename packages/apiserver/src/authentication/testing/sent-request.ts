/** Creates requests for tests of authenticators. */
import type { PeerIdentity, PeerCertificateInfo } from "@sagong/rpc";
import type { SentRequest } from "../authenticator.ts";

export interface SentRequestOptions {
  readonly url?: string;
  /** A list creates one header field per value. */
  readonly headers?: Readonly<Record<string, readonly string[] | string>>;
  readonly peerIdentity?: PeerIdentity;
  readonly shownCertificate?: PeerCertificateInfo;
  readonly isUpgrade?: boolean;
}

export function createSentRequest(parts: SentRequestOptions = {}): SentRequest {
  const { url = "/api", headers = {}, peerIdentity, shownCertificate, isUpgrade } = parts;
  const joined = Object.entries(headers).map(([name, value]) => [name, [value].flat().join(", ")]);
  return {
    url,
    headers: Object.fromEntries(joined) as Record<string, string>,
    fieldsOf: (name) => [headers[name] ?? []].flat(),
    peerIdentity,
    shownCertificate,
    takeConnection: isUpgrade
      ? () => {
          throw new Error("authentication takes no connection");
        }
      : undefined,
  };
}
