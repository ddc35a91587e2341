import type { ResourceQuota, ScopedResourceSelectorRequirement } from "../gen/core-v1.ts";
import type { KubeObject } from "../resource.ts";
import type { QuotaCounter } from "./counter.ts";

export function scopesOf(
  spec: ResourceQuota["spec"],
): readonly ScopedResourceSelectorRequirement[] {
  const plain = (spec?.scopes ?? []).map((scopeName) => ({ scopeName, operator: "Exists" }));
  return [...plain, ...(spec?.scopeSelector?.matchExpressions ?? [])];
}

/**
 * Whether a quota applies to the object. The quota must limit the object's kind, and all of the
 * quota's scopes must match.
 */
export function quotaAppliesTo(
  { spec, status }: ResourceQuota,
  counter: QuotaCounter,
  object: KubeObject,
): boolean {
  return (
    Object.keys(status?.hard ?? {}).some((name) => counter.counts(name)) &&
    scopesOf(spec).every((scope) => counter.isInScope(scope, object))
  );
}
