/**
 * All nodes stop responding at the same time for minutes, because of a fault in the control plane's
 * network. Verified:
 *
 * - `no-eviction-in-silence`: no pod is deleted, neither then nor when the first nodes are back.
 */
import { DEPLOYMENTS } from "@sagong/api";
import { type Random, randomBelow } from "@sagong/base";
import { describeUnfinishedRollout } from "../describe-unfinished-rollout.ts";
import type { Workload, WorkloadPlan } from "../workload.ts";
import { deploymentWithToleration } from "./deployment-with-toleration.ts";
import { create } from "./user-actions.ts";

const SAFETY_MS = 200_000;
/**
 * Longer than it takes to notice that all nodes are silent. Until then, a network fault looks like
 * a node fault: heartbeats are 10 s apart, and caches may lag by more than 6 s. Kubernetes relies
 * on its default of 300 s.
 */
const TOLERATION_SECONDS = 20;

export const UNREACHABLE_NODES: Workload = {
  name: "unreachable-nodes",
  resources: ["nodes", "leases"],
  safetyMs: SAFETY_MS,
  faults: "not on nodes",
  plan: planUnreachableNodes,
  check: ({ store, violationLog }) => ({
    onChange: ({ key, before, after }) => {
      const isGoing = after?.metadata.deletionTimestamp !== undefined;
      if (!key.startsWith("/pods/") || !before || (after && !isGoing)) return;
      violationLog.recordViolation(
        "no-eviction-in-silence",
        `${before.metadata.name} was taken away`,
      );
    },
    describeMissing: () => describeUnfinishedRollout(store),
  }),
};

function planUnreachableNodes(random: Random, { nodes }: { readonly nodes: number }): WorkloadPlan {
  const atMs = 15_000 + randomBelow(random, 10_000);
  const forMs = 60_000 + randomBelow(random, 100_000);
  const steps = Array.from({ length: nodes }, (_, i) => ({
    // All nodes are cut off within one heartbeat interval.
    atMs: atMs + randomBelow(random, 2_000),
    kind: "cut" as const,
    who: `node-${i}`,
    forMs: forMs + randomBelow(random, 5_000),
  }));
  return {
    begin: [create(DEPLOYMENTS, deploymentWithToleration(4, TOLERATION_SECONDS))],
    steps,
    settle: [],
  };
}
