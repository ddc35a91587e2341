/**
 * Signs approved certificate signing requests with the cluster's certificate authority. A rejected
 * request gets the reason in its status.
 */
import { CERTIFICATE_SIGNING_REQUESTS, type Stored } from "@sagong/api";
import type {
  CertificateSigningRequest,
  CertificateSigningRequestCondition,
} from "@sagong/api/gen/certificates-v1";
import { type ControllerContext, ObjectController, writeStatus } from "@sagong/client/controller";
import { type CertificateRequest, type KeyPair, signCertificateRequest } from "@sagong/client/pki";
import { planSigning } from "./plan.ts";

export interface CertificateSigningOptions {
  /** Returns the certificate authority's current key pair (ECDSA P-256). */
  readonly authority: () => KeyPair;
  /** Maximum lifetime of certificates. Default: `CERTIFICATE_LIFETIME_MS`. */
  readonly lifetimeMs?: number | undefined;
}

/** Default of kube-controller-manager's --cluster-signing-duration. */
export const CERTIFICATE_LIFETIME_MS: number = 8_760 * 3_600_000;
const MIN_LIFETIME_MS = 600_000;

export class CertificateSigningController extends ObjectController<CertificateSigningRequest> {
  readonly name: string = "certificatesigningrequest-signing";
  readonly #options: CertificateSigningOptions;

  constructor(shared: ControllerContext, options: CertificateSigningOptions) {
    const context = shared.as("certificate-controller");
    super(context, context.informer(CERTIFICATE_SIGNING_REQUESTS));
    this.#options = options;
  }

  protected async reconcileObject(object: Stored<CertificateSigningRequest>): Promise<void> {
    const plan = planSigning(object);
    if (plan.kind === "nothing") return;
    const wanted =
      plan.kind === "sign"
        ? { ...object.status, certificate: this.#issueCertificate(plan.request, object.spec) }
        : { ...object.status, conditions: this.#withFailedCondition(object, plan.message) };
    // A conflict means that the request changed, for example was denied. The informer reports the
    // change.
    const change = { object, wanted, onlyThisVersion: true };
    await writeStatus(this.context.client, CERTIFICATE_SIGNING_REQUESTS, change);
  }

  /** The certificate as PEM, encoded in Base64 as JSON requires for bytes. */
  #issueCertificate(
    request: CertificateRequest,
    { usages = [], expirationSeconds }: CertificateSigningRequest["spec"],
  ): string {
    const { authority, lifetimeMs = CERTIFICATE_LIFETIME_MS } = this.#options;
    const askedMs = expirationSeconds === undefined ? lifetimeMs : expirationSeconds * 1_000;
    const policy = {
      nowMs: this.context.clock.wallMs(),
      lifetimeMs: Math.min(Math.max(askedMs, MIN_LIFETIME_MS), lifetimeMs),
      usages,
    };
    return Buffer.from(signCertificateRequest(request, policy, authority())).toString("base64");
  }

  #withFailedCondition(
    { status }: CertificateSigningRequest,
    message: string,
  ): readonly CertificateSigningRequestCondition[] {
    const nowText = this.context.nowText();
    const failure = { type: "Failed", status: "True", reason: "SignerValidationFailure", message };
    return [...(status?.conditions ?? []), { ...failure, lastUpdateTime: nowText }];
  }
}
