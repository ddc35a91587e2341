/**
 * Keeps a server's certificate in sync with its kubeconfig. The kubeconfig is rewritten before the
 * certificate expires.
 */
import type { Clock, Logger } from "@sagong/base";
import type { ServingKeyPair } from "../current-certificate.ts";
import { renewCertificates } from "./renew-certificates.ts";

/** A server that can switch to another certificate for new connections. */
export interface CertificateServer {
  renewCertificate(tls: ServingKeyPair & { readonly ca: string }): void;
}

/** Returns the function that stops following. */
export function followCertificate(
  server: CertificateServer,
  current: () => ServingKeyPair,
  dependencies: { readonly clock: Clock; readonly logger: Pick<Logger, "warn"> },
): () => Promise<void> {
  let shown = current();
  const follow = (): Promise<void> => {
    const { ca, ...pair } = current();
    if (ca !== undefined && (ca !== shown.ca || pair.cert !== shown.cert)) {
      server.renewCertificate({ ca, ...pair });
      shown = { ca, ...pair };
    }
    return Promise.resolve();
  };
  // Checks at each poll: after a suspension, the old certificate may have expired already.
  return renewCertificates(follow, dependencies, 0);
}
