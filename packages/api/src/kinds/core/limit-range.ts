/** Limit ranges: limits and defaults for the requests of single pods and claims in a namespace. */
import type { LimitRange, LimitRangeItem } from "../../gen/core-v1.ts";
import { LIMIT_RANGES } from "../../resources.ts";
import { CREATED_AT, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { validateLimits } from "./limit-range-rules.ts";

export const LIMIT_RANGE: KindDefinition<LimitRange> = {
  ...LIMIT_RANGES,
  singular: "limitrange",
  shortNames: ["limits"],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  storage: { folder: "limitranges" },
  defaults: (range) => {
    const { spec } = range;
    return spec?.limits
      ? { ...range, spec: { ...spec, limits: spec.limits.map(applyLimitDefaults) } }
      : range;
  },
  strategy: {
    ...clientOwnedStrategy<LimitRange>(),
    // LimitRange is the only kind whose name is optional.
    prepareCreate: (range) => {
      const { name, uid } = range.metadata;
      return name ? range : { ...range, metadata: { ...range.metadata, name: uid } };
    },
  },
  rules: { ...METADATA_ONLY, always: validateLimits },
  warnings: NO_WARNINGS,
  columns: [NAME, CREATED_AT],
  selectableFields: [],
};

/**
 * Defaults for containers. The default limit is `max`. The default request is the default limit, or
 * `min` if there is none.
 */
function applyLimitDefaults(item: LimitRangeItem): LimitRangeItem {
  if (item.type !== "Container") return item;
  const limits = { ...item.max, ...item.default };
  const requests = { ...item.min, ...limits, ...item.defaultRequest };
  return {
    ...item,
    ...(Object.keys(limits).length > 0 ? { default: limits } : {}),
    ...(Object.keys(requests).length > 0 ? { defaultRequest: requests } : {}),
  };
}
