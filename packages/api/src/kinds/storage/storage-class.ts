/** Storage classes: which driver creates the volumes, and with which parameters. */
import { equalTrees } from "../../codec/json-tree.ts";
import type { TopologySelectorTerm } from "../../gen/core-v1.ts";
import type { StorageClass } from "../../gen/storage-v1.ts";
import { indexIn } from "../../list-search.ts";
import { qualifiedNameErrors } from "../../meta/names.ts";
import type { Given } from "../../resource.ts";
import { STORAGE_CLASSES } from "../../resources.ts";
import { nodeLabelDeprecation } from "../../types/deprecated-node-labels.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { AGE, booleanColumn, column } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { forbidChanges, validateDriverName, validateParameters } from "./driver-parameters.ts";

const DEFAULT_CLASS = [
  "storageclass.kubernetes.io/is-default-class",
  "storageclass.beta.kubernetes.io/is-default-class",
];

/** The default class for claims without a class. If several are marked as default, the newest one wins, and then the first name. */
export function defaultClassOf(classes: readonly StorageClass[]): string | undefined {
  const made = ({ metadata }: StorageClass): string => metadata.creationTimestamp ?? "";
  const marked = classes.filter(isDefaultClass);
  const newest = marked.map(made).toSorted().at(-1);
  const names = marked
    .filter((one) => made(one) === newest)
    .map(({ metadata }) => metadata.name ?? "");
  return names.toSorted()[0];
}

function isDefaultClass({ metadata: { annotations = {} } }: StorageClass): boolean {
  return DEFAULT_CLASS.some((key) => annotations[key] === "true");
}

const RECLAIM_POLICIES = ["Delete", "Retain"];
const BINDING_MODES = ["Immediate", "WaitForFirstConsumer"];

export const STORAGE_CLASS: KindDefinition<StorageClass> = {
  ...STORAGE_CLASSES,
  singular: "storageclass",
  shortNames: ["sc"],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  storage: { folder: "storageclasses" },
  defaults: (storageClass) => ({
    ...storageClass,
    reclaimPolicy: storageClass.reclaimPolicy ?? "Delete",
    volumeBindingMode: storageClass.volumeBindingMode ?? "Immediate",
  }),
  strategy: clientOwnedStrategy<StorageClass>(),
  rules: {
    ...METADATA_ONLY,
    always: validateClass,
    update: (now, before, errors) => {
      forbidChanges(now, before, ["parameters", "provisioner", "reclaimPolicy"], errors);
      if (now.volumeBindingMode !== before.volumeBindingMode)
        errors.invalid("volumeBindingMode", now.volumeBindingMode, "field is immutable");
    },
  },
  warnings: ({ allowedTopologies = [] }) =>
    allowedTopologies.flatMap(({ matchLabelExpressions = [] }, i) =>
      matchLabelExpressions.flatMap(({ key }, j) => {
        const why = nodeLabelDeprecation(key);
        const at = `allowedTopologies[${i}].matchLabelExpressions[${j}].key`;
        return why === undefined ? [] : `${at}: ${why}`;
      }),
    ),
  columns: [
    column("Name", (storageClass, _nowMs, listed = () => [storageClass]) => {
      const { name = "" } = storageClass.metadata;
      const isDefault = isDefaultClass(storageClass) && defaultClassOf(listed()) === name;
      return isDefault ? `${name} (default)` : name;
    }),
    column("Provisioner", ({ provisioner }) => provisioner),
    column("ReclaimPolicy", ({ reclaimPolicy = "" }) => reclaimPolicy),
    column("VolumeBindingMode", ({ volumeBindingMode = "" }) => volumeBindingMode),
    booleanColumn(
      "AllowVolumeExpansion",
      ({ allowVolumeExpansion = false }) => allowVolumeExpansion,
    ),
    AGE,
  ],
  selectableFields: [],
};

function validateClass(storageClass: Given<StorageClass>, errors: FieldErrors): void {
  const { provisioner, parameters, reclaimPolicy, volumeBindingMode } = storageClass;
  validateDriverName(provisioner, "provisioner", errors);
  validateParameters(parameters, errors);
  if (reclaimPolicy && !RECLAIM_POLICIES.includes(reclaimPolicy))
    errors.notSupported("reclaimPolicy", reclaimPolicy, RECLAIM_POLICIES);
  if (!BINDING_MODES.includes(volumeBindingMode ?? ""))
    errors.notSupported("volumeBindingMode", volumeBindingMode, BINDING_MODES);
  validateTopologies(storageClass.allowedTopologies ?? [], errors);
}

function validateTopologies(
  terms: readonly Given<TopologySelectorTerm>[],
  errors: FieldErrors,
): void {
  // Kubernetes also compares each term with an empty term, so a term without expressions is refused
  // as a duplicate.
  const seen: unknown[] = [{}];
  for (const [i, { matchLabelExpressions = [] }] of terms.entries()) {
    const list = `allowedTopologies[${i}].matchLabelExpressions`;
    const values = new Map<string, readonly string[]>();
    for (const [j, expression] of matchLabelExpressions.entries()) {
      const at = `${list}[${j}]`;
      const { key = "", values: given = [] } = expression;
      if (given.length === 0) errors.required(`${at}.values`);
      for (const [k, value] of given.entries())
        if (indexIn(given, value) < k) errors.duplicate(`${at}.values[${k}]`, value);
      for (const why of qualifiedNameErrors(key)) errors.invalid(`${at}.key`, key, why);
      if (values.has(key)) errors.duplicate(`${at}.key`, key);
      values.set(key, [...new Set(given)].toSorted());
    }
    const term = Object.fromEntries(values);
    if (seen.some((one) => equalTrees(one, term))) errors.duplicate(list, "");
    seen.push(term);
  }
}
