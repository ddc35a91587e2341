/** Controller revisions: earlier templates of a stateful set or daemon set, for rollbacks. */
import { isRecord } from "@sagong/base";
import type { ControllerRevision } from "../../gen/apps-v1.ts";
import { CONTROLLER_REVISIONS } from "../../resources.ts";
import { checkImmutable, checkNotNegative } from "../../validation/validate-amount.ts";
import { AGE, column, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";

export const CONTROLLER_REVISION: KindDefinition<ControllerRevision> = {
  ...CONTROLLER_REVISIONS,
  singular: "controllerrevision",
  shortNames: [],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  storage: { folder: "controllerrevisions" },
  defaults: (revision) => revision,
  strategy: clientOwnedStrategy<ControllerRevision>(),
  rules: {
    ...METADATA_ONLY,
    always: ({ revision }, errors) => checkNotNegative(revision, "revision", errors),
    create: ({ data }, errors) => {
      if (data === undefined || data === null) errors.required("data", "data is mandatory");
      else if (!isRecord(data)) errors.required("data", "data must be a valid JSON object");
    },
    update: (now, before, errors) =>
      checkImmutable("data", { now: now.data, before: before.data }, errors),
  },
  warnings: NO_WARNINGS,
  columns: [
    NAME,
    column("Controller", controllerText),
    column("Revision", ({ revision }) => revision),
    AGE,
  ],
  selectableFields: [],
};

/** The controller as text, for example `statefulset.apps/web`. */
function controllerText({ metadata }: ControllerRevision): string {
  const owner = metadata.ownerReferences?.find(({ controller }) => controller === true);
  if (!owner) return "<none>";
  const group = owner.apiVersion.includes("/") ? owner.apiVersion.split("/")[0] : undefined;
  const kind = owner.kind.toLowerCase();
  return `${group === undefined ? kind : `${kind}.${group}`}/${owner.name}`;
}
