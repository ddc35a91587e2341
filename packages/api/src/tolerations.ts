/** Checks whether a pod tolerates a taint (core/v1, Toleration.ToleratesTaint). Pure. */
import type { Pod, Taint, Toleration } from "./gen/core-v1.ts";

export function tolerates({ spec }: Pod, taint: Taint): boolean {
  return (spec?.tolerations ?? []).some((toleration) => matchesTaint(toleration, taint));
}

/** An empty effect or key matches all taints. */
export function matchesTaint({ key, operator, value, effect }: Toleration, taint: Taint): boolean {
  if (effect && effect !== taint.effect) return false;
  if (key && key !== taint.key) return false;
  if (operator === "Exists") return true;
  // Unknown operators tolerate nothing.
  return (!operator || operator === "Equal") && (value ?? "") === (taint.value ?? "");
}

/** Whether `wider` tolerates everything that `one` tolerates, for at least as long. */
export function includesToleration(wider: Toleration, one: Toleration): boolean {
  const isForAll = !wider.key && wider.operator === "Exists";
  if (!isForAll && wider.key !== one.key) return false;
  if (wider.effect && wider.effect !== one.effect) return false;
  const { tolerationSeconds: seconds } = wider;
  if (seconds !== undefined && (one.tolerationSeconds ?? Number.POSITIVE_INFINITY) > seconds)
    return false;
  if (wider.operator === "Exists") return true;
  return one.operator !== "Exists" && (wider.value ?? "") === (one.value ?? "");
}

/**
 * Merges two lists of tolerations, and drops each toleration that another one covers
 * (pkg/util/tolerations, MergeTolerations).
 */
export function mergeTolerations(
  first: readonly Toleration[],
  second: readonly Toleration[],
): readonly Toleration[] {
  const all = [...first, ...second];
  return all.filter(
    (one, i) =>
      !all.some(
        (other, j) =>
          i !== j && includesToleration(other, one) && (j < i || !includesToleration(one, other)),
      ),
  );
}
