import { statSync } from "node:fs";
import type { Kubeconfig } from "./rest/kubeconfig.ts";

export interface ServingKeyPair {
  /** CA that signed the other side's certificate, in PEM format. Undefined: the system's CAs. */
  readonly ca?: string | undefined;
  readonly cert: string;
  readonly key: string;
}

/**
 * Returns a function that provides a kubeconfig's current certificate and CA for each new
 * connection. The kubeconfig is rewritten before the certificates expire. If the file cannot be
 * read, the previous certificates are used.
 */
export function currentCertificate(
  path: string,
  first: ServingKeyPair,
  load: () => Pick<Kubeconfig, "caData" | "certData" | "keyData">,
): () => ServingKeyPair {
  const stampOf = (): number | undefined => statSync(path, { throwIfNoEntry: false })?.mtimeMs;
  let seen = stampOf();
  let pair = first;
  return () => {
    const stamp = stampOf();
    if (stamp === seen || stamp === undefined) return pair;
    try {
      const { caData: ca, certData: cert, keyData: key } = load();
      if (cert !== undefined && key !== undefined) pair = { ca, cert, key };
      seen = stamp;
    } catch {
      // The file is being written, or is invalid. The next connection tries again.
    }
    return pair;
  };
}
