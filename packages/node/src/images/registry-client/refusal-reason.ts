import type { Credentials } from "./credentials.ts";

const TEXT_MAX = 300;

/**
 * Returns the reason that a registry or token server gives for a refusal, as a suffix for an error
 * message. Returns an empty string if no reason is given. The text appears in events, and more
 * people can read events than secrets. A response that repeats a password is therefore not shown.
 */
export function refusalReason(body: Buffer, credentials: Credentials | undefined): string {
  // Error formats of the distribution project, Docker's token server, and OAuth 2.
  const pattern = /"(?:message|details|error_description)"\s*:\s*"((?:[^"\\]|\\.)*)"/;
  const [, said = ""] = pattern.exec(body.toString("utf8")) ?? [];
  if (said === "" || secretsOf(credentials).some((secret) => said.includes(secret))) return "";
  return `: ${said.slice(0, TEXT_MAX)}`;
}

/** All secret values, as they are sent and as they appear in JSON. */
function secretsOf(credentials: Credentials | undefined): readonly string[] {
  if (!credentials) return [];
  const { username, password, identityToken = "" } = credentials;
  const pair = Buffer.from(`${username}:${password}`).toString("base64");
  return [password, JSON.stringify(password).slice(1, -1), identityToken, pair].filter(Boolean);
}
