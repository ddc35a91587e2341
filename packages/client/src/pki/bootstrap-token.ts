/**
 * Bootstrap tokens, which machines use to join as nodes. A token has the form `id.secret` and is
 * stored in the Secret `bootstrap-token-<id>` in kube-system (k8s.io/cluster-bootstrap). Pure.
 */
import { createHmac, timingSafeEqual } from "node:crypto";
import type { User } from "@sagong/api";
import type { Secret } from "@sagong/api/gen/core-v1";

export const BOOTSTRAP_TOKEN_TYPE = "bootstrap.kubernetes.io/token";
export const BOOTSTRAP_NAMESPACE = "kube-system";
const NAME_PREFIX = "bootstrap-token-";
const TOKEN = /^([a-z0-9]{6})\.([a-z0-9]{16})$/;
const GROUP = "system:bootstrappers";
const MORE_GROUPS = /^system:bootstrappers:[a-z0-9:-]{0,255}[a-z0-9]$/;

export type BootstrapUse = "authentication" | "signing";

/** Name of the secret for a token; undefined if the text is not a bootstrap token. */
export function bootstrapSecretName(token: string): string | undefined {
  const [, id] = TOKEN.exec(token) ?? [];
  return id === undefined ? undefined : `${NAME_PREFIX}${id}`;
}

export interface BootstrapToken {
  readonly id: string;
  readonly secret: string;
}

/** Undefined if the text is not a bootstrap token. */
export function parseBootstrapToken(text: string): BootstrapToken | undefined {
  const [, id, secret] = TOKEN.exec(text) ?? [];
  return id === undefined || secret === undefined ? undefined : { id, secret };
}

/** A JSON Web Signature without its payload (RFC 7515, appendix F). */
export function clusterInfoSignature(content: string, { id, secret }: BootstrapToken): string {
  const head = Buffer.from(JSON.stringify({ alg: "HS256", kid: id })).toString("base64url");
  const payload = Buffer.from(content).toString("base64url");
  const hash = createHmac("sha256", secret).update(`${head}.${payload}`).digest("base64url");
  return `${head}..${hash}`;
}

/** Returns the secret's token if the token is allowed for this use and has not expired. */
export function usableToken(
  secret: Secret,
  use: BootstrapUse,
  nowMs: number,
): BootstrapToken | undefined {
  const { metadata, type } = secret;
  const [id, text] = [dataOf(secret, "token-id"), dataOf(secret, "token-secret")];
  const isUsable =
    type === BOOTSTRAP_TOKEN_TYPE &&
    metadata.deletionTimestamp === undefined &&
    metadata.name === `${NAME_PREFIX}${id}` &&
    text !== "" &&
    dataOf(secret, `usage-bootstrap-${use}`) === "true" &&
    (bootstrapExpiryMs(secret) ?? Infinity) > nowMs;
  return isUsable ? { id, secret: text } : undefined;
}

/** Expiry time; undefined if the token does not expire. An invalid time counts as expired. */
export function bootstrapExpiryMs(secret: Secret): number | undefined {
  const text = dataOf(secret, "expiration");
  if (text === "") return undefined;
  const endMs = Date.parse(text);
  return Number.isNaN(endMs) ? -Infinity : endMs;
}

/** The user of a token; undefined if the token does not match the secret. */
export function bootstrapUser(token: string, secret: Secret, nowMs: number): User | undefined {
  const known = usableToken(secret, "authentication", nowMs);
  if (!known || !equalsInConstantTime(token, `${known.id}.${known.secret}`)) return undefined;
  const text = dataOf(secret, "auth-extra-groups");
  const more = text === "" ? [] : text.split(",");
  if (!more.every((group) => MORE_GROUPS.test(group))) return undefined;
  const groups = [...new Set([GROUP, ...more])].toSorted();
  return { name: `system:bootstrap:${known.id}`, groups: [...groups, "system:authenticated"] };
}

/** Compares in constant time, so that the duration does not reveal how much is correct. */
function equalsInConstantTime(given: string, known: string): boolean {
  const [a, b] = [Buffer.from(given), Buffer.from(known)];
  return a.length === b.length && timingSafeEqual(a, b);
}

function dataOf({ data }: Secret, key: string): string {
  return Buffer.from(data?.[key] ?? "", "base64").toString("utf8");
}
