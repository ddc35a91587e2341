/** Authentication flags of `sagong apiserver`, with the names, defaults and errors of kube-apiserver. */
import {
  type AuthenticationOptions,
  type JwtAuthenticator,
  type RequestHeaderSettings,
  SIGNING_ALGORITHMS,
} from "@sagong/apiserver";
import { errorText } from "@sagong/base";
import { publicKeysIn } from "@sagong/client/pki";
import { loadKubeconfig } from "@sagong/client/rest";
import { type Command as Program, InvalidArgumentError } from "commander";
import {
  parseDurationFlag,
  readPemFile,
  readFlagValue,
  parseBooleanFlag,
  parseCommaList,
} from "../command-line.ts";

interface Flags {
  readonly anonymousAuth?: boolean;
  readonly apiAudiences?: readonly string[];
  readonly authenticationConfig?: string;
  readonly clientCaFile?: string;
  readonly enableBootstrapTokenAuth: boolean;
  readonly tokenAuthFile?: string;
  readonly proxyClientCertFile?: string;
  readonly proxyClientKeyFile?: string;
  readonly requestheaderClientCaFile?: string;
  readonly requestheaderAllowedNames: readonly string[];
  readonly requestheaderUsernameHeaders: readonly string[];
  readonly requestheaderUidHeaders: readonly string[];
  readonly requestheaderGroupHeaders: readonly string[];
  readonly requestheaderExtraHeadersPrefix: readonly string[];
  readonly serviceAccountIssuer: readonly string[];
  readonly serviceAccountKeyFile: readonly string[];
  readonly serviceAccountSigningKeyFile?: string;
  readonly serviceAccountJwksUri?: string;
  readonly serviceAccountMaxTokenExpiration?: number;
  readonly serviceAccountExtendTokenExpiration: boolean;
  readonly serviceAccountLookup: boolean;
  readonly oidcIssuerUrl?: string;
  readonly oidcClientId?: string;
  readonly oidcCaFile?: string;
  readonly oidcUsernameClaim: string;
  readonly oidcUsernamePrefix?: string;
  readonly oidcGroupsClaim?: string;
  readonly oidcGroupsPrefix?: string;
  readonly oidcSigningAlgs: readonly string[];
  readonly oidcRequiredClaim: readonly string[];
  readonly authenticationTokenWebhookConfigFile?: string;
  readonly authenticationTokenWebhookVersion: "v1" | "v1beta1";
  readonly authenticationTokenWebhookCacheTtl: number;
}

/** Error for flags that exclude each other. The message is that of kube-apiserver. */
export class AuthenticationFlagsError extends Error {
  override readonly name: string = "AuthenticationFlagsError";
}

