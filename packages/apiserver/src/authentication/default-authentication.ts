import { AnonymousAuthenticator } from "./anonymous.ts";
import { AuthenticatorChain, type TokenAuthenticator } from "./authenticator.ts";
import { BearerTokenAuthenticator } from "./bearer-tokens.ts";
import { CertificateAuthenticator } from "./client-certificate.ts";

/** The default for servers without authentication options: certificates of the cluster, and tokens if available. */
export function defaultAuthentication(tokens: TokenAuthenticator | undefined): AuthenticatorChain {
  return new AuthenticatorChain({
    links: [
      new CertificateAuthenticator(),
      ...(tokens ? [new BearerTokenAuthenticator(tokens)] : []),
    ],
    anonymous: new AnonymousAuthenticator(),
  });
}
