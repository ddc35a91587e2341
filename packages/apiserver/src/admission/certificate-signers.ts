/**
 * CertificateApproval, CertificateSigning and ClusterTrustBundleAttest: a user needs permission for
 * the signer, in addition to permission to write. These plug-ins change nothing.
 */
import type { KubeObject } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { CertificateSigningRequest } from "@sagong/api/gen/certificates-v1";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "./admission.ts";
import { admissionForbidden } from "./admission-forbidden.ts";
import { isAuthorized } from "./check-authorization.ts";
import { withoutGcFields } from "./role-escalation.ts";

const REQUESTS = ["certificatesigningrequests.certificates.k8s.io"];

export const CERTIFICATE_APPROVAL: AdmissionPlugin = {
  name: "CertificateApproval",
  operations: ["update"],
  resources: REQUESTS,
  subresources: ["approval"],
  validate: async (request, reader) => {
    if (request.context.subresource !== "approval") return;
    const signer = signerOf(request.before);
    if (await mayUseSigner(request, { verb: "approve", signer }, reader)) return;
    const why = `user not permitted to approve requests with signerName ${JSON.stringify(signer)}`;
    throw admissionForbidden(request, why);
  },
};

export const CERTIFICATE_SIGNING: AdmissionPlugin = {
  name: "CertificateSigning",
  operations: ["update"],
  resources: REQUESTS,
  subresources: ["status"],
  validate: async (request, reader) => {
    if (request.context.subresource !== "status") return;
    const [now, before] = [request.object, request.before] as CertificateSigningRequest[]; // The resource determines the type.
    const isSame =
      now?.status?.certificate === before?.status?.certificate &&
      equalTrees(now?.status?.conditions ?? [], before?.status?.conditions ?? []);
    const signer = signerOf(before);
    if (isSame || (await mayUseSigner(request, { verb: "sign", signer }, reader))) return;
    const why = `user not permitted to sign requests with signerName ${JSON.stringify(signer)}`;
    throw admissionForbidden(request, why);
  },
};

export const CLUSTER_TRUST_BUNDLE_ATTEST: AdmissionPlugin = {
  name: "ClusterTrustBundleAttest",
  operations: ["create", "update"],
  resources: ["clustertrustbundles.certificates.k8s.io"],
  validate: async (request, reader) => {
    const { object, before } = request;
    // The garbage collector may remove owners and finalizers.
    if (before && equalTrees(withoutGcFields(object), withoutGcFields(before))) return;
    const signer = signerOf(object);
    if (signer === "" || (await mayUseSigner(request, { verb: "attest", signer }, reader))) return;
    const why = `user not permitted to attest for signerName ${JSON.stringify(signer)}`;
    throw admissionForbidden(request, why);
  },
};

function signerOf(object: KubeObject | undefined): string {
  return (object as CertificateSigningRequest | undefined)?.spec?.signerName ?? ""; // The object may also be a trust bundle.
}

interface SignerUse {
  readonly verb: string;
  readonly signer: string;
}

/**
 * Whether the user has permission for this signer, or for all signers in its domain
 * (`kubernetes.io/*`).
 */
export async function mayUseSigner(
  { context: { user } }: AdmissionRequest,
  { verb, signer }: SignerUse,
  { authorizer }: AdmissionReader,
): Promise<boolean> {
  const [domain = ""] = signer.split("/");
  const signers = { verb, group: "certificates.k8s.io", version: "*", resource: "signers" };
  for (const name of [signer, `${domain}/*`])
    if (await isAuthorized(authorizer, user, { ...signers, name })) return true;
  return false;
}
