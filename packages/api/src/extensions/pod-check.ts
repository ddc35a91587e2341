/**
 * The result of a node's pod check. The node starts a test container, which resolves a name and
 * connects to a service and to another pod.
 */
export type PodCheckStepName = "container" | "name" | "service" | "pod";

export interface PodCheckStep {
  readonly name: PodCheckStepName;
  readonly outcome: "passed" | "failed" | "skipped";
  /** A sentence without its full stop. */
  readonly message: string;
}

export interface PodCheckResult {
  readonly steps: readonly PodCheckStep[];
  /** Rules of the node's firewall that explain the failed steps. */
  readonly causes: readonly { readonly cause: string; readonly fix: string }[];
}

/**
 * The check's path on the agent's server. It returns the last result, or runs a new check with
 * `?fresh=true`.
 */
export const POD_CHECK_PATH = "podcheck";
/** A Node has this condition only while its check fails. */
export const POD_CHECK_CONDITION = "PodCheckFailed";
/** The prefix of lines that contain a command in the condition's message. */
export const FIX_PREFIX = "Fix: ";

/** The message of the condition: one line per failed step, cause and fix. Undefined if no step has failed. */
export function podCheckFailure({ steps, causes }: PodCheckResult): string | undefined {
  const failed = steps.filter(({ outcome }) => outcome === "failed");
  if (failed.length === 0) return undefined;
  return [
    ...failed.map(({ message }) => message.replaceAll(/\s*\n\s*/g, " ")),
    ...causes.flatMap(({ cause, fix }) => [cause, `${FIX_PREFIX}${fix}`]),
  ].join("\n");
}
