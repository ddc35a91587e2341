/** CSI drivers: the storage drivers of the cluster and their capabilities. */
import { equalTrees } from "../../codec/json-tree.ts";
import type { CSIDriver, CSIDriverSpec, TokenRequest } from "../../gen/storage-v1.ts";
import type { Given } from "../../resource.ts";
import { CSI_DRIVERS } from "../../resources.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { withDefaults } from "../../validation/type-definition.ts";
import { AGE, booleanColumn, column, listText, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";

const DEFAULTS: CSIDriverSpec = {
  attachRequired: true,
  podInfoOnMount: false,
  storageCapacity: false,
  fsGroupPolicy: "ReadWriteOnceWithFSType",
  volumeLifecycleModes: ["Persistent"],
  requiresRepublish: false,
  seLinuxMount: false,
  preventPodSchedulingIfMissing: false,
};

export const CSI_DRIVER: KindDefinition<CSIDriver> = {
  ...CSI_DRIVERS,
  singular: "csidriver",
  shortNames: [],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  storage: { folder: "csidrivers" },
  defaults: (driver) => ({ ...driver, spec: withDefaults(driver.spec ?? {}, DEFAULTS) }),
  strategy: {
    ...clientOwnedStrategy<CSIDriver>(),
    updatesUnconditionally: false,
    generationOf: ({ spec }) => spec,
  },
  rules: {
    ...METADATA_ONLY,
    always: ({ spec }, errors) => validateSpec(spec, errors),
    update: ({ spec }, before, errors) => {
      if (spec.attachRequired !== before.spec.attachRequired)
        errors.invalid("spec.attachedRequired", spec.attachRequired, "field is immutable");
      const modes = spec.volumeLifecycleModes;
      if (!equalTrees(modes, before.spec.volumeLifecycleModes))
        errors.invalid("spec.volumeLifecycleModes", modes, "field is immutable");
    },
  },
  warnings: ({ spec }, before) => {
    const { tokenRequests = [], serviceAccountTokenInSecrets } = spec;
    const isNew = !equalTrees(tokenRequests, before?.spec.tokenRequests ?? []);
    return isNew && tokenRequests.length > 0 && serviceAccountTokenInSecrets === undefined
      ? [
          "spec.serviceAccountTokenInSecrets is unset; if supported by this CSI driver, set to true to prevent possible logging of tokens in volume attributes",
        ]
      : [];
  },
  columns: [
    NAME,
    booleanColumn("AttachRequired", ({ spec }) => spec.attachRequired ?? true),
    booleanColumn("PodInfoOnMount", ({ spec }) => spec.podInfoOnMount ?? false),
    booleanColumn("StorageCapacity", ({ spec }) => spec.storageCapacity ?? false),
    column("TokenRequests", ({ spec }) =>
      spec.tokenRequests ? spec.tokenRequests.map(({ audience }) => audience).join(",") : "<unset>",
    ),
    booleanColumn("RequiresRepublish", ({ spec }) => spec.requiresRepublish ?? false),
    column("Modes", ({ spec }) => listText(spec.volumeLifecycleModes ?? [])),
    AGE,
  ],
  selectableFields: [],
};

const GROUP_POLICIES = ["File", "None", "ReadWriteOnceWithFSType"];
const MODES = ["Persistent", "Ephemeral"];
const MIN_UPDATE_SECONDS = 10;

function validateSpec(spec: Given<CSIDriverSpec>, errors: FieldErrors): void {
  const { fsGroupPolicy = "", tokenRequests = [], volumeLifecycleModes = [] } = spec;
  if (!GROUP_POLICIES.includes(fsGroupPolicy))
    errors.notSupported("spec.fsGroupPolicy", fsGroupPolicy, GROUP_POLICIES);
  validateTokenRequests(tokenRequests, errors);
  for (const mode of volumeLifecycleModes)
    if (!MODES.includes(mode)) errors.notSupported("spec.volumeLifecycleModes", mode, MODES);
  const seconds = spec.nodeAllocatableUpdatePeriodSeconds ?? MIN_UPDATE_SECONDS;
  if (seconds < MIN_UPDATE_SECONDS) {
    const why = "must be greater than or equal to 10 seconds";
    errors.invalid("spec.nodeAllocatableUpdatePeriodSeconds", seconds, why);
  }
  const inSecrets = spec.serviceAccountTokenInSecrets;
  if (inSecrets !== undefined && tokenRequests.length === 0) {
    const why = "serviceAccountTokenInSecrets is set but no tokenRequests are specified";
    errors.invalid("spec.serviceAccountTokenInSecrets", inSecrets, why);
  }
}

const MIN_TOKEN_SECONDS = 600;
const MAX_TOKEN_SECONDS = 2 ** 32;

function validateTokenRequests(
  requests: readonly Given<TokenRequest>[],
  errors: FieldErrors,
): void {
  const audiences = new Set<string>();
  for (const [i, { audience = "", expirationSeconds: seconds }] of requests.entries()) {
    const at = `spec.tokenRequests[${i}]`;
    if (audiences.has(audience)) {
      errors.duplicate(`${at}.audience`, audience);
      continue;
    }
    audiences.add(audience);
    if (seconds === undefined) continue;
    const error = (why: string): void => errors.invalid(`${at}.expirationSeconds`, seconds, why);
    if (seconds < MIN_TOKEN_SECONDS) error("may not specify a duration less than 10 minutes");
    if (seconds > MAX_TOKEN_SECONDS) error("may not specify a duration larger than 2^32 seconds");
  }
}
