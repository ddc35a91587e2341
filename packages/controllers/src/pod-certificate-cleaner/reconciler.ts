/** Deletes old PodCertificateRequests. A node that still waits for an answer creates a new one. */
import { keyOf, keyText, POD_CERTIFICATE_REQUESTS } from "@sagong/api";
import { type ControllerContext, deleteByUid, QueueController } from "@sagong/client/controller";

const KEEP_MS = 15 * 60_000;

export class PodCertificateCleaner extends QueueController {
  readonly name: string = "podcertificaterequest-cleaner";
  readonly #requests = this.context.informer(POD_CERTIFICATE_REQUESTS);

  constructor(shared: ControllerContext) {
    super(shared.as("podcertificaterequestcleaner"));
  }

  start(): void {
    this.#requests.onChange((now) => now && this.queue.add(keyText(keyOf(now))));
  }

  protected async reconcile(key: string): Promise<void> {
    const request = this.#requests.get(key);
    if (!request) return;
    const { clock, client } = this.context;
    const waitMs = Date.parse(request.metadata.creationTimestamp ?? "") + KEEP_MS - clock.wallMs();
    if (waitMs > 0) return this.queue.addAfter(key, waitMs);
    await deleteByUid(client, POD_CERTIFICATE_REQUESTS, request);
  }
}
