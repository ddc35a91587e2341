/** All mutants, in the order of the reports. */
import { AUTH_MUTANTS } from "./auth-mutants.js";
import { CONDITION_MUTANTS } from "./condition-mutants.js";
import { DEPLOY_MUTANTS } from "./deploy-mutants.js";
import { ETCD_MUTANTS } from "./etcd-mutants.js";
import { KV_MUTANTS } from "./kv-mutants.js";
import { LEASE_MUTANTS } from "./lease-mutants.js";
import { MEMBERSHIP_MUTANTS } from "./membership-mutants.js";
import type { Mutant } from "./mutant.js";
import { PROGRESS_MUTANTS } from "./progress-mutants.js";
import { RAFT_MUTANTS } from "./raft-mutants.js";
import { ROLLOUT_MUTANTS } from "./rollout-mutants.js";
import { SPACE_MUTANTS } from "./space-mutants.js";
import { STATE_MUTANTS } from "./state-mutants.js";
import { STORAGE_MUTANTS } from "./storage-mutants.js";
import { WATCH_MUTANTS } from "./watch-mutants.js";
import { WORKLOAD_MUTANTS } from "./workload-mutants.js";

export const MUTANTS: readonly Mutant[] = [
  ...ETCD_MUTANTS,
  ...RAFT_MUTANTS,
  ...PROGRESS_MUTANTS,
  ...CONDITION_MUTANTS,
  ...MEMBERSHIP_MUTANTS,
  ...STORAGE_MUTANTS,
  ...SPACE_MUTANTS,
  ...KV_MUTANTS,
  ...STATE_MUTANTS,
  ...WATCH_MUTANTS,
  ...LEASE_MUTANTS,
  ...AUTH_MUTANTS,
  ...ROLLOUT_MUTANTS,
  ...WORKLOAD_MUTANTS,
  ...DEPLOY_MUTANTS,
];

/** Finds a mutant by its name. Throws if it does not exist. */
export function mutantNamed(name: string): Mutant {
  const mutant = MUTANTS.find((one) => one.name === name);
  if (mutant) return mutant;
  throw new Error(`Cannot find the mutant ${name}: see --list for those that there are`);
}
