/**
 * Answers a registry's authentication challenge: with a password, or with a token from the
 * registry's token server.
 */
import { recordOrEmpty, tryParseJson } from "@sagong/base";
import { ImageError } from "../image-error.ts";
import type { Credentials } from "./credentials.ts";
import { type HttpClient, readResponseBody } from "./http-client.ts";
import { refusalReason } from "./refusal-reason.ts";

export interface Challenge {
  readonly scheme: string;
  readonly parameters: Readonly<Record<string, string>>;
}

const TOKEN_BYTES_MAX = 1024 * 1024;

/**
 * Parses `Bearer realm="https://…",service="…"` (RFC 9110, WWW-Authenticate). If there are several
 * challenges, the first supported one is used.
 */
export function parseChallenge(header: string): Challenge | undefined {
  const match = /(?:^|,\s*)(bearer|basic)\b([^]*)$/i.exec(header);
  if (!match) return undefined;
  const [, scheme = "", rest = ""] = match;
  const parameters: Record<string, string> = {};
  for (const [, name = "", quoted, plain] of rest.matchAll(
    /([\w-]+)\s*=\s*(?:"((?:[^"\\]|\\.)*)"|([^\s,"]+))/g,
  )) {
    parameters[name.toLowerCase()] ??= quoted?.replaceAll(/\\(.)/g, "$1") ?? plain ?? "";
  }
  return { scheme: scheme.toLowerCase(), parameters };
}

export interface AuthorizationOptions {
  readonly http: HttpClient;
  readonly credentials: Credentials | undefined;
  readonly isInsecure: boolean;
  readonly signal?: AbortSignal | undefined;
}

/** Returns the value of the Authorization header; undefined if no credentials match the challenge. */
export async function authorizationFor(
  { scheme, parameters }: Challenge,
  scope: string,
  { http, credentials, isInsecure, signal }: AuthorizationOptions,
): Promise<string | undefined> {
  if (scheme === "basic") return credentials && basicAuthHeader(credentials);
  const { realm = "", service } = parameters;
  if (!URL.canParse(realm) || !(isInsecure ? /^https?:/ : /^https:/).test(realm)) {
    throw new ImageError(
      "refused",
      `The registry's URL for tokens is ${JSON.stringify(realm)}, expected an https:// URL`,
    );
  }
  const url = new URL(realm);
  const asked = {
    ...(service === undefined ? {} : { service }),
    scope: parameters["scope"] ?? scope,
  };
  const token = credentials?.identityToken;
  if (token === undefined)
    for (const [name, value] of Object.entries(asked)) url.searchParams.set(name, value);
  const answer = await http.request({
    url,
    isInsecure,
    signal,
    ...(token === undefined
      ? { headers: credentials ? { authorization: basicAuthHeader(credentials) } : {} }
      : {
          method: "POST",
          headers: { "content-type": "application/x-www-form-urlencoded" },
          body: new URLSearchParams({
            ...asked,
            grant_type: "refresh_token",
            refresh_token: token,
            client_id: "sagong",
          }).toString(),
        }),
  });
  const body = await readResponseBody(answer, TOKEN_BYTES_MAX, url.host);
  const { statusCode = 0 } = answer;
  if (statusCode !== 200) {
    const refused = credentials
      ? `no token to user ${credentials.username || "(no name)"}`
      : "no token without credentials";
    throw new ImageError(
      statusCode >= 500 || statusCode === 429 ? "unreachable" : "denied",
      `${url.host} gave ${refused}: status ${statusCode}${refusalReason(body, credentials)}`,
    );
  }
  return `Bearer ${parseToken(body, url.host)}`;
}

function parseToken(body: Uint8Array, host: string): string {
  // The decoder drops a byte order mark.
  const answer = recordOrEmpty(tryParseJson(new TextDecoder().decode(body)));
  // Some servers send the token under both names, and others under only one name.
  const token = answer["token"] || answer["access_token"];
  if (typeof token !== "string" || token === "")
    throw new ImageError("denied", `${host} answers without a token`);
  if (/^[ -~]+$/.test(token)) return token;
  throw new ImageError("denied", `${host} answers with a token that no header can hold`);
}

function basicAuthHeader({ username, password }: Credentials): string {
  return `Basic ${Buffer.from(`${username}:${password}`).toString("base64")}`;
}
