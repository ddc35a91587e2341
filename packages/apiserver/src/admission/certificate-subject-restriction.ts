/**
 * CertificateSubjectRestriction: refuses certificate requests for cluster admins. Records the user
 * who created the request. Sets `spec.username`, `uid`, `groups` and `extra`.
 */
import { invalid } from "@sagong/api";
import type { CertificateSigningRequest } from "@sagong/api/gen/certificates-v1";
import { pemBlock, userInfo } from "@sagong/api/kinds";
import { FieldErrors } from "@sagong/api/validation";
import { errorText } from "@sagong/base";
import { type CertificateRequest, readCertificateRequest } from "@sagong/client/pki";
import type { AdmissionPlugin, AdmissionRequest } from "./admission.ts";
import { admissionForbidden } from "./admission-forbidden.ts";

const CLIENT_SIGNER = "kubernetes.io/kube-apiserver-client";
const ADMINS = "system:masters";

export const CERTIFICATE_SUBJECT_RESTRICTION: AdmissionPlugin = {
  name: "CertificateSubjectRestriction",
  operations: ["create"],
  resources: ["certificatesigningrequests.certificates.k8s.io"],
  admit: (request) => {
    const object = request.object as CertificateSigningRequest; // The plug-in runs only for this resource.
    const {
      username: _username,
      uid: _uid,
      groups: _groups,
      extra: _extra,
      ...spec
    } = object.spec ?? {};
    const { user } = request.context;
    const content = parseRequestIfValid(request, spec.request ?? "");
    if (spec.signerName === CLIENT_SIGNER && content?.organizations.includes(ADMINS)) {
      const why = `use of ${CLIENT_SIGNER} signer with ${ADMINS} group is not allowed`;
      throw admissionForbidden(request, why);
    }
    const { username, uid, groups, extra } = userInfo(user);
    return { ...object, spec: { ...spec, username, uid, groups, extra } };
  },
};

/**
 * Parses the request. Returns undefined for an invalid request, which the kind's validation
 * reports.
 */
export function parseRequestIfValid(
  { kind, object }: AdmissionRequest,
  request: string,
): CertificateRequest | undefined {
  const block = pemBlock(request, "CERTIFICATE REQUEST");
  if (block === undefined) return undefined;
  try {
    return readCertificateRequest(Buffer.from(block, "base64"));
  } catch (error) {
    const errors = new FieldErrors();
    errors.invalid("spec.request", request, errorText(error));
    throw invalid(kind, object.metadata.name ?? "", errors.causes);
  }
}
