/** Flow schemas: assign requests to priority levels. */
import type { FlowSchema } from "../../gen/flowcontrol-v1.ts";
import type { Resource } from "../../resource.ts";
import { AGE, column, integerColumn, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, withMetadataOf, workloadStrategy } from "../strategies.ts";
import { statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { validateConditionTypes, validateFlowSchema } from "./flow-schema-rules.ts";

const FLOW_SCHEMAS: Resource<FlowSchema> = {
  group: "flowcontrol.apiserver.k8s.io",
  version: "v1",
  resource: "flowschemas",
  kind: "FlowSchema",
  namespaced: false,
};

const PRECEDENCE = 1_000;

export const FLOW_SCHEMA: KindDefinition<FlowSchema> = {
  ...FLOW_SCHEMAS,
  singular: "flowschema",
  shortNames: [],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [statusSubresource(FLOW_SCHEMAS)],
  storage: { folder: "flowschemas" },
  defaults: (schema) => {
    const { spec } = schema;
    if (!spec || spec.matchingPrecedence) return schema;
    return { ...schema, spec: { ...spec, matchingPrecedence: PRECEDENCE } };
  },
  strategy: { ...workloadStrategy<FlowSchema>(), prepareStatus: withMetadataOf },
  rules: { ...METADATA_ONLY, always: validateFlowSchema, status: validateConditionTypes },
  warnings: NO_WARNINGS,
  columns: [
    NAME,
    column("PriorityLevel", ({ spec }) => spec?.priorityLevelConfiguration.name ?? ""),
    integerColumn("MatchingPrecedence", ({ spec }) => spec?.matchingPrecedence ?? 0),
    column("DistinguisherMethod", ({ spec }) => spec?.distinguisherMethod?.type ?? "<none>"),
    AGE,
    column("MissingPL", (schema) => {
      const conditions = schema.status?.conditions ?? [];
      return conditions.find(({ type }) => type === "Dangling")?.status ?? "?";
    }),
  ],
  selectableFields: [],
};
