/** Decides whether a change of their configuration must restart pods. Pure. */
import { CONFIGURATION_DIGEST } from "@sagong/api/types";

/** Annotation of a workload whose pods restart when their configuration changes. */
export const RESTART_ON_CHANGE = "sagong.dev/restart-on-change";

export interface Digests {
  readonly current: string;
  /** The digest of the same configuration in earlier releases. An upgrade restarts no pods. */
  readonly withoutUids: string;
}

/**
 * The merge patch for a workload whose configuration has the given digest; undefined if its pods
 * have it. The first digest is only recorded, because the pods are new.
 */
export function restartPatch(
  known: string | undefined,
  { current, withoutUids }: Digests,
): object | undefined {
  if (known === current) return undefined;
  const annotations = { [CONFIGURATION_DIGEST]: current };
  if (known === undefined || known === withoutUids) return { metadata: { annotations } };
  return { metadata: { annotations }, spec: { template: { metadata: { annotations } } } };
}
