/**
 * Authenticates joining machines by bootstrap tokens, which are stored in secrets of kube-system
 * (`--enable-bootstrap-token-auth`).
 */
import { ifFound, SECRETS, type User } from "@sagong/api";
import type { Clock } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { BOOTSTRAP_NAMESPACE, bootstrapSecretName, bootstrapUser } from "@sagong/client/pki";
import type { ApiTokens } from "./api-tokens.ts";

export class BootstrapTokenAuthenticator implements ApiTokens {
  readonly #dependencies: { readonly client: ObjectClient; readonly clock: Clock };

  constructor(dependencies: { readonly client: ObjectClient; readonly clock: Clock }) {
    this.#dependencies = dependencies;
  }

  async authenticate(token: string): Promise<User | undefined> {
    const name = bootstrapSecretName(token);
    if (name === undefined) return undefined;
    const { client, clock } = this.#dependencies;
    const secret = await ifFound(client.get(SECRETS, { namespace: BOOTSTRAP_NAMESPACE, name }));
    return secret && bootstrapUser(token, secret, clock.wallMs());
  }
}
