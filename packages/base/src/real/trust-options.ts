/**
 * Makes TLS trust every certificate in a list of CAs, as Go does. By default, OpenSSL only accepts
 * a chain that ends in a self-signed certificate, and so refuses an intermediate CA that is listed
 * alone.
 */
import type { SecureContextOptions, Server } from "node:tls";

type Trust = Pick<SecureContextOptions, "ca" | "allowPartialTrustChain">;

/** The options for a client or a secure context. Without `ca`, the default CAs apply. */
export function trustOptions(ca: SecureContextOptions["ca"]): Trust {
  return { ca, allowPartialTrustChain: ca !== undefined };
}

/**
 * The same for a server, which ignores `allowPartialTrustChain` in its options. Call it after the
 * server was created with `ca`, and after each `setSecureContext()`.
 */
export function trustIntermediateCas(server: Server): void {
  // Node has no public way to a server's context. Without this one, only roots are trusted.
  const shared = Reflect.get(server, "_sharedCreds") as PrivateContext | undefined;
  shared?.context?.setAllowPartialTrustChain?.();
}

interface PrivateContext {
  readonly context?: { setAllowPartialTrustChain?(): void };
}
