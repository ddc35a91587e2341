/** Judges a workload for `sagong dev`, `sagong deploy` and the library's `ready()`. Pure. */
import { qualifiedResource } from "@sagong/api";
import { type ComposePolicy, judgeService } from "./compose-policy.ts";
import { judgeRollout, type ReleasePolicy } from "./release-policy.ts";
import { readinessOf } from "./status-readiness.ts";
import type { Observation, Verdict } from "./verdict.ts";

/** Without a policy, only the object's status can report a failure. */
export function judgeReadiness(seen: Observation, policy?: ComposePolicy | ReleasePolicy): Verdict {
  if (policy?.kind === "compose") return judgeService(seen, policy);
  const byStatus = judgeStatus(seen);
  return policy ? judgeRollout(seen, byStatus, policy) : byStatus;
}

function judgeStatus({ resource, object, pods, hasSettled }: Observation): Verdict {
  const status = readinessOf(resource, object);
  if (status.state !== "ready")
    return { kind: status.state, cause: { kind: "status", why: status.why } };
  const type = qualifiedResource(resource);
  if (type === "jobs.batch") return { kind: "ready", cause: { kind: "done" } };
  const pod = pods.find((one) => !hasSettled(one));
  // A Service needs only one working pod.
  if (!pod || (type === "services" && pods.some(hasSettled)))
    return { kind: "ready", cause: { kind: "up" } };
  return { kind: "waiting", cause: { kind: "unsettled" }, pod };
}
