/**
 * Decides which certificate signing requests can be approved automatically, and which permission
 * their authors need.
 */
import type { CertificateSigningRequest } from "@sagong/api/gen/certificates-v1";
import {
  certificateRequestOf,
  KUBELET_CLIENT_SIGNER,
  kubeletClientError,
} from "../certificate-signing/plan.ts";

export interface Approval {
  /** Subresource of certificatesigningrequests that the author must be allowed to create. */
  readonly subresource: "nodeclient" | "selfnodeclient";
  readonly message: string;
}

/** The possible approvals, in the order to try them. Empty if a person must decide. */
export function planApproval({ spec, status }: CertificateSigningRequest): readonly Approval[] {
  const isDecided = status?.conditions?.some(
    ({ type }) => type === "Approved" || type === "Denied",
  );
  if (isDecided || status?.certificate || spec.signerName !== KUBELET_CLIENT_SIGNER) return [];
  const request = certificateRequestOf(spec);
  if (kubeletClientError(request, spec.usages ?? []) !== undefined) return [];
  const own: Approval = {
    subresource: "selfnodeclient",
    message: "Auto approving self kubelet client certificate after SubjectAccessReview.",
  };
  const other: Approval = {
    subresource: "nodeclient",
    message: "Auto approving kubelet client certificate after SubjectAccessReview.",
  };
  return spec.username === request.commonName ? [own, other] : [other];
}
