/** Validates an AuthenticationConfiguration, with the error texts of Kubernetes (apis/apiserver/validation). */
import { FieldErrors } from "@sagong/api/validation";
import { certificatesIn } from "@sagong/client/pki";
import type {
  AuthenticationConfiguration,
  ClaimMappings,
  JwtAuthenticator,
  JwtIssuer,
  PrefixedClaim,
} from "./authentication-configuration.ts";
import { compileClaimExpression } from "./claim-expressions.ts";

const MAX_AUTHENTICATORS = 64;
/**
 * The declared type of mapping expressions. Their actual result type is known only when a token is
 * evaluated.
 */
const ANY = ["dyn"];
const RESERVED = /^(?:.*\.)?(?:kubernetes|k8s)\.io\//;
const DOMAIN_PATH = /^[a-z0-9](?:[-a-z0-9.]*[a-z0-9])?\/\S+$/;

/** `disallowed` lists the service account token issuers, which another authenticator handles. */
export function configurationErrors(
  { jwt, anonymous }: AuthenticationConfiguration,
  disallowed: readonly string[],
): readonly string[] {
  const errors = new FieldErrors();
  if (jwt.length > MAX_AUTHENTICATORS) errors.tooMany("jwt", jwt.length, MAX_AUTHENTICATORS);
  const seen = new Set<string>();
  for (const [i, one] of jwt.entries()) {
    const path = `jwt[${i}]`;
    checkIssuer(one.issuer, { path: `${path}.issuer`, disallowed }, errors);
    if (seen.has(one.issuer.url)) errors.duplicate(`${path}.issuer.url`, one.issuer.url);
    seen.add(one.issuer.url);
    checkClaimRules(one, `${path}.claimValidationRules`, errors);
    checkMappings(one, `${path}.claimMappings`, errors);
    checkUserRules(one, `${path}.userValidationRules`, errors);
  }
  if (anonymous && !anonymous.enabled && (anonymous.conditions?.length ?? 0) > 0) {
    const why = "enabled should be set to true when conditions are defined";
    errors.invalid("anonymous.conditions", anonymous.conditions, why);
  }
  return errors.causes.map(({ field, message }) => `${field}: ${message}`);
}

interface IssuerContext {
  readonly path: string;
  readonly disallowed: readonly string[];
}

function checkIssuer(
  issuer: JwtIssuer,
  { path, disallowed }: IssuerContext,
  errors: FieldErrors,
): void {
  const {
    url,
    discoveryURL = "",
    certificateAuthority = "",
    audiences,
    audienceMatchPolicy,
  } = issuer;
  if (url === "") errors.required(`${path}.url`);
  else {
    if (disallowed.includes(url)) {
      const list = disallowed.toSorted().join(" ");
      errors.invalid(`${path}.url`, url, `URL must not overlap with disallowed issuers: [${list}]`);
    }
    checkUrl(url, `${path}.url`, errors);
  }
  if (discoveryURL !== "") {
    if (discoveryURL.replace(/\/+$/, "") === url.replace(/\/+$/, ""))
      errors.invalid(
        `${path}.discoveryURL`,
        discoveryURL,
        "discoveryURL must be different from URL",
      );
    checkUrl(discoveryURL, `${path}.discoveryURL`, errors);
  }
  if (audiences.length === 0)
    errors.required(`${path}.audiences`, `at least one ${path}.audiences is required`);
  for (const [i, audience] of audiences.entries()) {
    if (audience === "") errors.required(`${path}.audiences[${i}]`);
    if (audiences.indexOf(audience) < i) errors.duplicate(`${path}.audiences[${i}]`, audience);
  }
  const policy = audienceMatchPolicy ?? "";
  if (policy !== "MatchAny" && (audiences.length > 1 || policy !== "")) {
    const why =
      audiences.length > 1
        ? "audienceMatchPolicy must be MatchAny for multiple audiences"
        : "audienceMatchPolicy must be empty or MatchAny for single audience";
    errors.invalid(`${path}.audienceMatchPolicy`, policy, why);
  }
  if (certificateAuthority !== "" && !hasCertificates(certificateAuthority)) {
    const why = "data does not contain any valid RSA or ECDSA certificates";
    errors.invalid(`${path}.certificateAuthority`, "<omitted>", why);
  }
}

function hasCertificates(pem: string): boolean {
  try {
    return certificatesIn(pem).length > 0;
  } catch {
    return false; // Node.js' error contains no further information.
  }
}

function checkUrl(text: string, path: string, errors: FieldErrors): void {
  const error = (why: string): void => errors.invalid(path, text, why);
  if (!URL.canParse(text)) return error("expected an absolute URL");
  const url = new URL(text);
  if (url.protocol !== "https:") error("URL scheme must be https");
  if (url.username !== "" || url.password !== "")
    error("URL must not contain a username or password");
  if (url.search !== "") error("URL must not contain a query");
  if (url.hash !== "") error("URL must not contain a fragment");
}

