/** Deletes bootstrap tokens when they expire (kube-controller-manager's token-cleaner). */
import { ifUnchanged, keyOf, SECRETS, type Stored } from "@sagong/api";
import { type Secret } from "@sagong/api/gen/core-v1";
import { type ControllerContext, ObjectController } from "@sagong/client/controller";
import { BOOTSTRAP_NAMESPACE, BOOTSTRAP_TOKEN_TYPE, bootstrapExpiryMs } from "@sagong/client/pki";

/**
 * Maximum time until a token is checked again. A timer in Node.js cannot be longer than 24 days.
 */
const LOOK_MS = 86_400_000;

export class BootstrapTokenCleaner extends ObjectController<Secret> {
  readonly name: string = "token-cleaner";

  constructor(shared: ControllerContext) {
    const context = shared.as("token-cleaner");
    super(context, context.informer(SECRETS, { fieldSelector: `type=${BOOTSTRAP_TOKEN_TYPE}` }));
  }

  protected override needsWork({ metadata }: Secret): boolean {
    return metadata.namespace === BOOTSTRAP_NAMESPACE;
  }

  protected async reconcileObject(secret: Stored<Secret>, key: string): Promise<void> {
    const endMs = bootstrapExpiryMs(secret);
    if (endMs === undefined) return;
    const { clock, client } = this.context;
    const waitMs = endMs - clock.wallMs();
    if (waitMs > 0) return this.queue.addAfter(key, Math.min(waitMs, LOOK_MS));
    const { uid, resourceVersion } = secret.metadata;
    // The token may be gone, or its expiration may have changed. The informer reports the change.
    await ifUnchanged(
      client.delete(SECRETS, keyOf(secret), { preconditions: { uid, resourceVersion } }),
    );
  }
}
