/** Deletes old certificate signing requests. Machines create new ones every day. */
import { CERTIFICATE_SIGNING_REQUESTS, isApiError, type Stored } from "@sagong/api";
import type { CertificateSigningRequest } from "@sagong/api/gen/certificates-v1";
import { type Controller, type ControllerContext, ObjectQueue } from "@sagong/client/controller";
import { requestExpiryMs } from "./plan.ts";

export class CertificateCleaner implements Controller {
  readonly name: string = "certificatesigningrequest-cleaner";
  readonly #context: ControllerContext;
  readonly #requests: ObjectQueue<CertificateSigningRequest>;

  constructor(shared: ControllerContext) {
    const context = shared.as("certificate-controller");
    this.#context = context;
    const work = (request: Stored<CertificateSigningRequest>): Promise<void> =>
      this.#reconcile(request);
    this.#requests = new ObjectQueue(CERTIFICATE_SIGNING_REQUESTS, work, context);
  }

  start(): void {
    this.#requests.start();
  }

  close(): Promise<void> {
    return this.#requests.close();
  }

  async #reconcile(request: Stored<CertificateSigningRequest>): Promise<void> {
    const endMs = requestExpiryMs(request);
    if (endMs === undefined) return;
    const { clock, client } = this.#context;
    const waitMs = endMs - clock.wallMs();
    if (waitMs > 0) return this.#requests.requeueAfter(request, waitMs);
    const { name, uid, resourceVersion } = request.metadata;
    try {
      const preconditions = { uid, resourceVersion };
      await client.delete(CERTIFICATE_SIGNING_REQUESTS, { name }, { preconditions });
    } catch (error) {
      // The request is gone or has changed. The informer reports the change.
      if (!isApiError(error, "NotFound", "Conflict")) throw error;
    }
  }
}