export function addAuthenticationFlags(program: Program): Program {
  return program
    .option(
      "--anonymous-auth [boolean]",
      "accept anonymous requests (default: true)",
      parseBooleanFlag,
    )
    .option(
      "--api-audiences <names>",
      "names of this API, comma-separated; a token must be issued for one of them",
      parseCommaList,
    )
    .option(
      "--authentication-config <file>",
      "AuthenticationConfiguration with identity providers and the paths for anonymous requests",
    )
    .option(
      "--client-ca-file <file>",
      "certificate authorities whose client certificates are accepted in addition to the cluster's own",
      readPemFile,
    )
    .option(
      "--enable-bootstrap-token-auth [boolean]",
      "accept bootstrap tokens, with which machines join",
      parseBooleanFlag,
      true,
    )
    .option("--token-auth-file <file>", 'static tokens, one per line: token,user,uid,"group,group"')
    .option(
      "--proxy-client-cert-file <file>",
      "client certificate for the servers behind APIServices",
      readPemFile,
    )
    .option("--proxy-client-key-file <file>", "private key of that certificate", readPemFile)
    .option(
      "--requestheader-client-ca-file <file>",
      "certificate authorities for the client certificates of front proxies",
      readPemFile,
    )
    .option(
      "--requestheader-allowed-names <names>",
      "accepted common names of front proxies, comma-separated",
      parseCommaList,
      [],
    )
    .option(
      "--requestheader-username-headers <names>",
      "headers with the user name from front proxies",
      parseHeaderNames,
      ["x-remote-user"],
    )
    .option(
      "--requestheader-uid-headers <names>",
      "headers with the user's uid from front proxies",
      parseHeaderNames,
      [],
    )
    .option(
      "--requestheader-group-headers <names>",
      "headers with the user's groups from front proxies",
      parseHeaderNames,
      ["x-remote-group"],
    )
    .option(
      "--requestheader-extra-headers-prefix <names>",
      "prefixes of headers with extra user information from front proxies",
      parseHeaderNames,
      ["x-remote-extra-"],
    )
    .option(
      "--service-account-issuer <url>",
      "issuer of service account tokens; repeat the flag to accept tokens of further issuers",
      appendValue,
      [],
    )
    .option(
      "--service-account-key-file <file>",
      "additional keys that verify service account tokens",
      appendKeyFile,
      [],
    )
    .option(
      "--service-account-signing-key-file <file>",
      "private key that signs new service account tokens",
      readPemFile,
    )
    .option(
      "--service-account-jwks-uri <url>",
      "URL at which other services read the public keys for service account tokens",
      parseHttpsUrl,
    )
    .option(
      "--service-account-max-token-expiration <duration>",
      "maximum lifetime of a service account token",
      parseDurationFlag,
    )
    .option(
      "--service-account-extend-token-expiration [boolean]",
      "extend the lifetime of pods' tokens to one year, for programs that do not reload them",
      parseBooleanFlag,
      true,
    )
    .option(
      "--service-account-lookup [boolean]",
      "check that the secret of a secret-based token still exists",
      parseBooleanFlag,
      true,
    )
    .option("--oidc-issuer-url <url>", "URL of the OpenID provider whose ID tokens are accepted")
    .option("--oidc-client-id <id>", "client ID for which the ID tokens must be issued")
    .option("--oidc-ca-file <file>", "certificate authority of the OpenID provider", readPemFile)
    .option("--oidc-username-claim <claim>", "claim with the user name", "sub")
    .option(
      "--oidc-username-prefix <text>",
      "prefix for user names; -: no prefix (default: the issuer URL and #; no prefix for the claim email)",
    )
    .option("--oidc-groups-claim <claim>", "claim with the user's groups")
    .option("--oidc-groups-prefix <text>", "prefix for group names")
    .option(
      "--oidc-signing-algs <names>",
      "accepted signature algorithms, comma-separated",
      parseAlgorithms,
      ["RS256"],
    )
    .option(
      "--oidc-required-claim <claim=value>",
      "claim and value that a token must have; may be repeated",
      appendValue,
      [],
    )
    .option(
      "--authentication-token-webhook-config-file <file>",
      "kubeconfig file for the webhook that checks unknown tokens",
    )
    .option(
      "--authentication-token-webhook-version <version>",
      "API version of the TokenReview that the webhook receives",
      parseReviewVersion,
      "v1beta1",
    )
    .option(
      "--authentication-token-webhook-cache-ttl <duration>",
      "how long answers of the webhook are cached",
      parseDurationFlag,
      120_000,
    );
}

/** Converts the flags to the server's options. Throws `AuthenticationFlagsError`. */
export function authenticationOf(program: Program): AuthenticationOptions {
  const flags = program.opts<Flags>();
  const { proxyClientCertFile: cert, proxyClientKeyFile: key } = flags;
  if ((cert === undefined) !== (key === undefined))
    throw new AuthenticationFlagsError(
      "--proxy-client-cert-file and --proxy-client-key-file: expected both or neither",
    );
  return {
    anonymous: flags.anonymousAuth,
    apiAudiences: flags.apiAudiences,
    configurationFile: flags.authenticationConfig,
    clientCa: flags.clientCaFile,
    bootstrapTokens: flags.enableBootstrapTokenAuth,
    tokenFile: flags.tokenAuthFile,
    requestHeader: requestHeaderOf(flags),
    proxyClient: cert === undefined || key === undefined ? undefined : { cert, key },
    serviceAccounts: serviceAccountsOf(flags),
    jwt: jwtOf(program, flags),
    webhook: webhookOf(flags),
  };
}

function requestHeaderOf(flags: Flags): RequestHeaderSettings | undefined {
  const { requestheaderClientCaFile: clientCa } = flags;
  if (clientCa === undefined) return undefined;
  return {
    clientCa,
    allowedNames: flags.requestheaderAllowedNames,
    usernameHeaders: flags.requestheaderUsernameHeaders,
    uidHeaders: flags.requestheaderUidHeaders,
    groupHeaders: flags.requestheaderGroupHeaders,
    extraHeaderPrefixes: flags.requestheaderExtraHeadersPrefix,
  };
}

const MIN_EXPIRATION_MS = 3_600_000;
const MAX_EXPIRATION_MS = 2 ** 32 * 1_000;

