/** Creates the authenticators from the server's options, in the order of kube-apiserver. */
import { createPrivateKey } from "node:crypto";
import type { Clock, Logger } from "@sagong/base";
import { readTextFile } from "@sagong/base/text-file";
import type { ObjectClient } from "@sagong/client";
import { CertificateAuthorities, openServiceAccountKey, publicKeysIn } from "@sagong/client/pki";
import { reloadFile } from "../settings/reload-file.ts";
import { AnonymousAuthenticator } from "./anonymous.ts";
import { withAudienceCheck } from "./api-tokens.ts";
import type { AuthenticationOptions, ServiceAccountOptions } from "./authentication-options.ts";
import {
  type Authenticator,
  AuthenticatorChain,
  type TokenAuthenticator,
  TokenAuthenticators,
} from "./authenticator.ts";
import { BearerTokenAuthenticator } from "./bearer-tokens.ts";
import { BootstrapTokenAuthenticator } from "./bootstrap-tokens.ts";
import { CertificateAuthenticator } from "./client-certificate.ts";
import type { AnonymousSettings } from "./oidc/authentication-configuration.ts";
import type { OpenIdOptions } from "./openid-documents.ts";
import { RequestHeaderAuthenticator } from "./request-headers.ts";
import type { ServerTokens } from "./server-tokens.ts";
import { type ServiceAccountSettings, ServiceAccountTokens } from "./service-account-tokens.ts";
import { TokenFile } from "./token-file.ts";
import { WebhookTokenAuthenticator } from "./webhook-tokens.ts";

export interface AuthenticationDependencies {
  /** Client with the right to read all service accounts, pods and secrets. */
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly newUid: () => string;
  /** Folder with the cluster's CA and token key. */
  readonly pkiDir: string;
  readonly clusterCa: string;
}

export interface Authentication {
  readonly authenticator: AuthenticatorChain;
  readonly tokens: ServerTokens;
  /** Settings for the OpenID documents about the issued tokens. */
  readonly openId: Omit<OpenIdOptions, "address">;
  /** All CAs that connections trust for client certificates, in PEM. */
  readonly trustedCa: string;
  /** Stops watching the configuration file. */
  close(): void;
}

/** Invalid options, described in one sentence. */
class AuthenticationOptionsError extends Error {
  override readonly name: string = "AuthenticationOptionsError";
}

/** Rejects if a file cannot be read or is invalid. */
export async function openAuthentication(
  options: AuthenticationOptions,
  dependencies: AuthenticationDependencies,
): Promise<Authentication> {
  const { client, clock, logger, clusterCa } = dependencies;
  const accounts = openServiceAccountTokens(options, dependencies);
  const { apiAudiences } = accounts.settings;
  const links: TokenAuthenticator[] = [];
  if (options.tokenFile !== undefined) {
    const file = TokenFile.open(options.tokenFile, { say: (warning) => logger.warn(warning) });
    links.push(withAudienceCheck(file, apiAudiences));
  }
  links.push(accounts);
  if (options.bootstrapTokens !== false)
    links.push(withAudienceCheck(new BootstrapTokenAuthenticator({ client, clock }), apiAudiences));
  // These authenticators come after the cluster's own tokens, because they may need external
  // requests.
  const hasJwt = options.jwt !== undefined || options.configurationFile !== undefined;
  const { openJwt } = hasJwt ? await import("./oidc/open-jwt.ts") : {};
  // Called again when the configuration file changes.
  const openConfigured = () => {
    const jwt = openJwt?.(options, { clock, disallowed: accounts.settings.issuers });
    const providers = (jwt?.authenticators ?? []).map((one) =>
      withAudienceCheck(one, apiAudiences),
    );
    return {
      tokens: new TokenAuthenticators(providers),
      anonymous: anonymousOf(options, jwt?.anonymous),
    };
  };
  let configured = openConfigured();
  if (hasJwt)
    links.push({
      authenticate: (token, audiences) => configured.tokens.authenticate(token, audiences),
    });
  if (options.webhook)
    links.push(new WebhookTokenAuthenticator({ ...options.webhook, apiAudiences }, { clock }));
  const known = new TokenAuthenticators(links);
  const clientCa = `${clusterCa}\n${options.clientCa ?? ""}`;
  const authenticator = new AuthenticatorChain({
    links: [...certificateAuthenticators(options, clientCa), new BearerTokenAuthenticator(known)],
    anonymous: { authenticate: (request) => configured.anonymous?.authenticate(request) },
    onRefused: (why) => logger.info("request refused: unknown user", { why }),
  });
  const { configurationFile: file } = options;
  const close =
    file === undefined
      ? () => {}
      : reloadFile(
          { file, text: readTextFile(file), what: "authentication configuration" },
          () => void (configured = openConfigured()),
          { clock, logger },
        );
  return {
    close,
    authenticator,
    openId: {
      issuer: accounts.settings.issuers[0] ?? "",
      jwksUri: options.serviceAccounts?.jwksUri,
      keys: () => accounts.keys.verifying,
    },
    tokens: {
      issue: (account, request) => accounts.issue(account, request),
      authenticate: (token, audiences) => known.authenticate(token, audiences),
    },
    trustedCa: `${clientCa}\n${options.requestHeader?.clientCa ?? ""}`,
  };
}

