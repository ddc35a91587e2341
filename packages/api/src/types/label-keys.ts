/**
 * Validates `matchLabelKeys` and `mismatchLabelKeys`. `kinds/core/match-label-keys.ts` adds them to the
 * label selectors.
 */
import type { LabelSelector } from "../gen/meta-v1.ts";
import { indexIn, isIn } from "../list-search.ts";
import { qualifiedNameErrors } from "../meta/names.ts";
import { type Check, checkEach, checkFormat } from "../validation/checks.ts";

export interface WithLabelKeys {
  readonly labelSelector?: LabelSelector | undefined;
  readonly matchLabelKeys?: readonly string[] | undefined;
  readonly mismatchLabelKeys?: readonly string[] | undefined;
}

export const checkLabelKeys: Check<WithLabelKeys> = (keyed, at, errors) => {
  const { labelSelector, matchLabelKeys = [], mismatchLabelKeys = [] } = keyed;
  for (const name of ["matchLabelKeys", "mismatchLabelKeys"] as const) {
    const keys = keyed[name] ?? [];
    if (keys.length === 0) continue;
    if (labelSelector) checkEach(checkFormat(qualifiedNameErrors))(keys, `${at}.${name}`, errors);
    else errors.forbidden(`${at}.${name}`, "must not be specified when labelSelector is not set");
  }
  if (matchLabelKeys.length === 0) return;
  // Each key has already been added to the selector once. Only a second occurrence is an error.
  const seen = new Set(Object.keys(labelSelector?.matchLabels ?? {}));
  for (const { key } of labelSelector?.matchExpressions ?? []) {
    const i = indexIn(matchLabelKeys, key);
    if (i >= 0 && seen.has(key))
      errors.invalid(`${at}[${i}]`, key, "exists in both matchLabelKeys and labelSelector");
    seen.add(key);
  }
  for (const [i, key] of matchLabelKeys.entries()) {
    if (isIn(mismatchLabelKeys, key)) {
      const why = "exists in both matchLabelKeys and mismatchLabelKeys";
      errors.invalid(`${at}.matchLabelKeys[${i}]`, key, why);
    }
  }
};
