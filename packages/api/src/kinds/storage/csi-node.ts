/** CSI nodes: the storage drivers on a node. Each object has the name of its node. */
import { equalTrees } from "../../codec/json-tree.ts";
import type { CSINode, CSINodeDriver } from "../../gen/storage-v1.ts";
import { indexIn } from "../../list-search.ts";
import { qualifiedNameErrors } from "../../meta/names.ts";
import type { Given } from "../../resource.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { AGE, integerColumn, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { validateCsiDriverName } from "./driver-parameters.ts";

export const CSI_NODE: KindDefinition<CSINode> = {
  group: "storage.k8s.io",
  version: "v1",
  resource: "csinodes",
  kind: "CSINode",
  namespaced: false,
  singular: "csinode",
  shortNames: [],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  storage: { folder: "csinodes" },
  defaults: (node) => (node.spec?.drivers ? node : { ...node, spec: { drivers: [] } }),
  strategy: { ...clientOwnedStrategy<CSINode>(), updatesUnconditionally: false },
  rules: { ...METADATA_ONLY, always: validateDrivers, update: validateDriversUnchanged },
  warnings: NO_WARNINGS,
  columns: [NAME, integerColumn("Drivers", ({ spec }) => spec.drivers.length), AGE],
  selectableFields: [],
};

const MAX_NODE_ID = 256;

function validateDrivers({ spec }: Given<CSINode>, errors: FieldErrors): void {
  const names = new Set<string>();
  for (const [i, driver] of (spec?.drivers ?? []).entries()) {
    const { name = "", nodeID, allocatable, topologyKeys = [] } = driver;
    const at = `spec.drivers[${i}]`;
    validateCsiDriverName(name, `${at}.name`, errors);
    if (!nodeID) errors.required(`${at}.nodeID`);
    else if (nodeID.length > MAX_NODE_ID)
      errors.invalid(`${at}.nodeID`, nodeID, `must be ${MAX_NODE_ID} characters or less`);
    const { count = 0 } = allocatable ?? {};
    if (count < 0)
      errors.invalid(`${at}.allocatable.count`, count, "must be greater than or equal to 0");
    if (names.has(name)) errors.duplicate(`${at}.name`, name);
    names.add(name);
    for (const [j, key] of topologyKeys.entries()) {
      if (key === "") errors.required(at);
      if (indexIn(topologyKeys, key) < j) errors.duplicate(at, key);
      for (const why of qualifiedNameErrors(key)) errors.invalid(at, key, why);
    }
  }
}

/** An existing driver is immutable, except for its volume limit. */
function validateDriversUnchanged({ spec }: CSINode, before: CSINode, errors: FieldErrors): void {
  const known = new Map(before.spec.drivers.map((driver) => [driver.name, driver]));
  for (const driver of spec.drivers) {
    const old = known.get(driver.name);
    if (old && !equalTrees(withoutAllocatable(driver), withoutAllocatable(old)))
      errors.invalid("spec.drivers", driver, "field is immutable");
  }
}

function withoutAllocatable({ allocatable: _allocatable, ...driver }: CSINodeDriver): object {
  return driver;
}
