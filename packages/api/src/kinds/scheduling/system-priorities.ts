/** The priority classes of every cluster (k8s.io/kubernetes pkg/apis/scheduling/v1/helpers.go). */
import type { PriorityClass } from "../../gen/scheduling-v1.ts";

/** The prefix of names that are reserved for the system. */
export const SYSTEM_PREFIX = "system-";
/** Higher priorities are reserved for system pods. */
export const MAX_USER_PRIORITY = 1_000_000_000;

export const SYSTEM_PRIORITY_CLASSES: readonly PriorityClass[] = [
  {
    metadata: { name: "system-node-critical" },
    value: 2_000_001_000,
    description: "Used for system critical pods that must not be moved from their current node.",
  },
  {
    metadata: { name: "system-cluster-critical" },
    value: 2_000_000_000,
    description:
      "Used for system critical pods that must run in the cluster, but can be moved to another node if necessary.",
  },
];
