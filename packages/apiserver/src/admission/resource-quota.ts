/**
 * ResourceQuota: checks whether a write fits into the quotas of its namespace, and computes their
 * new usage (k8s.io/apiserver's plug-in of the same name). Pure: `registry/quota-charges.ts` stores
 * the result.
 */
import type { ResourceQuota } from "@sagong/api/gen/core-v1";
import {
  counterOf,
  quotaAppliesTo,
  growthOf,
  mayGrow,
  pickResources,
  type QuotaCounter,
  sumOf,
} from "@sagong/api/quota";
import { amountOf, type ResourceList } from "@sagong/api/types";
import type { AdmissionRequest } from "./admission.ts";
import { admissionForbidden } from "./admission-forbidden.ts";

/** The changed quotas with their new usage. Throws a refusal if a quota would be exceeded. */
export function chargeQuotas(
  request: AdmissionRequest,
  quotas: readonly ResourceQuota[],
  nowMs: number,
): readonly ResourceQuota[] {
  const counter = counterOf(request.kind);
  if (!counter) return [];
  const { object, before } = request;
  const concerned = quotas.filter((quota) => quotaAppliesTo(quota, counter, object));
  for (const quota of concerned) checkCountable(request, quota, counter);
  if (concerned.length === 0) return [];
  const usage = counter.usageOf(object, nowMs);
  const former = before && counter.usageOf(before, nowMs);
  return concerned.flatMap((quota) => {
    const isCounted = before !== undefined && quotaAppliesTo(quota, counter, before);
    const { hard = {}, used = {} } = quota.status ?? {};
    const requested = pickResources(growthOf(usage, isCounted ? former : {}), Object.keys(hard));
    if (Object.keys(requested).length === 0) return [];
    const together = sumOf([used, requested]);
    const exceeded = Object.keys(requested).filter(
      (name) => amountOf(together[name]) > amountOf(hard[name]),
    );
    if (exceeded.length > 0) {
      const [requestedText, taken, most] = [requested, used, hard].map((list) =>
        amountsText(list, exceeded),
      );
      const why = `exceeded quota: ${quota.metadata.name}, requested: ${requestedText}, used: ${taken}, limited: ${most}`;
      throw admissionForbidden(request, why);
    }
    return { ...quota, status: { ...quota.status, used: together } };
  });
}

/** Whether a write can increase the usage of quotas. */
export function mayIncreaseUsage({
  operation,
  kind,
  context: { subresource },
  object,
  before,
}: AdmissionRequest): boolean {
  if (operation === "create") return subresource === undefined;
  return mayGrow(kind, { object, before, subresource });
}

function checkCountable(
  request: AdmissionRequest,
  { metadata, status }: ResourceQuota,
  counter: QuotaCounter,
): void {
  const names = Object.keys(status?.hard ?? {}).filter((name) => counter.counts(name));
  const why = counter.whyUncountable?.(names, request.object);
  if (why !== undefined)
    throw admissionForbidden(request, `failed quota: ${metadata.name}: ${why}`);
  if (names.every((name) => status?.used?.[name] !== undefined)) return;
  const resources = names.toSorted().join(",");
  throw admissionForbidden(
    request,
    `status unknown for quota: ${metadata.name}, resources: ${resources}`,
  );
}

/** Formats amounts, for example `cpu=1,memory=1Gi`. */
function amountsText(list: ResourceList, names: readonly string[]): string {
  return names
    .toSorted()
    .map((name) => `${name}=${list[name] ?? "0"}`)
    .join(",");
}
