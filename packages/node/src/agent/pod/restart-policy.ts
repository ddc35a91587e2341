/** Decides whether an ended container restarts, by its own policy and rules or by the pod's policy. Pure. */
import type { Container, ContainerRestartRule, Pod } from "@sagong/api/gen/core-v1";

/**
 * Applies the first rule that matches the exit code (KEP-5307), then the container's policy, then
 * the pod's.
 */
export function shouldRestart(pod: Pod, container: Container, exitCode: number): boolean {
  const { restartPolicy, restartPolicyRules = [] } = container;
  if (restartPolicy === undefined) return policyRestarts(pod.spec?.restartPolicy, exitCode);
  const rule = restartPolicyRules.find((one) => matches(one, exitCode));
  return rule !== undefined || policyRestarts(restartPolicy, exitCode);
}

/** Whether this exit restarts all containers in the pod (KEP-5532). */
export function shouldRestartAll(
  { restartPolicyRules = [] }: Container,
  exitCode: number,
): boolean {
  const rule = restartPolicyRules.find((one) => matches(one, exitCode));
  return rule?.action === "RestartAllContainers";
}

function policyRestarts(policy: string | undefined, exitCode: number): boolean {
  switch (policy) {
    case "Never":
      return false;
    case "OnFailure":
      return exitCode !== 0;
    default:
      return true;
  }
}

function matches({ exitCodes }: ContainerRestartRule, exitCode: number): boolean {
  if (!exitCodes) return false;
  const isListed = exitCodes.values?.includes(exitCode) ?? false;
  return exitCodes.operator === "NotIn" ? !isListed : isListed;
}
