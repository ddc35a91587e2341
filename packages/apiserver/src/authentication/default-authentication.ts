import { AnonymousAuthenticator } from "./anonymous.js";
import { AuthenticatorChain, type TokenAuthenticator } from "./authenticator.js";
import { BearerTokenAuthenticator } from "./bearer-tokens.js";
import { CertificateAuthenticator } from "./client-certificate.js";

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
