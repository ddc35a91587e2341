/** Judges a workload for `sagong dev` and `sagong deploy`. Pure. */
import { judgeStatus, type Observation } from "@sagong/client/objects";
import { type ComposePolicy, judgeService } from "./compose-policy.ts";
import { judgeRollout, type ReleasePolicy } from "./release-policy.ts";
import type { Verdict } from "./verdict.ts";

/** Without a policy, only the object's status can report a failure. */
export function judgeReadiness(seen: Observation, policy?: ComposePolicy | ReleasePolicy): Verdict {
  if (policy?.kind === "compose") return judgeService(seen, policy);
  const byStatus = judgeStatus(seen);
  return policy ? judgeRollout(seen, byStatus, policy) : byStatus;
}
