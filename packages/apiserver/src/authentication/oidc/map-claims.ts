/** Maps the claims of a verified token to a user, by the rules of the issuer's configuration. Pure. */
import type { User } from "@sagong/api";
import { userInfo } from "@sagong/api/kinds";
import { AuthenticationError } from "../authenticator.ts";
import { CREDENTIAL_ID } from "../client-certificate.ts";
import type { JwtAuthenticator } from "./authentication-configuration.ts";
import { type ClaimExpression, compileClaimExpression } from "./claim-expressions.ts";

export type Claims = Readonly<Record<string, unknown>>;

/** Throws `AuthenticationError`. */
export function mapClaims(claims: Claims, rules: JwtAuthenticator): User {
  const { groups = {}, uid = {}, extra = [] } = rules.claimMappings;
  const user: User = {
    name: usernameOf(claims, rules),
    groups:
      groups.claim !== undefined && claims[groups.claim] !== undefined
        ? groupsOf(claims, groups.claim).map((group) => `${groups.prefix ?? ""}${group}`)
        : nonEmptyStringsOf(evaluateMapping(groups.expression, claims, "group claim")),
    ...uidOf(claims, uid),
    extra: {
      ...(typeof claims["jti"] === "string" ? { [CREDENTIAL_ID]: [`JTI=${claims["jti"]}`] } : {}),
      ...Object.fromEntries(
        extra
          .map(
            ({ key, valueExpression }) =>
              [
                key,
                nonEmptyStringsOf(evaluateMapping(valueExpression, claims, "extra claim")),
              ] as const,
          )
          .filter(([, values]) => values.length > 0),
      ),
    },
  };
  checkClaims(claims, rules);
  for (const { expression, message } of rules.userValidationRules ?? [])
    enforceRule("user", { expression, message }, userInfo(user));
  return user;
}

function usernameOf(claims: Claims, { claimMappings: { username } }: JwtAuthenticator): string {
  if (username.expression) {
    const value = evaluateMapping(username.expression, claims, "username claim");
    if (typeof value === "string" && value !== "") return value;
    throw oidcError("empty username via CEL expression is not allowed");
  }
  const { claim = "", prefix = "" } = username;
  const name = requireStringClaim(claims, claim, "username claims");
  const { email_verified: isVerified = true } = claims;
  if (claim === "email" && isVerified !== true) throw oidcError("email not verified");
  return prefix + name;
}

function uidOf(
  claims: Claims,
  { claim, expression }: NonNullable<JwtAuthenticator["claimMappings"]["uid"]>,
): Pick<User, "uid"> {
  if (claim)
    return claims[claim] === null ? {} : { uid: requireStringClaim(claims, claim, "uid claim") };
  if (!expression) return {};
  const value = evaluateMapping(expression, claims, "uid claim");
  if (typeof value === "string") return { uid: value };
  throw oidcError(
    "error evaluating uid claim expression: uid claim expression must return a string",
  );
}

function requireStringClaim(claims: Claims, claim: string, what: string): string {
  const value = claims[claim];
  if (typeof value === "string") return value;
  const why = value === undefined ? "claim not present" : "it is no string";
  throw oidcError(`parse ${what} ${JSON.stringify(claim)}: ${why}`);
}

/** The groups in a claim. A single group may be a string instead of a list, and null means no groups. */
function groupsOf(claims: Claims, claim: string): readonly string[] {
  const groups = [claims[claim]].flat().filter((one) => one !== null);
  if (groups.every((one) => typeof one === "string")) return groups;
  throw oidcError(
    `parse groups claim ${JSON.stringify(claim)}: expected a string or a list of strings`,
  );
}

function checkClaims(claims: Claims, { claimValidationRules = [] }: JwtAuthenticator): void {
  for (const { claim, requiredValue = "", expression, message } of claimValidationRules) {
    if (expression) {
      enforceRule("claims", { expression, message }, claims);
      continue;
    }
    const value = claims[claim ?? ""];
    if (value === undefined) throw oidcError(`required claim ${claim} not present in ID token`);
    if ((value ?? "") !== requiredValue)
      throw oidcError(
        `required claim ${claim} value does not match. Got = ${JSON.stringify(value)}, want = ${requiredValue}`,
      );
  }
}

function enforceRule(
  about: "claims" | "user",
  {
    expression,
    message = "",
  }: { readonly expression: string; readonly message?: string | undefined },
  value: unknown,
): void {
  const isMet = evaluate(compileClaimExpression(about, expression, ["bool"]), value, expression);
  if (isMet !== true) throw oidcError(`validation expression '${expression}' failed: ${message}`);
}

function evaluateMapping(expression: string | undefined, claims: Claims, what: string): unknown {
  if (!expression) return undefined;
  try {
    return evaluate(compileClaimExpression("claims", expression, ["dyn"]), claims, expression);
  } catch (error) {
    if (!(error instanceof AuthenticationError)) throw error;
    throw new AuthenticationError(
      error.message.replace("oidc: ", `oidc: error evaluating ${what} expression: `),
    );
  }
}

function evaluate(compiled: ClaimExpression, json: unknown, expression: string): unknown {
  if ("error" in compiled) throw oidcError(compiled.error);
  try {
    return compiled.evaluate(json);
  } catch (error) {
    const [why] = String(error).split("\n");
    throw oidcError(`expression '${expression}' resulted in error: ${why}`);
  }
}

/** Returns the strings in a value. Skips nulls and empty strings. */
function nonEmptyStringsOf(value: unknown): readonly string[] {
  const texts = [value ?? []].flat();
  if (!texts.every((one) => typeof one === "string"))
    throw oidcError("expression must return a string or a list of strings");
  return texts.filter((text) => text !== "");
}

function oidcError(why: string): AuthenticationError {
  return new AuthenticationError(`oidc: ${why}`);
}
