/** Explains a resource quota that is used up. Pure. */
import type { Stored } from "@sagong/api";
import type { ResourceQuota } from "@sagong/api/gen/core-v1";
import { parseQuantity } from "@sagong/api/meta";
import { type Answer, formatList, healthyAnswer, nameOf, problemAnswer } from "../answer.ts";

export function explainQuota(quota: Stored<ResourceQuota>): Answer {
  const about = nameOf("resourcequota", quota);
  const { hard = {}, used = {} } = quota.status ?? {};
  const full = Object.entries(hard).filter(([name, limit]) => {
    const allowed = parseQuantity(limit) ?? 0n;
    // A limit of 0 forbids something on purpose.
    return allowed > 0n && (parseQuantity(used[name] ?? "0") ?? 0n) >= allowed;
  });
  const [first] = full;
  if (!first) return healthyAnswer(about, "has room below each of its limits");
  const amounts = full.map(([name, limit]) => `${used[name]} of ${limit} ${name}`);
  return problemAnswer(about, `is used up, and refuses more: ${formatList(amounts)}`, {
    field: `spec.hard.${first[0]}`,
    help: [`set a higher limit in ${about}, or use fewer and smaller objects`],
  });
}
