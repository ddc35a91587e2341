/** Deletes old PodCertificateRequests. A node that still waits for an answer creates a new one. */
import { POD_CERTIFICATE_REQUESTS, type Stored } from "@sagong/api";
import { type PodCertificateRequest } from "@sagong/api/gen/certificates-v1";
import { type ControllerContext, deleteByUid, ObjectController } from "@sagong/client/controller";

const KEEP_MS = 15 * 60_000;

export class PodCertificateCleaner extends ObjectController<PodCertificateRequest> {
  readonly name: string = "podcertificaterequest-cleaner";

  constructor(shared: ControllerContext) {
    const context = shared.as("podcertificaterequestcleaner");
    super(context, context.informer(POD_CERTIFICATE_REQUESTS));
  }

  protected async reconcileObject(
    request: Stored<PodCertificateRequest>,
    key: string,
  ): Promise<void> {
    const { clock, client } = this.context;
    const waitMs = Date.parse(request.metadata.creationTimestamp ?? "") + KEEP_MS - clock.wallMs();
    if (waitMs > 0) return this.queue.addAfter(key, waitMs);
    await deleteByUid(client, POD_CERTIFICATE_REQUESTS, request);
  }
}
