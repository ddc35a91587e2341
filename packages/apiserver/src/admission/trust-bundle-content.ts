/** Checks that a trust bundle consists of distinct CA certificates. Changes nothing. */
import { invalid } from "@sagong/api";
import type { ClusterTrustBundle } from "@sagong/api/gen/certificates-v1";
import { FieldErrors } from "@sagong/api/validation";
import { parseCertificate, type PemBlock, pemBlocks } from "@sagong/client/pki";
import type { AdmissionPlugin } from "./admission.ts";

export const TRUST_BUNDLE_CONTENT: AdmissionPlugin = {
  name: "TrustBundleContent",
  operations: ["create", "update"],
  resources: ["clustertrustbundles.certificates.k8s.io"],
  validate: ({ kind, object, before }) => {
    const [now, stored] = [object, before] as ClusterTrustBundle[]; // The resource determines the type.
    const text = now?.spec?.trustBundle ?? "";
    if (text === stored?.spec?.trustBundle) return;
    const errors = new FieldErrors();
    for (const why of bundleErrors(pemBlocks(text)))
      errors.invalid("spec.trustBundle", "<value omitted>", why);
    if (errors.causes.length > 0) throw invalid(kind, object.metadata.name ?? "", errors.causes);
  },
};

function bundleErrors(blocks: readonly PemBlock[]): readonly string[] {
  if (blocks.length === 0) return ["at least one trust anchor must be provided"];
  const indexes = new Map<string, number>();
  return blocks.flatMap((block, i) => {
    if (block.type !== "CERTIFICATE") return `entry ${i} has bad block type: ${block.type}`;
    if (block.hasHeaders) return `entry ${i} has PEM block headers`;
    const certificate = parseCertificate(block);
    if (!certificate) return `entry ${i} does not parse as X.509`;
    if (!certificate.ca) return `entry ${i} does not have the CA bit set`;
    const same = indexes.get(certificate.fingerprint256);
    indexes.set(certificate.fingerprint256, i);
    return same === undefined ? [] : `duplicate trust anchor (indices [${same} ${i}])`;
  });
}
