/** Usage that counts against a resource quota. */
export { counterOf, mayGrow, type QuotaCounter } from "./counter.js";
export { type CountedObjects, quotaStatus } from "./quota-status.js";
export { growthOf, pickResources, sumOf } from "./resource-list.js";
export { quotaAppliesTo } from "./scopes.js";
