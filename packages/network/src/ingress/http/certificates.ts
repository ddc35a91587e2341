/** Selects the certificate for a client by the requested server name. */
import { generateKeyPairSync, X509Certificate } from "node:crypto";
import type { SecureContext } from "node:tls";
import type { Secret } from "@sagong/api/gen/core-v1";
import type { Clock, Logger } from "@sagong/base";
import type { KeyPair } from "@sagong/client/pki";
import { encodeName, keyIdentifier, writeCertificate } from "@sagong/rpc/x509";
import type { CertificateBinding } from "../routes/certificate-use.ts";
import { readCertificate, type UsableCertificate } from "./read-certificate.ts";

interface CachedCertificate {
  readonly version: string | undefined;
  /** Undefined if the secret contains no valid certificate. */
  readonly shown: UsableCertificate | undefined;
}

const DAY_MS = 86_400_000;
const RENEW_DAYS = 30;

export class Certificates {
  readonly #secretOf: (key: string) => Secret | undefined;
  readonly #logger: Logger;
  readonly #known = new Map<string, CachedCertificate>();
  #uses: readonly CertificateBinding[] = [];

  constructor(
    secretOf: (key: string) => Secret | undefined,
    { logger }: { readonly logger: Logger },
  ) {
    this.#secretOf = secretOf;
    this.#logger = logger;
  }

  setCertificateUses(uses: readonly CertificateBinding[]): void {
    this.#uses = uses;
    const secrets = new Set(uses.map(({ secret }) => secret));
    for (const key of this.#known.keys()) if (!secrets.has(key)) this.#known.delete(key);
  }

  /**
   * The certificate for a server name. Undefined: use the default certificate. A changed secret is
   * read again; existing connections stay open.
   */
  contextOf(serverName: string): SecureContext | undefined {
    const name = serverName.toLowerCase();
    const star = `*${name.slice(name.indexOf("."))}`;
    for (const host of [name, star, ""]) {
      for (const use of this.#uses) {
        if (!use.hosts.includes(host)) continue;
        const shown = this.#read(use.secret);
        // An entry without hosts applies to the names in its certificate.
        if (shown && (host !== "" || shown.certificate.checkHost(name))) return shown.context;
      }
    }
    const [fallback] = this.#uses
      .filter(({ fallbackSuffix }) => fallbackSuffix !== undefined && name.endsWith(fallbackSuffix))
      .toSorted(({ fallbackSuffix: a = "" }, { fallbackSuffix: b = "" }) => b.length - a.length);
    return fallback && this.#read(fallback.secret)?.context;
  }

  #read(secret: string): UsableCertificate | undefined {
    const object = this.#secretOf(secret);
    const version = object?.metadata.resourceVersion;
    const known = this.#known.get(secret);
    if (known && known.version === version) return known.shown;
    const shown = object && this.#parse(secret, object);
    this.#known.set(secret, { version, shown });
    return shown;
  }

  #parse(secret: string, object: Secret): UsableCertificate | undefined {
    const result = readCertificate(object);
    if (!("error" in result)) return result;
    this.#logger.warn("certificate cannot be used", { secret, error: result.error });
    return undefined;
  }
}

/** Returns a function that gives the same self-signed pair until a month before it expires. */
export function createDefaultPair({ clock }: { readonly clock: Clock }): () => KeyPair {
  let pair: KeyPair | undefined;
  let renewAtMs = 0;
  return () => {
    if (pair && clock.wallMs() < renewAtMs) return pair;
    pair = selfSignedPair({ clock });
    renewAtMs = Date.parse(new X509Certificate(pair.cert).validTo) - RENEW_DAYS * DAY_MS;
    return pair;
  };
}

/**
 * A self-signed certificate for hosts that have no certificate of their own. Clients show a
 * warning.
 */
export function selfSignedPair({ clock }: { readonly clock: Clock }): KeyPair {
  const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const subject = { commonName: "Sagong ingress without certificate", organization: "" };
  const cert = writeCertificate(
    {
      subject,
      publicKey,
      notBeforeMs: clock.wallMs() - DAY_MS,
      notAfterMs: clock.wallMs() + 365 * DAY_MS,
      isAuthority: false,
      names: ["localhost", "*.localhost"],
      addresses: ["127.0.0.1", "::1"],
    },
    { name: encodeName(subject), keyId: keyIdentifier(publicKey), privateKey },
  );
  return { cert, key: privateKey.export({ type: "pkcs8", format: "pem" }).toString() };
}
