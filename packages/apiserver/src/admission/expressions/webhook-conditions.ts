// The CEL functions that webhooks need. Loaded with the first match condition.
import { createWriteEnvironment } from "@sagong/api/cel";
import type { MatchCondition } from "@sagong/api/gen/admissionregistration-v1";
import { MatchConditions } from "./match-conditions.js";

export { AccessDecisionCache } from "./access-answers.js";
export { inputsOf } from "./evaluation.js";

export function webhookConditions(conditions: readonly MatchCondition[]): MatchConditions {
  return new MatchConditions(conditions, createWriteEnvironment({ hasParams: false }));
}
