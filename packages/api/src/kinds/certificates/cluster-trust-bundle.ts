/** Trust bundles: CA certificates that pods can mount. Admission parses the certificates. */
import type { ClusterTrustBundle } from "../../gen/certificates-v1.ts";
import { exceedsByteLimit } from "../../meta/byte-size.ts";
import type { Given } from "../../resource.ts";
import { CLUSTER_TRUST_BUNDLES } from "../../resources.ts";
import { checkSignerName, trustBundleNameErrors } from "../../types/signers.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { column, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { clientOwnedStrategy, METADATA_ONLY, NO_WARNINGS } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";

const MAX_BUNDLE_BYTES = 1_024 * 1_024;

export const CLUSTER_TRUST_BUNDLE: KindDefinition<ClusterTrustBundle> = {
  ...CLUSTER_TRUST_BUNDLES,
  singular: "clustertrustbundle",
  shortNames: [],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  storage: { folder: "clustertrustbundles" },
  defaults: (bundle) => bundle,
  strategy: { ...clientOwnedStrategy<ClusterTrustBundle>(), updatesUnconditionally: false },
  rules: {
    ...METADATA_ONLY,
    nameForm: "path-segment",
    always: validateBundle,
    update: (now, before, errors) => {
      if (signerOf(now) !== signerOf(before))
        errors.invalid("spec.signerName", signerOf(now), "field is immutable");
    },
  },
  warnings: NO_WARNINGS,
  columns: [NAME, column("SignerName", (bundle) => signerOf(bundle) || "<none>")],
  selectableFields: [{ name: "spec.signerName", read: signerOf }],
};

function signerOf({ spec }: Given<ClusterTrustBundle>): string {
  return spec?.signerName ?? "";
}

function validateBundle(bundle: Given<ClusterTrustBundle>, errors: FieldErrors): void {
  const name = bundle.metadata?.name ?? "";
  const signer = signerOf(bundle);
  for (const why of trustBundleNameErrors(name, signer)) errors.invalid("metadata.name", name, why);
  if (signer !== "") checkSignerName(signer, "spec.signerName", errors);
  if (exceedsByteLimit([bundle.spec?.trustBundle ?? ""], MAX_BUNDLE_BYTES))
    errors.tooLong("spec.trustBundle", MAX_BUNDLE_BYTES);
}
