/**
 * Restores service accounts and their token secrets. The new account has another uid, so old tokens
 * are invalid.
 */
import { SECRETS, SERVICE_ACCOUNTS } from "@sagong/api";
import type { Secret, ServiceAccount } from "@sagong/api/gen/core-v1";
import { ACCOUNT_NAME, ACCOUNT_UID, TOKEN_SECRET_TYPE } from "../../pki/secret-token.js";
import type { CurrentObjects } from "./current-objects.js";
import type { RestoredObject } from "./restored-object.js";

export async function restoreAccount(
  then: ServiceAccount,
  present: CurrentObjects,
): Promise<RestoredObject<ServiceAccount>> {
  const { namespace } = then.metadata;
  const secrets = [];
  const notes: string[] = [];
  for (const reference of then.secrets ?? []) {
    const { name = "" } = reference;
    if (await present.has(SECRETS, { namespace, name })) secrets.push(reference);
    else notes.push(`its secret ${name} no longer exists: removed from the account`);
  }
  const { secrets: _secrets, ...account } = then;
  return { object: secrets.length > 0 ? { ...account, secrets } : account, notes };
}

export async function remakeSecret(
  then: Secret,
  present: CurrentObjects,
): Promise<RestoredObject<Secret>> {
  if (then.type !== TOKEN_SECRET_TYPE) return { object: then, notes: [] };
  const { [ACCOUNT_UID]: uid, ...annotations } = then.metadata.annotations ?? {};
  const { namespace } = then.metadata;
  const name = annotations[ACCOUNT_NAME] ?? "";
  const account = await present.get(SERVICE_ACCOUNTS, { namespace, name });
  if (account?.metadata.uid === uid) return { object: then, notes: [] };
  const { token: _token, ...data } = then.data ?? {};
  const isThere = account ?? (await present.has(SERVICE_ACCOUNTS, { namespace, name }));
  const notes = [
    isThere
      ? `its service account ${name} was created again: the secret gets a new token`
      : `its service account ${name} no longer exists, and the cluster deletes the secret without it: undo serviceaccount/${name} first`,
  ];
  return { object: { ...then, metadata: { ...then.metadata, annotations }, data }, notes };
}
