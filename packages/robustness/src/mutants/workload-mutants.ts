/**
 * Mistakes in controllers other than the Deployment controller. Each controller's workload must
 * find its mistakes.
 */
import type { Mutant } from "./mutant.ts";
import type { RolloutGuarantee } from "../rollout/rollout-guarantees.ts";

const CONTROLLERS = "packages/controllers/src";

/** A single mistake in a single place. */
interface Mistake {
  readonly name: string;
  readonly class: Mutant["class"];
  readonly mistake: string;
  readonly file: string;
  readonly find: string;
  readonly replace: string;
  readonly expects: readonly RolloutGuarantee[];
  readonly workload: string;
  readonly seed?: number;
}

const MISTAKES: readonly Mistake[] = [
  {
    name: "begins-with-old-news",
    class: "own: hand-over",
    mistake: "a new leader starts before it has seen the previous leader's last writes",
    file: "packages/client/src/controller/elected-component.ts",
    find: "await this.#context.waitForVersion(version, signal);",
    replace: "",
    expects: ["job-one-an-index", "job-parallelism"],
    workload: "controller-restart",
    seed: 10,
  },
  {
    name: "ordered-set-in-parallel",
    class: "own: stateful sets",
    mistake: "pods of an ordered stateful set are made and taken all at once",
    file: `${CONTROLLERS}/stateful-set/plan.ts`,
    find: 'const isParallel = set.spec?.podManagementPolicy === "Parallel";',
    replace: "const isParallel = true;",
    expects: ["stateful-one-at-a-time"],
    workload: "stateful-set",
  },
  {
    name: "partition-ignored",
    class: "own: stateful sets",
    mistake: "an update goes on below the partition",
    file: `${CONTROLLERS}/stateful-set/plan.ts`,
    find: "const from = first + (rollingUpdate?.partition ?? 0);",
    replace: "const from = first;",
    expects: ["stateful-partition"],
    workload: "stateful-set",
    seed: 5,
  },
  {
    name: "old-pods-are-not-missed",
    class: "own: found here",
    mistake: "a daemon set's update does not count old pods that are unavailable",
    file: `${CONTROLLERS}/daemon-set/rolling-update.ts`,
    find: "old.includes(one) ? !one.isOldAvailable : !one.isNewAvailable",
    replace: "!old.includes(one) && !one.isNewAvailable",
    expects: ["daemon-max-unavailable"],
    workload: "daemon-set",
    seed: 6,
  },
  {
    name: "named-pods-count-again",
    class: "own: jobs",
    mistake:
      "a finished pod that is already in the job's status is counted again while it still has its finalizer",
    file: `${CONTROLLERS}/job/pod-counts.ts`,
    find: "!known.has(pod.metadata.uid) && ",
    replace: "",
    expects: ["job-counted-once", "rollout-converges"],
    workload: "job",
  },
  {
    name: "index-has-two-pods",
    class: "own: jobs",
    mistake: "indexes whose pods run still count as free",
    file: `${CONTROLLERS}/job/manage-pods.ts`,
    find: "union(takenIndexes(tally), indexesIn(job, [...active, ...going]))",
    replace: "takenIndexes(tally)",
    expects: ["job-one-an-index"],
    workload: "job",
    seed: 3,
  },
  {
    name: "forbid-allows-one-more",
    class: "own: cron jobs",
    mistake: "with Forbid a job is made beside another one",
    file: `${CONTROLLERS}/cron-job/plan.ts`,
    find: 'spec.concurrencyPolicy === "Forbid" && running.length > 0',
    replace: 'spec.concurrencyPolicy === "Forbid" && running.length > 1',
    expects: ["cron-forbid"],
    workload: "cron-job",
    seed: 3,
  },
  {
    name: "load-is-forgotten",
    class: "own: autoscalers",
    mistake: "an autoscaler takes pods away as soon as the load is gone",
    file: `${CONTROLLERS}/horizontal-pod-autoscaler/behavior.ts`,
    find: "const most = Math.max(...within(downSeconds));",
    replace: "const most = wanted;",
    expects: ["autoscaler-steady"],
    workload: "autoscaler",
  },
  {
    name: "maximum-is-exceeded",
    class: "own: autoscalers",
    mistake: "an autoscaler scales above its maximum under high load",
    file: `${CONTROLLERS}/horizontal-pod-autoscaler/behavior.ts`,
    find: "wanted > Math.min(maxReplicas, up)",
    replace: "wanted > up",
    expects: ["autoscaler-bounds"],
    workload: "autoscaler",
  },
  {
    name: "silence-is-idleness",
    class: "own: autoscalers",
    mistake: "pods of which there are no metrics count as idle",
    file: `${CONTROLLERS}/horizontal-pod-autoscaler/plan.ts`,
    find: 'const plan = { replicas: undefined, reason: "", metrics, history };',
    replace: 'const plan = { replicas: Math.max(1, current - 1), reason: "", metrics, history };',
    expects: ["autoscaler-not-blind"],
    workload: "autoscaler",
  },
  {
    name: "budget-counts-unready-pods",
    class: "own: evictions",
    mistake: "pods that are not ready count as healthy for a disruption budget",
    file: `${CONTROLLERS}/disruption/plan.ts`,
    find: "isReady(pod),\n  ).length",
    replace: "true).length",
    expects: ["budget-kept"],
    workload: "disruption-budget",
    seed: 2,
  },
  {
    name: "foreground-does-not-wait",
    class: "own: garbage collection",
    mistake: "an owner that is deleted in the foreground is removed before its dependents",
    file: `${CONTROLLERS}/garbage-collector/reconciler.ts`,
    find: "if (waiting.some((dependent) => blocksOwnerDeletion(dependent.object, uid)))",
    replace: "if (false)",
    expects: ["foreground-waits"],
    workload: "owner-deletion",
  },
  {
    name: "orphans-name-their-owner",
    class: "own: garbage collection",
    mistake: "dependents that should be orphaned keep their owner reference, and are deleted, too",
    file: `${CONTROLLERS}/garbage-collector/reconciler.ts`,
    find: "owners.filter((owner) => owner.uid !== uid)",
    replace: "owners",
    expects: ["orphans-stay"],
    workload: "owner-deletion",
  },
  {
    name: "namespace-goes-too-soon",
    class: "own: namespaces",
    mistake: "a namespace goes while something in it is left",
    file: `${CONTROLLERS}/namespace/reconciler.ts`,
    find: "if (content.left.length > 0)",
    replace: "if (false)",
    expects: ["rollout-converges"],
    workload: "owner-deletion",
  },
  {
    name: "silence-is-the-nodes-fault",
    class: "own: nodes",
    mistake: "if no node reports at all, each node counts as failed",
    file: `${CONTROLLERS}/node-lifecycle/eviction-rate-limiter.ts`,
    find: "counted.length > 0 && counted.every(({ ready }) => ready === 0)",
    replace: "false",
    expects: ["no-eviction-in-silence"],
    workload: "unreachable-nodes",
  },
  {
    name: "lost-node-keeps-its-pods",
    class: "own: nodes",
    mistake: "pods stay on a node that is silent for good",
    file: `${CONTROLLERS}/node-lifecycle/reconciler.ts`,
    find: "mayEvict: this.#pace.isAdmitted(node.metadata.uid)",
    replace: "mayEvict: false",
    expects: ["lost-node-replaced"],
    workload: "lost-node",
  },
  {
    name: "range-ignores-its-services",
    class: "own: services",
    mistake: "a deleted ServiceCIDR is removed although a service has an address in it",
    file: `${CONTROLLERS}/service-cidr/reconciler.ts`,
    find: "services: this.#services.list()",
    replace: "services: []",
    expects: ["range-outlives-services"],
    workload: "service-cidr",
    seed: 3,
  },
];

export const WORKLOAD_MUTANTS: readonly Mutant[] = MISTAKES.map(
  ({ find, replace, workload, seed, ...mutant }) => ({
    ...mutant,
    edits: [{ find, replace }],
    hints: seed === undefined ? { workload } : { workload, seed },
    simulation: "rollout",
  }),
);
