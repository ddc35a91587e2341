/**
 * The built-in signer of pod certificates. It has its own root CA, which no component of the
 * cluster trusts.
 */
import { POD_CERTIFICATE_REQUESTS, PODS, SERVICES, type Stored } from "@sagong/api";
import { POD_IDENTITY_SIGNER } from "@sagong/api/extensions";
import {
  type PodCertificateRequest,
  type PodCertificateRequestSpec,
  type PodCertificateRequestStatus,
} from "@sagong/api/gen/certificates-v1";
import { timeText } from "@sagong/api/meta";
import { POD_CERTIFICATE_SECONDS } from "@sagong/api/types";
import { type ControllerContext, ObjectController, writeStatus } from "@sagong/client/controller";
import { readCertificateRequest } from "@sagong/client/pki";
import { type Issuer, writeCertificate } from "@sagong/rpc/x509";
import { planIdentity, type PodIdentity } from "./plan.ts";

/** Allows for peers whose clocks are behind. The API server refuses five minutes. */
const BACKDATE_MS = 120_000;
/** Share of the lifetime after which the node renews a certificate. */
const REFRESH_SHARE = 0.5;
/** Denials wait this long, because informers lag, and a Service may be created after its pod. */
const DENIAL_DELAY_MS = 5_000;
const RECHECK_MS = 250;

export class PodCertificateSigner extends ObjectController<PodCertificateRequest> {
  readonly name: string = "pod-identity-signer";
  readonly #pods = this.context.informer(PODS);
  readonly #services = this.context.informer(SERVICES);
  readonly #authority: () => Issuer;

  constructor(shared: ControllerContext, authority: () => Issuer) {
    const context = shared.as("pod-identity-signer");
    super(context, context.informer(POD_CERTIFICATE_REQUESTS));
    this.#authority = authority;
  }

  protected async reconcileObject(
    object: Stored<PodCertificateRequest>,
    key: string,
  ): Promise<void> {
    if (object.spec.signerName !== POD_IDENTITY_SIGNER || object.status?.conditions?.length) return;
    const { metadata, spec } = object;
    const { clock, client } = this.context;
    const pod = this.#pods.get(`${metadata.namespace}/${spec.podName}`);
    const plan = planIdentity(object, pod, (service) => this.#services.get(service));
    const ageMs = clock.wallMs() - Date.parse(metadata.creationTimestamp ?? "");
    if (plan.kind === "deny" && ageMs < DENIAL_DELAY_MS)
      return this.queue.addAfter(key, RECHECK_MS);
    const wanted =
      plan.kind === "issue"
        ? this.#issue(spec, plan.identity)
        : this.#answer("Denied", plan.reason, plan.message);
    await writeStatus(client, POD_CERTIFICATE_REQUESTS, { object, wanted, onlyThisVersion: true });
  }

  #issue(
    spec: PodCertificateRequestSpec,
    { commonName, uri, names }: PodIdentity,
  ): PodCertificateRequestStatus {
    if (!spec.stubPKCS10Request)
      return this.#answer("Denied", "UnsupportedKeyType", "expected spec.stubPKCS10Request");
    const { publicKey } = readCertificateRequest(Buffer.from(spec.stubPKCS10Request, "base64"));
    // Certificates cannot be revoked, so none lasts longer than the default.
    const seconds = Math.min(
      spec.maxExpirationSeconds ?? Infinity,
      POD_CERTIFICATE_SECONDS.default,
    );
    const notBeforeMs = this.context.clock.wallMs() - BACKDATE_MS;
    const notAfterMs = notBeforeMs + seconds * 1_000;
    const owner = { subject: { commonName, organization: "" }, names, uris: [uri], addresses: [] };
    const content = { ...owner, publicKey, notBeforeMs, notAfterMs, isAuthority: false };
    return {
      ...this.#answer("Issued", "Issued", `issued for ${uri}`),
      certificateChain: writeCertificate(content, this.#authority()),
      notBefore: timeText(notBeforeMs),
      beginRefreshAt: timeText(notBeforeMs + seconds * 1_000 * REFRESH_SHARE),
      notAfter: timeText(notAfterMs),
    };
  }

  #answer(type: string, reason: string, message: string): PodCertificateRequestStatus {
    const lastTransitionTime = this.context.nowText();
    return { conditions: [{ type, status: "True", reason, message, lastTransitionTime }] };
  }
}
