/** Decides whether a configuration change must restart a workload's pods. Pure. */
import { CONFIGURATION_DIGEST } from "../annotations/index.ts";

export interface Digests {
  readonly current: string;
  /**
   * The digest that earlier releases computed for the same configuration. Accepting it keeps an
   * upgrade from restarting pods.
   */
  readonly withoutUids: string;
}

/**
 * Returns the merge patch that applies this configuration digest to a workload. Undefined if the
 * pods already have that digest. The first digest is recorded without a restart, because the pods
 * are new.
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
