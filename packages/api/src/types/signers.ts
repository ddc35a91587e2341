/** Checks that certificate requests, trust bundles and their projected volumes share. */
import { dnsLabelError, dnsSubdomainError, dnsSubdomainErrors } from "../meta/names.ts";
import type { Check } from "../validation/checks.ts";
import { validateAnnotations } from "../validation/validate-annotations.ts";

/** Lifetimes of pod certificates. */
export const POD_CERTIFICATE_SECONDS = { min: 3_600, default: 86_400, max: 7_862_400 } as const;

/** Kubernetes' own signers issue certificates for at most one day. */
export function maxCertificateSeconds(signer = ""): number {
  const isOfKubernetes = /^(?:[^/]*\.)?kubernetes\.io\//.test(signer);
  return isOfKubernetes ? POD_CERTIFICATE_SECONDS.default : POD_CERTIFICATE_SECONDS.max;
}

/** The names of a signer's trust bundles begin with this prefix. */
export function trustBundlePrefix(signer: string): string {
  return `${signer.replaceAll("/", ":")}:`;
}

export function trustBundleNameErrors(name: string, signer: string): readonly string[] {
  if (signer === "" && name.includes(":"))
    return ['ClusterTrustBundle without signer name must not have ":" in its name'];
  const prefix = signer === "" ? "" : trustBundlePrefix(signer);
  if (name.startsWith(prefix)) return dnsSubdomainErrors(name.slice(prefix.length));
  return [`ClusterTrustBundle for signerName ${signer} must be named with prefix ${prefix}`];
}

/** Checks the annotations that a pod passes to its signer. */
export const checkUserAnnotations: Check<Readonly<Record<string, string>>> = (
  annotations,
  at,
  errors,
) => {
  validateAnnotations(annotations, at, errors);
  for (const key of Object.keys(annotations).filter((one) => !one.includes("/")))
    errors.invalid(at, key, 'must be a domain-prefixed key (such as "acme.io/foo")');
};

/** Checks a signer's name, for example `example.com/signer`. */
export const checkSignerName: Check<string> = (signer, at, errors) => {
  if (signer === "") return errors.required(at);
  const [domain = "", path, ...rest] = signer.split("/");
  if (path === undefined || rest.length > 0) {
    const why = "must be a fully qualified domain and path of the form 'example.com/signer-name'";
    return errors.invalid(at, signer, why);
  }
  const labels = domain.split(".");
  for (const [part, values, errorOf] of [
    [domain, labels, dnsLabelError],
    [path, path.split("."), dnsSubdomainError],
  ] as const) {
    const wrong = values.find((value) => errorOf(value) !== undefined);
    if (wrong !== undefined)
      errors.invalid(at, part, `validating label ${JSON.stringify(wrong)}: ${errorOf(wrong)}`);
  }
  if (labels.length < 2) {
    const why = "should be a domain with at least two segments separated by dots";
    errors.invalid(at, domain, why);
  }
};
