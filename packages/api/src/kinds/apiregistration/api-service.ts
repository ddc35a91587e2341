/**
 * An APIService names the server that handles one version of an API group. For locally served
 * versions, `server/api-services.ts` in packages/apiserver creates the APIServices. For other
 * versions, the APIService names a service, and `aggregation` forwards the requests.
 */
import type { APIService, APIServiceCondition } from "../../gen/apiregistration-v1.ts";
import { base64ByteLength } from "../../codec/base64.ts";
import { dns1035LabelError, dnsSubdomainError } from "../../meta/names.ts";
import type { Given, Resource } from "../../resource.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { AGE, column, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import {
  METADATA_ONLY,
  NO_WARNINGS,
  specAndStatusStrategy,
  withMetadataOf,
} from "../strategies.ts";
import { statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";

/** The condition of locally served versions. */
export const LOCALLY_AVAILABLE: APIServiceCondition = {
  type: "Available",
  status: "True",
  reason: "Local",
  message: "Local APIServices are always available",
};

export const API_SERVICES: Resource<APIService> = {
  group: "apiregistration.k8s.io",
  version: "v1",
  resource: "apiservices",
  kind: "APIService",
  namespaced: false,
};

export const API_SERVICE: KindDefinition<APIService> = {
  ...API_SERVICES,
  singular: "apiservice",
  shortNames: [],
  categories: ["api-extensions"],
  verbs: COLLECTION_VERBS,
  subresources: [statusSubresource(API_SERVICES)],
  storage: { folder: "apiregistration.k8s.io/apiservices" },
  defaults: (service) => {
    const { spec } = service;
    if (!spec?.service || spec.service.port !== undefined) return service;
    return { ...service, spec: { ...spec, service: { ...spec.service, port: 443 } } };
  },
  strategy: {
    ...specAndStatusStrategy<APIService>(),
    updatesUnconditionally: false,
    prepareCreate: (service) => {
      if (service.spec?.service) return { ...service, status: {} };
      const { creationTimestamp } = service.metadata;
      const available = { ...LOCALLY_AVAILABLE, lastTransitionTime: creationTimestamp };
      return { ...service, status: { conditions: [available] } };
    },
    prepareStatus: withMetadataOf,
  },
  rules: {
    ...METADATA_ONLY,
    nameForm: "path-segment",
    always: validateService,
    status: ({ status: report }: Given<APIService>, _before, errors) => {
      for (const [i, { status: state = "" }] of (report?.conditions ?? []).entries())
        if (!STATUSES.includes(state))
          errors.notSupported(`status.conditions[${i}].status`, state, STATUSES);
    },
  },
  warnings: NO_WARNINGS,
  columns: [
    NAME,
    column("Service", ({ spec }) => {
      const { namespace = "", name = "" } = spec?.service ?? {};
      return spec?.service ? `${namespace}/${name}` : "Local";
    }),
    column("Available", (service) => {
      const found = service.status?.conditions?.find(({ type }) => type === "Available");
      if (!found) return "Unknown";
      const { status: state, reason } = found;
      return state === "True" || !reason ? state : `${state} (${reason})`;
    }),
    AGE,
  ],
  selectableFields: [],
};

const STATUSES = ["True", "False", "Unknown"];

const MAX_GROUP_PRIORITY = 20_000;
const MAX_VERSION_PRIORITY = 1_000;

function validateService({ metadata, spec }: Given<APIService>, errors: FieldErrors): void {
  const { group = "", version = "", service, caBundle = "" } = spec ?? {};
  const { insecureSkipTLSVerify: isInsecure = false } = spec ?? {};
  const wanted = `${version}.${group}`;
  if (metadata.name !== wanted) {
    const why = `must be \`spec.version+"."+spec.group\`: ${JSON.stringify(wanted)}`;
    errors.invalid("metadata.name", metadata.name, why);
  }
  const groupError = group === "" ? undefined : dnsSubdomainError(group);
  if (group === "" && version !== "v1")
    errors.required("spec.group", "only v1 may have an empty group and it better be legacy kube");
  if (groupError !== undefined) errors.invalid("spec.group", group, groupError);
  const versionError = dns1035LabelError(version);
  if (versionError !== undefined) errors.invalid("spec.version", version, versionError);
  for (const [field, most] of [
    ["groupPriorityMinimum", MAX_GROUP_PRIORITY],
    ["versionPriority", MAX_VERSION_PRIORITY],
  ] as const) {
    const value = spec?.[field] ?? 0;
    if (value <= 0 || value > most)
      errors.invalid(`spec.${field}`, value, `must be positive and less than ${most}`);
  }
  const insecure = (why: string): void => errors.invalid("spec.insecureSkipTLSVerify", true, why);
  if (!service) {
    const bytes = `${base64ByteLength(caBundle)} bytes`;
    if (caBundle !== "")
      errors.invalid("spec.caBundle", bytes, "local APIServices may not have a caBundle");
    if (isInsecure) insecure("local APIServices may not have insecureSkipTLSVerify");
    return;
  }
  const { port = 0 } = service;
  for (const field of ["namespace", "name"] as const)
    if (!service[field]) errors.required(`spec.service.${field}`);
  if (port < 1 || port > 65_535) {
    const why = "port is not valid: must be between 1 and 65535, inclusive";
    errors.invalid("spec.service.port", port, why);
  }
  if (isInsecure && caBundle !== "") insecure("may not be true if caBundle is present");
}
