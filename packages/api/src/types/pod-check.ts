/**
 * The result of a node's pod check: the node starts a container of its own, which resolves a name and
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

/** Path of the agent's server. It answers with the last result, or with a new one after `?fresh=true`. */
export const POD_CHECK_PATH = "podcheck";
/** A Node has this condition only while its check fails. */
export const POD_CHECK_CONDITION = "PodCheckFailed";
/** Begins the lines of the condition's message that contain a command. */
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
