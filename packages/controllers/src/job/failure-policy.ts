/** Applies a job's podFailurePolicy to a failed pod. The first matching rule decides. Pure. */
import type { Job, PodFailurePolicyRule } from "@sagong/api/gen/batch-v1";
import type { ContainerStatus, Pod } from "@sagong/api/gen/core-v1";

export interface FailurePolicyMatch {
  readonly action: string;
  /** Description of the match for the job's condition. */
  readonly why: string;
}

/**
 * The result of the first matching rule. Undefined if no rule matches. The failure then counts as
 * if there were no policy.
 */
export function matchPodFailurePolicy({ spec }: Job, pod: Pod): FailurePolicyMatch | undefined {
  for (const [at, rule] of (spec?.podFailurePolicy?.rules ?? []).entries()) {
    const what = matchOf(rule, pod);
    if (what !== undefined)
      return {
        action: rule.action,
        why: `${what} matching ${rule.action} rule at index ${at}`,
      };
  }
  return undefined;
}

/** Whether the failure counts towards the job's limits. */
export function countsAsFailure(job: Job, pod: Pod): boolean {
  return matchPodFailurePolicy(job, pod)?.action !== "Ignore";
}

function matchOf(
  { onExitCodes, onPodConditions = [] }: PodFailurePolicyRule,
  { metadata, status }: Pod,
): string | undefined {
  const pod = `${metadata.namespace}/${metadata.name}`;
  if (onExitCodes) {
    const { containerName, operator, values } = onExitCodes;
    const isMatch = ({ name, state }: ContainerStatus): boolean => {
      const code = state?.terminated?.exitCode ?? 0;
      if (code === 0 || (containerName !== undefined && containerName !== name)) return false;
      return values.includes(code) === (operator === "In");
    };
    const found =
      status?.containerStatuses?.find(isMatch) ?? status?.initContainerStatuses?.find(isMatch);
    const code = found?.state?.terminated?.exitCode;
    return found && `Container ${found.name} for pod ${pod} failed with exit code ${code}`;
  }
  const condition = status?.conditions?.find((one) =>
    onPodConditions.some(({ type, status: is = "True" }) => type === one.type && is === one.status),
  );
  return condition && `Pod ${pod} has condition ${condition.type}`;
}
