/** Deletes old certificate signing requests. Machines create new ones every day. */
import { CERTIFICATE_SIGNING_REQUESTS, ifUnchanged, type Stored } from "@sagong/api";
import type { CertificateSigningRequest } from "@sagong/api/gen/certificates-v1";
import { type ControllerContext, ObjectController } from "@sagong/client/controller";
import { requestExpiryMs } from "./plan.ts";

export class CertificateCleaner extends ObjectController<CertificateSigningRequest> {
  readonly name: string = "certificatesigningrequest-cleaner";

  constructor(shared: ControllerContext) {
    const context = shared.as("certificate-controller");
    super(context, context.informer(CERTIFICATE_SIGNING_REQUESTS));
  }

  protected async reconcileObject(
    request: Stored<CertificateSigningRequest>,
    key: string,
  ): Promise<void> {
    const endMs = requestExpiryMs(request);
    if (endMs === undefined) return;
    const { clock, client } = this.context;
    const waitMs = endMs - clock.wallMs();
    if (waitMs > 0) return this.queue.addAfter(key, waitMs);
    const { name, uid, resourceVersion } = request.metadata;
    const preconditions = { uid, resourceVersion };
    // The request may be gone or changed. The informer reports the change.
    await ifUnchanged(client.delete(CERTIFICATE_SIGNING_REQUESTS, { name }, { preconditions }));
  }
}
