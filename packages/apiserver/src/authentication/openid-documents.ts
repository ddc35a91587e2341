/**
 * Documents that publish the issuer and public keys, so that other programs can verify service
 * account tokens themselves (OpenID Connect Discovery 1.0). The documents exist only if the issuer
 * is an https URL, because other programs find them through that URL.
 */
import { createHash } from "node:crypto";
import type { ServiceAccountKey } from "@sagong/client/pki";

export interface OpenIdOptions {
  readonly issuer: string;
  /** `host:port` at which pods and other machines reach this server. */
  readonly address: string;
  /** URL of the keys, if they are not served here. */
  readonly jwksUri?: string | undefined;
  /** Called for each request, because the keys may be created later. */
  readonly keys: () => readonly ServiceAccountKey[];
}

export interface OpenIdDocument {
  readonly contentType: string;
  readonly body: string;
  readonly etag: string;
  readonly cacheControl: string;
}

export const OPENID_CONFIGURATION_PATH = "/.well-known/openid-configuration";
export const JWKS_PATH = "/openid/v1/jwks";
/** Other programs may cache a document for an hour, so they see new keys within an hour. */
const CACHE_CONTROL = "public, max-age=3600";

export function openIdDocument(path: string, options: OpenIdOptions): OpenIdDocument | undefined {
  if (path !== OPENID_CONFIGURATION_PATH && path !== JWKS_PATH) return undefined;
  const { issuer, address, jwksUri, keys } = options;
  const url = URL.canParse(issuer) ? new URL(issuer) : undefined;
  if (url?.protocol !== "https:" || url.search !== "" || url.hash !== "") return undefined;
  if (path === JWKS_PATH)
    return createDocument({ keys: keys().map(jwkOf) }, "application/jwk-set+json");
  const configuration = {
    issuer,
    jwks_uri: jwksUri ?? `https://${address}${JWKS_PATH}`,
    response_types_supported: ["id_token"],
    subject_types_supported: ["public"],
    id_token_signing_alg_values_supported: [
      ...new Set(keys().map(({ algorithm }) => algorithm)),
    ].toSorted(),
  };
  return createDocument(configuration, "application/json");
}

function jwkOf({ id, algorithm, key }: ServiceAccountKey): object {
  return { use: "sig", kid: id, alg: algorithm, ...key.export({ format: "jwk" }) };
}

function createDocument(value: object, contentType: string): OpenIdDocument {
  const body = JSON.stringify(value);
  const etag = createHash("sha256").update(body).digest("hex").slice(0, 32).toUpperCase();
  return { contentType, body, etag, cacheControl: CACHE_CONTROL };
}
