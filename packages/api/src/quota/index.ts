/** Usage that counts against a resource quota. */
export { counterOf, mayGrow, type QuotaCounter } from "./counter.ts";
export { type CountedObjects, quotaStatus } from "./quota-status.ts";
export { growthOf, pickResources, sumOf } from "./resource-list.ts";
export { quotaAppliesTo } from "./scopes.ts";
