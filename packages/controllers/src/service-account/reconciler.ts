/** Keeps a service account `default` in every namespace. */
import { isApiError, isNamespaceTerminating, NAMESPACES, SERVICE_ACCOUNTS } from "@sagong/api";
import { type ControllerContext, QueueController } from "@sagong/client/controller";

export class ServiceAccountController extends QueueController {
  readonly name: string = "serviceaccount";
  readonly #namespaces;
  readonly #accounts;

  constructor(shared: ControllerContext) {
    const context = shared.as("service-account-controller");
    super(context, "serviceaccount");
    this.#namespaces = context.informer(NAMESPACES);
    this.#accounts = context.informer(SERVICE_ACCOUNTS);
  }

  start(): void {
    this.#namespaces.onChange((now) => now && this.queue.add(now.metadata.name));
    this.#accounts.onChange((now, before) => {
      if (!now && before?.metadata.name === "default")
        this.queue.add(before.metadata.namespace ?? "");
    });
  }

  protected async reconcile(namespace: string): Promise<void> {
    const there = this.#namespaces.get(namespace);
    if (
      !there ||
      there.metadata.deletionTimestamp !== undefined ||
      this.#accounts.get(`${namespace}/default`)
    )
      return;
    try {
      await this.context.client.create(SERVICE_ACCOUNTS, {
        metadata: { name: "default", namespace },
      });
    } catch (error) {
      const isDone = isApiError(error, "AlreadyExists", "NotFound");
      if (!isDone && !isNamespaceTerminating(error)) throw error;
    }
  }
}