function anonymousOf(
  { anonymous, anonymousPaths }: AuthenticationOptions,
  configured: AnonymousSettings | undefined,
): AnonymousAuthenticator | undefined {
  if (configured && anonymous !== undefined)
    throw new AuthenticationOptionsError(
      "anonymous: Forbidden: --anonymous-auth flag cannot be set when anonymous field is configured in authentication configuration file",
    );
  if (!configured && anonymous === undefined) return new AnonymousAuthenticator(anonymousPaths);
  const { enabled, conditions = [] } = configured ?? { enabled: anonymous };
  const paths = conditions.map(({ path }) => path);
  return enabled ? new AnonymousAuthenticator(paths.length > 0 ? paths : undefined) : undefined;
}

function certificateAuthenticators(
  { requestHeader }: AuthenticationOptions,
  clientCa: string,
): readonly Authenticator[] {
  if (!requestHeader) return [new CertificateAuthenticator()];
  const clients = new CertificateAuthorities(clientCa);
  const authorities = new CertificateAuthorities(requestHeader.clientCa);
  if (requestHeader.allowedNames.length === 0 && authorities.sharesAuthorityWith(clients))
    throw new AuthenticationOptionsError(
      "--requestheader-client-ca-file and --client-ca-file contain overlapping certificates; --requestheader-allowed-names must be specified to ensure regular client certificates cannot set authenticating proxy headers for arbitrary users",
    );
  return [
    new RequestHeaderAuthenticator({ ...requestHeader, authorities }),
    new CertificateAuthenticator(clients),
  ];
}

function openServiceAccountTokens(
  { serviceAccounts = {}, apiAudiences }: AuthenticationOptions,
  { client, clock, logger, newUid, pkiDir }: AuthenticationDependencies,
): ServiceAccountTokens {
  const { signingKey } = serviceAccounts;
  // Creates the file at once, because kube-controller-manager needs it at its start.
  const clusterKey = signingKey === undefined ? openServiceAccountKey(pkiDir) : undefined;
  const openKey = () => clusterKey ?? createPrivateKey(signingKey ?? "");
  const settings = { ...settingsOf(serviceAccounts), ...(apiAudiences ? { apiAudiences } : {}) };
  return new ServiceAccountTokens({ client, clock, logger, newUid, openKey, settings });
}

function settingsOf(options: ServiceAccountOptions): Partial<ServiceAccountSettings> {
  const { issuers, keys = [], maxTokenSeconds, extendsTokens, looksUp } = options;
  return {
    ...(issuers && issuers.length > 0 ? { issuers } : {}),
    keys: keys.flatMap(publicKeysIn),
    maxSeconds: maxTokenSeconds,
    ...(extendsTokens === undefined ? {} : { extendsTokens }),
    ...(looksUp === undefined ? {} : { looksUp }),
  };
}
