/**
 * All mutants, in the order of the reports. These bugs are none, because other code makes them harmless:
 *
 * - A follower acknowledges more than the append had. Its first append of a term has removed the excess.
 * - Heartbeats carry the commit index to every follower. A follower commits only where the logs agree.
 * - A removed leader stays in office. The others ignore it after a second, and it steps down.
 * - A renewal shortens the time that a new leader gave a lease. A former leader stops within 100 ms.
 * - A second snapshot arrives during the first. The transport drops the first; the node refuses the second.
 */
import { AUTH_MUTANTS } from "./auth-mutants.ts";
import { CLIENT_MUTANTS } from "./client-mutants.ts";
import { CONDITION_MUTANTS } from "./condition-mutants.ts";
import { DEPLOY_MUTANTS } from "./deploy-mutants.ts";
import { ETCD_MUTANTS } from "./etcd-mutants.ts";
import { KV_MUTANTS } from "./kv-mutants.ts";
import { LEASE_MUTANTS } from "./lease-mutants.ts";
import { MEMBERSHIP_MUTANTS } from "./membership-mutants.ts";
import type { Mutant } from "./mutant.ts";
import { PROGRESS_MUTANTS } from "./progress-mutants.ts";
import { RAFT_MUTANTS } from "./raft-mutants.ts";
import { ROLLOUT_MUTANTS } from "./rollout-mutants.ts";
import { ROUND_TRIP_MUTANTS } from "./round-trip-mutants.ts";
import { SPACE_MUTANTS } from "./space-mutants.ts";
import { STATE_MUTANTS } from "./state-mutants.ts";
import { STORAGE_MUTANTS } from "./storage-mutants.ts";
import { WATCH_MUTANTS } from "./watch-mutants.ts";
import { WORKLOAD_MUTANTS } from "./workload-mutants.ts";

export const MUTANTS: readonly Mutant[] = [
  ...ETCD_MUTANTS,
  ...RAFT_MUTANTS,
  ...ROUND_TRIP_MUTANTS,
  ...PROGRESS_MUTANTS,
  ...CONDITION_MUTANTS,
  ...MEMBERSHIP_MUTANTS,
  ...STORAGE_MUTANTS,
  ...SPACE_MUTANTS,
  ...KV_MUTANTS,
  ...STATE_MUTANTS,
  ...WATCH_MUTANTS,
  ...LEASE_MUTANTS,
  ...CLIENT_MUTANTS,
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
