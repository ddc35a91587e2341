/**
 * Service account tokens in secrets of type `kubernetes.io/service-account-token`. They never
 * expire, and are valid as long as their secret contains them (k8s.io/kubernetes
 * pkg/serviceaccount/legacy.go). A label on the secret records the day of the last use. Kubernetes'
 * controller manager invalidates tokens that were unused for a year, and later deletes them.
 */
import { ifFound, keyOf, SECRETS, SERVICE_ACCOUNTS, type User } from "@sagong/api";
import { accountUser } from "@sagong/api/access";
import type { Secret } from "@sagong/api/gen/core-v1";
import { timeText } from "@sagong/api/meta";
import { type Clock, errorText, type Logger } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import type { SecretTokenClaims } from "@sagong/client/pki";
import { AuthenticationError } from "./authenticator.ts";

export interface SecretTokenDependencies {
  readonly client: ObjectClient;
  /** Whether the secret and the account must exist. False with `--service-account-lookup=false`. */
  readonly looksUp: boolean;
  readonly clock: Clock;
  readonly logger: Logger;
}

const LAST_USED = "kubernetes.io/legacy-token-last-used";
const INVALID_SINCE = "kubernetes.io/legacy-token-invalid-since";

/** The day in UTC, as in Kubernetes' labels: `2026-12-23`. */
export function dayText(wallMs: number): string {
  return timeText(wallMs).slice(0, 10);
}

/** Rejects with `AuthenticationError` if the secret contains another token or the account is gone. */
export async function authenticateSecretToken(
  token: string,
  claims: SecretTokenClaims,
  place: SecretTokenDependencies,
): Promise<User> {
  const { client, looksUp } = place;
  const namespace = claims["kubernetes.io/serviceaccount/namespace"];
  const name = claims["kubernetes.io/serviceaccount/service-account.name"];
  const uid = claims["kubernetes.io/serviceaccount/service-account.uid"];
  const user = { ...accountUser({ namespace, name }), uid };
  if (!looksUp) return user;
  const secretName = claims["kubernetes.io/serviceaccount/secret.name"];
  const [secret, account] = await Promise.all([
    ifFound(client.get(SECRETS, { namespace, name: secretName })),
    ifFound(client.get(SERVICE_ACCOUNTS, { namespace, name })),
  ]);
  if (secret?.data?.["token"] !== Buffer.from(token).toString("base64"))
    throw new AuthenticationError("service account token has been invalidated");
  if (account?.metadata.uid !== uid) {
    const found = account?.metadata.uid ?? "none";
    throw new AuthenticationError(`service account UID (${found}) does not match claim (${uid})`);
  }
  await recordLastUse(secret, place);
  if (!secret.metadata.labels?.[INVALID_SINCE]) return user;
  throw new AuthenticationError(
    `the token in secret ${namespace}/${secretName} for service account ${namespace}/${name} has been marked invalid. Use tokens from the TokenRequest API or manually created secret-based tokens, or remove the '${INVALID_SINCE}' label from the secret to temporarily allow use of this token`,
  );
}

/** Records the day of use in the secret, once per day. The token stays valid if the write fails. */
async function recordLastUse(
  secret: Secret,
  { client, clock, logger }: SecretTokenDependencies,
): Promise<void> {
  const { metadata } = secret;
  const today = dayText(clock.wallMs());
  // Another server's clock may be ahead.
  if ((metadata.labels?.[LAST_USED] ?? "") >= today) return;
  const patch = { metadata: { uid: metadata.uid, labels: { [LAST_USED]: today } } };
  try {
    await client.patch(SECRETS, keyOf(secret), patch, { type: "merge" });
  } catch (error) {
    logger.warn("cannot note the use of a service account token", { error: errorText(error) });
  }
}
