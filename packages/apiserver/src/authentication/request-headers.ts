/**
 * Authenticates users that a front proxy names in request headers (`--requestheader-…`). The
 * headers are accepted only if the proxy's certificate comes from the proxy CA (apiserver,
 * pkg/authentication/request/headerrequest).
 */
import type { User } from "@sagong/api";
import type { CertificateAuthorities } from "@sagong/client/pki";
import { decodeExtraKey, decodeHeaderValue } from "@sagong/client/rest";
import type { PeerIdentity } from "@sagong/rpc";
import {
  addAuthenticatedGroup,
  AuthenticationError,
  type Authenticator,
  type SentRequest,
} from "./authenticator.ts";

export interface RequestHeaderNames {
  /**
   * Header names are not case-sensitive. For the user name and the uid, the first header that is
   * present wins. For groups and extra values, all headers are used.
   */
  readonly usernameHeaders: readonly string[];
  readonly uidHeaders: readonly string[];
  readonly groupHeaders: readonly string[];
  readonly extraHeaderPrefixes: readonly string[];
}

export interface RequestHeaderOptions extends RequestHeaderNames {
  readonly authorities: CertificateAuthorities;
  /** The accepted common names of proxies. An empty list accepts every certificate from the CA. */
  readonly allowedNames: readonly string[];
}

/** Whether the header contains identity information. `header` must be in lower case. */
export function isIdentityHeader(header: string, names: RequestHeaderNames): boolean {
  const { usernameHeaders, uidHeaders, groupHeaders, extraHeaderPrefixes } = names;
  return (
    [usernameHeaders, uidHeaders, groupHeaders]
      .flat()
      .some((one) => one.toLowerCase() === header) ||
    extraHeaderPrefixes.some((prefix) => header.startsWith(prefix.toLowerCase()))
  );
}

export class RequestHeaderAuthenticator implements Authenticator {
  readonly #options: RequestHeaderOptions;
  readonly #names: RequestHeaderNames;
  /** Whether the client of a connection is a proxy. */
  readonly #proxies = new WeakMap<PeerIdentity, boolean>();

  constructor(options: RequestHeaderOptions) {
    this.#options = options;
    const lower = (names: readonly string[]) => names.map((name) => name.trim().toLowerCase());
    this.#names = {
      usernameHeaders: lower(options.usernameHeaders),
      uidHeaders: lower(options.uidHeaders),
      groupHeaders: lower(options.groupHeaders),
      extraHeaderPrefixes: lower(options.extraHeaderPrefixes),
    };
  }

  authenticate(request: SentRequest): User | undefined {
    const { peerIdentity } = request;
    if (!peerIdentity || !this.#isProxy(peerIdentity, request)) return undefined;
    const { allowedNames } = this.#options;
    const { commonName } = peerIdentity;
    if (allowedNames.length > 0 && !allowedNames.includes(commonName))
      throw new AuthenticationError(
        `x509: subject with cn=${commonName} is not in the allowed list`,
      );
    return userOfHeaders(request, this.#names);
  }

  #isProxy(identity: PeerIdentity, { shownCertificate }: SentRequest): boolean {
    return this.#proxies.getOrInsertComputed(
      identity,
      () =>
        shownCertificate !== undefined &&
        this.#options.authorities.haveSigned(shownCertificate.raw),
    );
  }
}

/** Reads each field separately, because a group's name may contain commas. */
function userOfHeaders(
  request: SentRequest,
  { usernameHeaders, uidHeaders, groupHeaders, extraHeaderPrefixes }: RequestHeaderNames,
): User | undefined {
  const valuesOf = (name: string) =>
    request
      .fieldsOf(name)
      .filter((value) => value !== "")
      .map(decodeHeaderValue);
  const first = (names: readonly string[]) => names.flatMap(valuesOf).at(0);
  const name = first(usernameHeaders);
  if (name === undefined) return undefined;
  const uid = first(uidHeaders);
  const extra: Record<string, readonly string[]> = {};
  for (const prefix of extraHeaderPrefixes) {
    for (const header of Object.keys(request.headers)) {
      if (!header.startsWith(prefix)) continue;
      const key = decodeExtraKey(header.slice(prefix.length));
      extra[key] = [...(extra[key] ?? []), ...valuesOf(header)];
    }
  }
  return addAuthenticatedGroup({
    name,
    groups: groupHeaders.flatMap(valuesOf),
    ...(uid ? { uid } : {}),
    ...(Object.keys(extra).length > 0 ? { extra } : {}),
  });
}
