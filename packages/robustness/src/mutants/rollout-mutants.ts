/**
 * Orchestrator mistakes that the rollout simulation must find. Some are real bugs that it has
 * found; the rest would be easy to make.
 */
import type { Mutant } from "./mutant.ts";

const CONTROLLERS = "packages/controllers/src";

export const ROLLOUT_MUTANTS: readonly Mutant[] = [
  {
    name: "unavailable-rounded-up",
    class: "own: bounds",
    mistake: "maxUnavailable is rounded up, as maxSurge is",
    file: "packages/api/src/meta/percent.ts",
    edits: [{ find: "Math.floor(exact)", replace: "Math.ceil(exact)" }],
    expects: ["rollout-max-unavailable"],
    hints: { seed: 5 },
    simulation: "rollout",
  },
  {
    name: "surge-one-more",
    class: "own: bounds",
    mistake: "a rolling update has one pod more than maxSurge allows",
    file: `${CONTROLLERS}/deployment/rolling-update.ts`,
    edits: [
      {
        find: "Math.max(0, replicas + maxSurge - sum(all, still))",
        replace: "Math.max(0, replicas + maxSurge + 1 - sum(all, still))",
      },
    ],
    expects: ["rollout-max-surge"],
    hints: { seed: 2 },
    simulation: "rollout",
  },
  {
    name: "unavailable-one-more",
    class: "own: bounds",
    mistake: "a rolling update leaves one pod fewer than maxUnavailable demands",
    file: `${CONTROLLERS}/deployment/rolling-update.ts`,
    edits: [
      {
        find: "const least = replicas - maxUnavailable;",
        replace: "const least = replicas - maxUnavailable - 1;",
      },
    ],
    expects: ["rollout-max-unavailable"],
    hints: { seed: 5 },
    simulation: "rollout",
  },
  {
    name: "new-pods-count-as-available",
    class: "own: bounds",
    mistake: "pods of the new replica set that are not available yet count as if they were",
    file: `${CONTROLLERS}/deployment/rolling-update.ts`,
    edits: [
      {
        find: "const unavailableNew = Math.max(0, sizeOf(fresh) - availableOf(fresh));",
        replace: "const unavailableNew = 0;",
      },
      {
        find: "Math.min(room, sum([fresh, ...old], availableOf) - least)",
        replace: "room",
      },
    ],
    expects: ["rollout-max-unavailable"],
    hints: { seed: 5 },
    simulation: "rollout",
  },
  {
    name: "zero-surge-is-default",
    class: "own: found here",
    mistake: "a maxSurge or maxUnavailable of 0 is left out, and so becomes 25 %",
    file: "packages/api/src/types/normalize-zero-values.ts",
    edits: [
      {
        find: "!field.keepsZero &&",
        replace: '(!field.keepsZero || ["maxSurge", "maxUnavailable"].includes(key)) &&',
      },
    ],
    expects: ["rollout-as-asked"],
    hints: { seed: 2 },
    simulation: "rollout",
  },
  {
    name: "expectations-ignored",
    class: "own: stale caches",
    mistake: "a replica set's controller does not wait for its informer to show what it made",
    file: "packages/client/src/controller/expectations.ts",
    edits: [
      {
        find: "if (!expected || expected.created.size + expected.deleted.size === 0)",
        replace: "if (true)",
      },
    ],
    expects: ["rollout-expectations", "rollout-max-surge"],
    hints: {},
    simulation: "rollout",
  },
  {
    name: "own-writes-forgotten",
    class: "own: found here",
    mistake: "a deployment's controller plans with replica sets as its late informer shows them",
    file: `${CONTROLLERS}/deployment/reconciler.ts`,
    edits: [{ find: "this.#written.index(", replace: "this.#replicaSets.index(" }],
    expects: ["rollout-max-surge", "rollout-one-replica-set"],
    hints: { seed: 44 },
    simulation: "rollout",
  },
  {
    name: "available-pods-go-first",
    class: "own: found here",
    mistake: "a scale-down does not prefer to delete pods that are not available yet",
    file: `${CONTROLLERS}/replica-set/deletion-order.ts`,
    edits: [{ find: "Number(available(a)) - Number(available(b)) ||", replace: "" }],
    expects: ["rollout-max-unavailable"],
    hints: { seed: 606 },
    simulation: "rollout",
  },
  {
    name: "scales-whatever-version",
    class: "own: conflicts",
    mistake: "a controller writes a replica set's size without checking its resourceVersion",
    file: `${CONTROLLERS}/deployment/reconciler.ts`,
    edits: [
      {
        find: "metadata: { resourceVersion, annotations }, spec }",
        replace: "metadata: { annotations }, spec }",
      },
      { find: "this.#written.index(", replace: "this.#replicaSets.index(" },
    ],
    expects: ["rollout-max-surge", "rollout-max-unavailable", "rollout-events"],
    hints: { seed: 2 },
    simulation: "rollout",
  },
  {
    name: "binds-what-is-bound",
    class: "own: scheduler",
    mistake: "a pod that has a node can be given another",
    file: "packages/api/src/kinds/core/pod-binding.ts",
    edits: [{ find: "if (spec?.nodeName)", replace: "if (false)" }],
    expects: ["pod-bound-once"],
    hints: { seed: 26 },
    simulation: "rollout",
  },
  {
    name: "unready-pods-stay",
    class: "own: deletion order",
    mistake: "ready pods go before those that are not",
    file: `${CONTROLLERS}/replica-set/deletion-order.ts`,
    edits: [
      {
        find: "Number(isReady(a)) - Number(isReady(b)) ||",
        replace: "Number(isReady(b)) - Number(isReady(a)) ||",
      },
      { find: "phaseRank(a) - phaseRank(b) ||", replace: "" },
      {
        find: "Number(Boolean(a.spec?.nodeName)) - Number(Boolean(b.spec?.nodeName)) ||",
        replace: "",
      },
      { find: "Number(available(a)) - Number(available(b)) ||", replace: "" },
    ],
    expects: ["rollout-max-unavailable"],
    hints: { seed: 23 },
    simulation: "rollout",
  },
  {
    name: "packed-object-loses-status",
    class: "own: stale caches",
    mistake: "the watch cache packs an object without its status",
    file: "packages/apiserver/src/storage/object-packer.ts",
    edits: [
      {
        find: "writeJson({ metadata, ...rest })",
        replace: "writeJson({ metadata, ...rest, status: {} })",
      },
    ],
    expects: ["rollout-converges", "rollout-max-unavailable", "rollout-max-surge"],
    hints: { seed: 5 },
    simulation: "rollout",
  },
  {
    name: "expired-watch-goes-on",
    class: "own: stale caches",
    mistake: "a watch from a version that is forgotten begins with what is there now",
    file: "packages/apiserver/src/storage/watch-window.ts",
    edits: [{ find: "if (version < this.#start)", replace: "if (false)" }],
    expects: ["rollout-converges", "rollout-max-surge", "rollout-expectations"],
    hints: { seed: 2 },
    simulation: "rollout",
  },
  {
    name: "recreate-does-not-wait",
    class: "own: recreate",
    mistake: "new pods of a Deployment of type Recreate do not wait for the last old one to end",
    file: `${CONTROLLERS}/deployment/rolling-update.ts`,
    edits: [
      {
        find: "if (oldPodsLive || sum(old, podsOf) > 0 || old.some(isBehind))",
        replace: "if (sum(old, podsOf) > 0)",
      },
    ],
    expects: ["rollout-recreate"],
    hints: { seed: 88 },
    simulation: "rollout",
  },
  {
    name: "leads-without-lease",
    class: "own: leader election",
    mistake: "a controller leads although another one holds the lease",
    file: "packages/client/src/controller/leader-elector.ts",
    edits: [
      {
        find: "if (!isOurs && this.#endMs > nowMs)",
        replace: "if (false)",
      },
    ],
    expects: ["rollout-expectations", "rollout-max-surge"],
    hints: { seed: 2 },
    simulation: "rollout",
  },
];