function checkClaimRules(
  { claimValidationRules = [] }: JwtAuthenticator,
  list: string,
  errors: FieldErrors,
): void {
  const seen = new Set<string>();
  for (const [i, rule] of claimValidationRules.entries()) {
    const path = `${list}[${i}]`;
    const { claim = "", requiredValue = "", expression = "", message = "" } = rule;
    const place = claim === "" ? "expression" : "claim";
    if (claim !== "" && expression !== "")
      errors.invalid(path, claim, "claim and expression can't both be set");
    else if (claim === "" && expression === "")
      errors.required(path, "claim or expression is required");
    else if (seen.has(`${place} ${claim}${expression}`))
      errors.duplicate(`${path}.${place}`, claim + expression);
    else if (claim !== "" && message !== "")
      errors.invalid(`${path}.message`, message, "may not be specified when claim is set");
    else if (expression !== "" && requiredValue !== "")
      errors.invalid(
        `${path}.requiredValue`,
        requiredValue,
        "may not be specified when expression is set",
      );
    else if (expression !== "")
      checkExpression(
        "claims",
        expression,
        { path: `${path}.expression`, types: ["bool"] },
        errors,
      );
    seen.add(`${place} ${claim}${expression}`);
  }
}

function checkUserRules(
  { userValidationRules = [] }: JwtAuthenticator,
  list: string,
  errors: FieldErrors,
): void {
  const texts = userValidationRules.map(({ expression }) => expression);
  for (const [i, text] of texts.entries()) {
    const path = `${list}[${i}].expression`;
    if (!text) errors.required(path);
    else if (texts.indexOf(text) < i) errors.duplicate(path, text);
    else checkExpression("user", text, { path, types: ["bool"] }, errors);
  }
}

interface ExpressionContext {
  readonly path: string;
  readonly types: readonly string[];
}

function checkExpression(
  about: "claims" | "user",
  text: string,
  { path, types }: ExpressionContext,
  errors: FieldErrors,
): void {
  const compiled = compileClaimExpression(about, text, types);
  if ("error" in compiled) errors.invalid(path, text, compiled.error);
}

function checkMappings(
  { claimMappings, claimValidationRules = [] }: JwtAuthenticator,
  path: string,
  errors: FieldErrors,
): void {
  const { username, groups = {}, uid = {}, extra = [] } = claimMappings;
  checkPrefixedClaim(username, { path: `${path}.username`, types: ANY }, errors);
  if (!username.claim && !username.expression)
    errors.required(`${path}.username`, "claim or expression is required");
  checkPrefixedClaim(groups, { path: `${path}.groups`, types: ANY }, errors);
  if (uid.claim && uid.expression)
    errors.invalid(`${path}.uid`, "", "claim and expression can't both be set");
  else if (uid.expression)
    checkExpression(
      "claims",
      uid.expression,
      { path: `${path}.uid.expression`, types: ANY },
      errors,
    );
  checkExtra(extra, `${path}.extra`, errors);
  const seen = [
    username.expression,
    ...extra.map(({ valueExpression }) => valueExpression),
    ...claimValidationRules.map(({ expression }) => expression),
  ].join("\n");
  // Otherwise a user could choose any unverified address, and thus impersonate others.
  if (
    /\bclaims\s*\.\s*\??\s*email\b(?!_)/.test(username.expression ?? "") &&
    !/email_verified/.test(seen)
  )
    errors.invalid(
      `${path}.username.expression`,
      username.expression,
      "claims.email_verified must be used in claimMappings.username.expression or claimMappings.extra[*].valueExpression or claimValidationRules[*].expression when claims.email is used in claimMappings.username.expression",
    );
}

function checkPrefixedClaim(
  { claim, expression, prefix }: PrefixedClaim,
  { path, types }: ExpressionContext,
  errors: FieldErrors,
): void {
  if (claim && expression)
    return errors.invalid(path, "", "claim and expression can't both be set");
  if (expression) {
    if (prefix !== undefined)
      errors.invalid(`${path}.prefix`, prefix, "may not be specified when expression is set");
    checkExpression("claims", expression, { path: `${path}.expression`, types }, errors);
  } else if (claim && prefix === undefined) {
    const why =
      "prefix is required when claim is set. It can be set to an empty string to disable prefixing";
    errors.required(`${path}.prefix`, why);
  }
}

function checkExtra(
  extra: NonNullable<ClaimMappings["extra"]>,
  list: string,
  errors: FieldErrors,
): void {
  const keys = extra.map(({ key }) => key);
  for (const [i, { key, valueExpression }] of extra.entries()) {
    const path = `${list}[${i}]`;
    if (!DOMAIN_PATH.test(key))
      errors.invalid(`${path}.key`, key, 'must be a domain-prefixed path (such as "acme.io/foo")');
    if (key !== key.toLowerCase()) errors.invalid(`${path}.key`, key, "must be lowercase");
    if (RESERVED.test(key)) {
      const why = "k8s.io, kubernetes.io and their subdomains are reserved for Kubernetes use";
      errors.invalid(`${path}.key`, key, why);
    }
    if (keys.indexOf(key) < i) errors.duplicate(`${path}.key`, key);
    else if (!valueExpression) errors.required(`${path}.valueExpression`);
    else
      checkExpression(
        "claims",
        valueExpression,
        { path: `${path}.valueExpression`, types: ANY },
        errors,
      );
  }
}
