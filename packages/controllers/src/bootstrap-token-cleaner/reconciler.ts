/** Deletes bootstrap tokens when they expire (kube-controller-manager's token-cleaner). */
import { isApiError, keyOf, keyText, SECRETS } from "@sagong/api";
import { type ControllerContext, QueueController } from "@sagong/client/controller";
import { BOOTSTRAP_NAMESPACE, BOOTSTRAP_TOKEN_TYPE, bootstrapExpiryMs } from "@sagong/client/pki";

/**
 * Maximum time until a token is checked again. A timer in Node.js cannot be longer than 24 days.
 */
const LOOK_MS = 86_400_000;

export class BootstrapTokenCleaner extends QueueController {
  readonly name: string = "token-cleaner";
  readonly #secrets;

  constructor(shared: ControllerContext) {
    const context = shared.as("token-cleaner");
    super(context);
    this.#secrets = context.informer(SECRETS, { fieldSelector: `type=${BOOTSTRAP_TOKEN_TYPE}` });
  }

  start(): void {
    this.#secrets.onChange((now) => {
      if (now?.metadata.namespace === BOOTSTRAP_NAMESPACE) this.queue.add(keyText(keyOf(now)));
    });
  }

  protected async reconcile(key: string): Promise<void> {
    const secret = this.#secrets.get(key);
    const endMs = secret && bootstrapExpiryMs(secret);
    if (!secret || endMs === undefined) return;
    const { clock, client } = this.context;
    const waitMs = endMs - clock.wallMs();
    if (waitMs > 0) return this.queue.addAfter(key, Math.min(waitMs, LOOK_MS));
    const { uid, resourceVersion } = secret.metadata;
    try {
      await client.delete(SECRETS, keyOf(secret), { preconditions: { uid, resourceVersion } });
    } catch (error) {
      // The token is gone, or its expiration changed. The informer reports the change.
      if (!isApiError(error, "NotFound", "Conflict")) throw error;
    }
  }
}
