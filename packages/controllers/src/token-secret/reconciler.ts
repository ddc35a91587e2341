/**
 * Fills secrets of type `kubernetes.io/service-account-token`, and deletes them with their service
 * account.
 */
import {
  ifFound,
  isApiError,
  keyOf,
  keyText,
  SECRETS,
  SERVICE_ACCOUNTS,
  type Stored,
} from "@sagong/api";
import type { Secret, ServiceAccount } from "@sagong/api/gen/core-v1";
import { type ControllerContext, QueueController } from "@sagong/client/controller";
import type { IndexDefinition } from "@sagong/client/informer";
import {
  ACCOUNT_NAME,
  ACCOUNT_UID,
  renewCertificates,
  TOKEN_SECRET_TYPE,
} from "@sagong/client/pki";
import { planTokenSecret, type TokenSecretDependencies } from "./plan.ts";

/** Secrets, indexed by the `namespace/name` of their service account. */
const BY_ACCOUNT: IndexDefinition<Secret> = { keysOf: (secret) => [keyText(accountOf(secret))] };

export class TokenSecretController extends QueueController {
  readonly name: string = "serviceaccount-token";
  readonly #parts: TokenSecretDependencies;
  readonly #secrets;
  readonly #accounts;
  #stopRenewal: () => Promise<void> = () => Promise.resolve();

  constructor(context: ControllerContext, parts: TokenSecretDependencies) {
    super(context);
    this.#parts = parts;
    this.#secrets = context.informer(SECRETS, { fieldSelector: `type=${TOKEN_SECRET_TYPE}` });
    this.#accounts = context.informer(SERVICE_ACCOUNTS);
  }

  start(): void {
    const ofAccount = this.#secrets.index(BY_ACCOUNT);
    this.#secrets.onChange((now) => now && this.queue.add(keyText(keyOf(now))));
    this.#accounts.onChange((now, before) => {
      if (now || !before) return;
      for (const secret of ofAccount.get(keyText(keyOf(before))))
        this.queue.add(keyText(keyOf(secret)));
    });
    // A renewed CA changes every secret.
    this.#stopRenewal = renewCertificates(() => {
      for (const secret of this.#secrets.list()) this.queue.add(keyText(keyOf(secret)));
      return Promise.resolve();
    }, this.context);
  }

  override async close(): Promise<void> {
    await this.#stopRenewal();
    await this.queue.close();
  }

  protected async reconcile(key: string): Promise<void> {
    const secret = this.#secrets.get(key);
    if (!secret) return;
    const { client } = this.context;
    const account = await this.#accountOf(secret);
    try {
      if (!account) {
        const preconditions = { uid: secret.metadata.uid };
        return await client.delete(SECRETS, keyOf(secret), { preconditions });
      }
      const wanted = planTokenSecret(secret, account, this.#parts);
      if (wanted) await client.update(SECRETS, wanted);
    } catch (error) {
      // The secret is gone or has changed. The informer reports the change.
      if (!isApiError(error, "NotFound", "Conflict")) throw error;
    }
  }

  /**
   * The service account of the secret. The API server is asked if the informer does not show a new
   * account yet.
   */
  async #accountOf(secret: Secret): Promise<Stored<ServiceAccount> | undefined> {
    const key = accountOf(secret);
    const uid = secret.metadata.annotations?.[ACCOUNT_UID];
    const isOurs = (one?: ServiceAccount): boolean => !uid || one?.metadata.uid === uid;
    const known = this.#accounts.get(keyText(key));
    if (known && isOurs(known)) return known;
    const found = await ifFound(this.context.client.get(SERVICE_ACCOUNTS, key));
    return isOurs(found) ? found : undefined;
  }
}

function accountOf({ metadata }: Secret): { readonly namespace: string; readonly name: string } {
  const { namespace = "", annotations } = metadata;
  return { namespace, name: annotations?.[ACCOUNT_NAME] ?? "" };
}
