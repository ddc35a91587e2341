/** Resource quotas: limits for the total requests of a namespace. */
import type { ResourceQuota } from "../../gen/core-v1.ts";
import { RESOURCE_QUOTAS } from "../../resources.ts";
import { amountOf } from "../../types/resource-requirements.ts";
import { AGE, column, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, specAndStatusStrategy } from "../strategies.ts";
import { statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { validateQuota, validateQuotaStatus, validateQuotaUpdate } from "./resource-quota-rules.ts";

export const RESOURCE_QUOTA: KindDefinition<ResourceQuota> = {
  ...RESOURCE_QUOTAS,
  singular: "resourcequota",
  shortNames: ["quota"],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [statusSubresource(RESOURCE_QUOTAS)],
  storage: { folder: "resourcequotas" },
  defaults: (quota) => quota,
  strategy: { ...specAndStatusStrategy<ResourceQuota>(), returnsDeleted: true },
  rules: {
    ...METADATA_ONLY,
    always: validateQuota,
    update: validateQuotaUpdate,
    status: validateQuotaStatus,
  },
  warnings: (quota, before) => (before ? [] : limitWarnings(quota)),
  columns: [
    NAME,
    column("Request", (quota) => usageText(quota, (name) => !name.startsWith("limits."))),
    column("Limit", (quota) => usageText(quota, (name) => name.startsWith("limits."))),
    AGE,
  ],
  selectableFields: [],
};

/** The usage as text, for example `pods: 2/10, services: 0/5`. */
function usageText(
  { status: report = {} }: ResourceQuota,
  isIn: (name: string) => boolean,
): string {
  const { hard = {}, used = {} } = report;
  const names = Object.keys(hard).filter(isIn).toSorted();
  return names.map((name) => `${name}: ${used[name] ?? "0"}/${hard[name]}`).join(", ");
}

function limitWarnings({ spec: { hard = {} } = {} }: ResourceQuota): string[] {
  return ["cpu", "memory", "storage", "ephemeral-storage"].flatMap((name) => {
    const hasShortName = name === "cpu" || name === "memory";
    const request = hasShortName && !(`requests.${name}` in hard) ? name : `requests.${name}`;
    const limit = `limits.${name}`;
    if (!(limit in hard) || amountOf(hard[request]) <= amountOf(hard[limit])) return [];
    return `ResourceQuota ${request} (${hard[request]}) should be less than ${limit} (${hard[limit]})`;
  });
}