function serviceAccountsOf(flags: Flags): AuthenticationOptions["serviceAccounts"] {
  const { serviceAccountIssuer: issuers, serviceAccountMaxTokenExpiration: maxMs } = flags;
  for (const [i, issuer] of issuers.entries()) {
    if (issuer === "")
      throw new AuthenticationFlagsError("service-account-issuer should not be an empty string");
    if (issuers.indexOf(issuer) < i)
      throw new AuthenticationFlagsError(`service-account-issuer "${issuer}" is already specified`);
    if (issuer.includes(":") && !URL.canParse(issuer))
      throw new AuthenticationFlagsError(
        `service-account-issuer "${issuer}" contained a ':' but was not a valid URL`,
      );
  }
  if (maxMs && (maxMs < MIN_EXPIRATION_MS || maxMs > MAX_EXPIRATION_MS))
    throw new AuthenticationFlagsError(
      "the service-account-max-token-expiration must be between 1 hour and 2^32 seconds",
    );
  return {
    issuers,
    keys: flags.serviceAccountKeyFile,
    signingKey: flags.serviceAccountSigningKeyFile,
    jwksUri: flags.serviceAccountJwksUri,
    maxTokenSeconds: maxMs ? maxMs / 1_000 : undefined,
    extendsTokens: flags.serviceAccountExtendTokenExpiration,
    looksUp: flags.serviceAccountLookup,
  };
}

function jwtOf(program: Program, flags: Flags): AuthenticationOptions["jwt"] {
  const isGiven = program.options.some(
    (option) =>
      option.long?.startsWith("--oidc-") &&
      program.getOptionValueSource(option.attributeName()) === "cli",
  );
  if (!isGiven) return undefined;
  const { oidcIssuerUrl: url, oidcClientId: audience } = flags;
  if (flags.authenticationConfig !== undefined)
    throw new AuthenticationFlagsError(
      "authentication-config file and oidc-* flags are mutually exclusive",
    );
  if (!url || !audience)
    throw new AuthenticationFlagsError(
      "oidc-issuer-url and oidc-client-id must be specified together when any oidc-* flags are set",
    );
  const { oidcUsernameClaim: claim, oidcUsernamePrefix: given, oidcGroupsClaim } = flags;
  // The defaults are kube-apiserver's. User names get the issuer URL as a prefix, so that a
  // provider's user "admin" is not the cluster's "admin".
  const prefix = given === "-" ? "" : given || (claim === "email" ? "" : `${url}#`);
  const groups = { claim: oidcGroupsClaim, prefix: flags.oidcGroupsPrefix ?? "" };
  const rules: JwtAuthenticator = {
    issuer: { url, audiences: [audience], certificateAuthority: flags.oidcCaFile },
    claimMappings: { username: { claim, prefix }, ...(oidcGroupsClaim ? { groups } : {}) },
    claimValidationRules: flags.oidcRequiredClaim.map(parseRequiredClaim),
  };
  return [{ rules, algorithms: flags.oidcSigningAlgs }];
}

function parseRequiredClaim(text: string): {
  readonly claim: string;
  readonly requiredValue: string;
} {
  const at = text.indexOf("=");
  if (at < 1)
    throw new AuthenticationFlagsError(
      `--oidc-required-claim: malformed pair, expect string=string: ${text}`,
    );
  return { claim: text.slice(0, at), requiredValue: text.slice(at + 1) };
}

function webhookOf(flags: Flags): AuthenticationOptions["webhook"] {
  const { authenticationTokenWebhookConfigFile: path } = flags;
  if (path === undefined) return undefined;
  try {
    return {
      server: loadKubeconfig({ path }),
      version: flags.authenticationTokenWebhookVersion,
      cacheTtlMs: flags.authenticationTokenWebhookCacheTtl,
    };
  } catch (error) {
    const flag = "--authentication-token-webhook-config-file";
    throw new AuthenticationFlagsError(`${flag}: ${errorText(error)}`);
  }
}

function appendValue(text: string, before: readonly string[]): readonly string[] {
  return [...before, text];
}

function parseHeaderNames(text: string): readonly string[] {
  const names = text.split(",").map((name) => name.trim());
  if (names.every((name) => name !== "")) return names;
  throw new InvalidArgumentError("Expected names of headers, none of them empty.");
}

function appendKeyFile(path: string, before: readonly string[]): readonly string[] {
  const text = readPemFile(path);
  readFlagValue(() => publicKeysIn(text));
  return [...before, text];
}

function parseHttpsUrl(text: string): string {
  if (URL.canParse(text) && new URL(text).protocol === "https:") return text;
  throw new InvalidArgumentError(
    `service-account-jwks-uri requires https scheme, parsed as: ${text}.`,
  );
}

function parseAlgorithms(text: string): readonly string[] {
  const names = parseCommaList(text);
  const known: readonly string[] = SIGNING_ALGORITHMS;
  const unknown = names.find((name) => !known.includes(name));
  if (unknown === undefined && names.length > 0) return names;
  throw new InvalidArgumentError(`oidc: unsupported signing alg: "${unknown ?? text}".`);
}

function parseReviewVersion(text: string): string {
  if (text === "v1" || text === "v1beta1") return text;
  throw new InvalidArgumentError(
    `unsupported authentication webhook version "${text}", supported versions are "v1", "v1beta1".`,
  );
}
