// The CEL functions that webhooks need. Loaded with the first match condition.
import { createWriteEnvironment } from "@sagong/api/cel";
import type { MatchCondition } from "@sagong/api/gen/admissionregistration-v1";
import { MatchConditions } from "./match-conditions.ts";

export { AccessDecisionCache } from "./access-answers.ts";
export { inputsOf } from "./evaluation.ts";

export function webhookConditions(conditions: readonly MatchCondition[]): MatchConditions {
  return new MatchConditions(conditions, createWriteEnvironment({ hasParams: false }));
}
