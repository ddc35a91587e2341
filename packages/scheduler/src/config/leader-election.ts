/** The field `leaderElection` of the scheduler's configuration. Pure. */
import type { Check } from "@sagong/api/validation";
import type { LeaderElectionConfiguration } from "./configuration.ts";

export interface LeaderSettings {
  /**
   * Whether the scheduler takes part in leader election. If false, it always schedules, even while
   * other schedulers run.
   */
  readonly elects: boolean;
  readonly leaseNamespace: string;
  readonly leaseName: string;
}

export const DEFAULT_LEADER: LeaderSettings = {
  elects: true,
  leaseNamespace: "kube-system",
  leaseName: "kube-scheduler",
};

/**
 * Fixed leader election timings. All components use the same timings, because every candidate must
 * know when another candidate may take over.
 */
const FIXED = { leaseDuration: "15s", renewDeadline: "10s", retryPeriod: "2s" } as const;

export const checkLeaderElection: Check<LeaderElectionConfiguration> = (config, at, errors) => {
  const { resourceLock = "leases" } = config;
  if (resourceLock !== "leases")
    errors.invalid(`${at}.resourceLock`, resourceLock, 'resourceLock value must be "leases"');
  for (const name of ["leaseDuration", "renewDeadline", "retryPeriod"] as const) {
    const value = config[name] ?? FIXED[name];
    const why = `this scheduler supports only ${FIXED[name]}: remove this field`;
    // In Go, "0s" means that the field is not set.
    if (value !== FIXED[name] && value !== "0s") errors.invalid(`${at}.${name}`, value, why);
  }
};

export function leaderSettings(config: LeaderElectionConfiguration): LeaderSettings {
  const { leaderElect = true, resourceNamespace, resourceName } = config;
  return {
    elects: leaderElect,
    leaseNamespace: resourceNamespace || DEFAULT_LEADER.leaseNamespace,
    leaseName: resourceName || DEFAULT_LEADER.leaseName,
  };
}
