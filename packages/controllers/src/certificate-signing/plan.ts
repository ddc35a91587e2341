/**
 * Decides whether a certificate signing request is signed, by the rules of Kubernetes' own signers
 * (k8s.io/kubernetes pkg/controller/certificates/signer, pkg/apis/certificates/helpers.go).
 */
import type { CertificateSigningRequest } from "@sagong/api/gen/certificates-v1";
import { pemBlock } from "@sagong/api/kinds";
import {
  type AlternativeName,
  type CertificateRequest,
  readCertificateRequest,
} from "@sagong/client/pki";

export const KUBELET_CLIENT_SIGNER = "kubernetes.io/kube-apiserver-client-kubelet";
export const KUBELET_SERVING_SIGNER = "kubernetes.io/kubelet-serving";

export type SigningPlan =
  /** The request is not decided yet, already completed, or for another signer. */
  | { readonly kind: "nothing" }
  | { readonly kind: "fail"; readonly message: string }
  | { readonly kind: "sign"; readonly request: CertificateRequest };

/** Returns the reason why a signer rejects a request; undefined if the signer accepts it. */
type Rule = (request: CertificateRequest, usages: readonly string[]) => string | undefined;

const SIGNERS: Readonly<Record<string, Rule>> = {
  "kubernetes.io/kube-apiserver-client": clientError,
  [KUBELET_CLIENT_SIGNER]: kubeletClientError,
  [KUBELET_SERVING_SIGNER]: kubeletServingError,
  // Only requests of older API versions use this signer.
  "kubernetes.io/legacy-unknown": () => undefined,
};

export function planSigning({ spec, status }: CertificateSigningRequest): SigningPlan {
  const has = (type: string): boolean =>
    status?.conditions?.some((condition) => condition.type === type) ?? false;
  const errorOf = SIGNERS[spec.signerName];
  const isDue = has("Approved") && !has("Denied") && !has("Failed") && !status?.certificate;
  if (!isDue || !errorOf) return { kind: "nothing" };
  const request = certificateRequestOf(spec);
  const message = errorOf(request, spec.usages ?? []);
  return message === undefined ? { kind: "sign", request } : { kind: "fail", message };
}

/** Parses the PEM request. The API server has already checked that it is valid. */
export function certificateRequestOf({
  request,
}: CertificateSigningRequest["spec"]): CertificateRequest {
  return readCertificateRequest(
    Buffer.from(pemBlock(request, "CERTIFICATE REQUEST") ?? "", "base64"),
  );
}

const OPTIONAL_CLIENT_USAGES = ["digital signature", "key encipherment"];

function clientError(_request: CertificateRequest, usages: readonly string[]): string | undefined {
  const odd = usages.find((one) => one !== "client auth" && !OPTIONAL_CLIENT_USAGES.includes(one));
  if (odd !== undefined) return `invalid usage for client certificate: ${odd}`;
  if (usages.includes("client auth")) return undefined;
  return "missing required usage for client certificate: client auth";
}

export function kubeletClientError(
  request: CertificateRequest,
  usages: readonly string[],
): string | undefined {
  return (
    groupError(request) ??
    alternativeNameError(request, ["dns", "email", "address", "uri"]) ??
    nodeNameError(request) ??
    usageError(usages, "client auth")
  );
}

export function kubeletServingError(
  request: CertificateRequest,
  usages: readonly string[],
): string | undefined {
  const isReached = request.alternatives.some(({ kind }) => kind === "dns" || kind === "address");
  return (
    groupError(request) ??
    (isReached ? undefined : "DNS or IP subjectAltName is required") ??
    alternativeNameError(request, ["email", "uri"]) ??
    usageError(usages, "server auth") ??
    nodeNameError(request)
  );
}

function groupError({ organizations }: CertificateRequest): string | undefined {
  if (organizations.length === 1 && organizations[0] === "system:nodes") return undefined;
  return "subject organization is not system:nodes";
}

function nodeNameError({ commonName }: CertificateRequest): string | undefined {
  if (commonName.startsWith("system:node:")) return undefined;
  return "subject common name does not begin with system:node:";
}

const WORDS: Readonly<Record<AlternativeName["kind"], string>> = {
  address: "IP",
  dns: "DNS",
  email: "Email",
  other: "other",
  uri: "URI",
};

function alternativeNameError(
  { alternatives }: CertificateRequest,
  refused: readonly AlternativeName["kind"][],
): string | undefined {
  const found = refused.find((kind) => alternatives.some((one) => one.kind === kind));
  return found && `${WORDS[found]} subjectAltNames are not allowed`;
}

/** Checks the usages. "key encipherment" is optional, because only RSA keys can encipher keys. */
function usageError(usages: readonly string[], purpose: string): string | undefined {
  const full = [purpose, "digital signature", "key encipherment"].toSorted();
  const wanted = [full, full.filter((usage) => usage !== "key encipherment")];
  const given = usages.toSorted().join(",");
  if (wanted.some((set) => set.join(",") === given)) return undefined;
  return `usages did not match [${full.join(" ")}]`;
}
