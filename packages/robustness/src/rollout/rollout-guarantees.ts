/**
 * The guarantees of a simulated control plane, by name, with their sources. Each checker's file
 * describes how, and to which extent, it verifies them: `cluster-checker.ts`, `rollout-checker.ts`,
 * and the workloads.
 */
const ROLLOUT_GUARANTEES = {
  // All workloads
  "rollout-as-asked": "API conventions: a write is answered with the object as it is stored",
  "rollout-nothing-breaks": "ours: no component logs an error that is not a refusal",
  "rollout-converges": "Controllers: the current state comes to the desired one when faults stop",
  "pod-bound-once": "Pod lifecycle: a pod is scheduled once in its lifetime",
  "nothing-after-its-owner": "Garbage collection: dependents go with their owners",
  // Deployments
  "rollout-max-surge": "apps/v1 RollingUpdateDeployment.maxSurge",
  "rollout-max-unavailable": "apps/v1 RollingUpdateDeployment.maxUnavailable",
  "rollout-expectations": "ReplicaSet: a specified number of pods at any given time",
  "rollout-one-replica-set": "Deployment: one ReplicaSet a template (pod-template-hash)",
  "rollout-recreate":
    "apps/v1 DeploymentStrategy Recreate: all existing pods go before new ones come",
  "rollout-events": "ours: an event tells of what has happened",
  // Stateful sets
  "stateful-one-at-a-time": "StatefulSet, deployment and scaling guarantees",
  "stateful-one-machine": "StatefulSet: at most one pod of an identity runs in a cluster",
  "stateful-partition": "StatefulSet, partitioned rolling updates",
  // Daemon sets
  "daemon-one-a-node": "DaemonSet: a copy of a pod on each node",
  "daemon-max-unavailable": "apps/v1 RollingUpdateDaemonSet.maxUnavailable",
  // Jobs and cron jobs
  "job-counted-once": "KEP-2307: each pod of a job is counted once",
  "job-one-an-index": "Job, indexed: a pod for each index",
  "job-parallelism": "batch/v1 JobSpec.parallelism",
  "cron-forbid": "batch/v1 CronJobSpec.concurrencyPolicy",
  "cron-once": "CronJob: one Job a scheduled time",
  // Autoscalers
  "autoscaler-bounds": "autoscaling/v2 HorizontalPodAutoscalerSpec: minReplicas, maxReplicas",
  "autoscaler-steady": "autoscaling/v2 HPAScalingRules.stabilizationWindowSeconds (KEP-853)",
  "autoscaler-not-blind": "HorizontalPodAutoscaler: without metrics nothing is scaled",
  // Evictions
  "budget-kept": "policy/v1 PodDisruptionBudget.minAvailable, by the eviction API",
  // Owners
  "foreground-waits": "Garbage collection: foreground cascading deletion",
  "orphans-stay": "Garbage collection: orphaned dependents",
  // Nodes
  "lost-node-replaced": "Taints: pods leave an unreachable node after their tolerationSeconds",
  "no-eviction-in-silence": "Node controller: while all zones are unhealthy nothing is evicted",
  // Services
  "range-outlives-services": "KEP-1880: a ServiceCIDR stays while addresses depend on it",
} as const;

export type RolloutGuarantee = keyof typeof ROLLOUT_GUARANTEES;
