/** Calculates a quota's status from all existing objects (pkg/quota/v1 CalculateUsage). Pure. */
import type { ResourceQuota, ResourceQuotaStatus } from "../gen/core-v1.ts";
import type { QuotaCounter } from "./counter.ts";
import { pickResources, sumOf } from "./resource-list.ts";
import { scopesOf } from "./scopes.ts";
import type { KubeObject } from "../resource.ts";

/** The objects of one kind in the quota's namespace. */
export interface CountedObjects {
  readonly counter: QuotaCounter;
  readonly objects: readonly KubeObject[];
}

export function quotaStatus(
  { spec, status }: ResourceQuota,
  counted: readonly CountedObjects[],
  nowMs: number,
): ResourceQuotaStatus {
  const hard = spec?.hard ?? {};
  const names = Object.keys(hard);
  const scopes = scopesOf(spec);
  const usages = counted.flatMap(({ counter, objects }) => {
    const own = names.filter((name) => counter.counts(name));
    const inScope = objects.filter((object) =>
      scopes.every((scope) => counter.isInScope(scope, object)),
    );
    const none = Object.fromEntries(own.map((name) => [name, "0"]));
    return [none, ...inScope.map((object) => pickResources(counter.usageOf(object, nowMs), own))];
  });
  // A resource without a counter keeps the usage that another component wrote.
  return { hard, used: { ...pickResources(status?.used ?? {}, names), ...sumOf(usages) } };
}
