/**
 * Deployments that are deleted in each of the three ways and created again with the same names, and
 * namespaces that are deleted with their content. Verified, in addition to the checks of owners in
 * `cluster-checker.ts`:
 *
 * - `foreground-waits`: an object that is deleted in the foreground is removed after its replica
 *   sets.
 * - `orphans-stay`: after a deletion with Orphan no remaining object names the deleted one as its
 *   owner.
 *
 * Objects that were created less than `LATE_MS` before may have been missed.
 */
import { DEPLOYMENTS, NAMESPACES } from "@sagong/api";
import type { Deployment, ReplicaSet } from "@sagong/api/gen/apps-v1";
import type { Namespace } from "@sagong/api/gen/core-v1";
import { type Random, randomBelow } from "@sagong/base";
import { describeUnfinishedRollout } from "../describe-unfinished-rollout.ts";
import { filterOwnedBy } from "../object-facts.ts";
import { EPOCH_MS } from "../simulated-process.ts";
import type { StoreChange } from "../simulated-store.ts";
import type {
  CheckerContext,
  UserAction,
  Workload,
  WorkloadChecker,
  WorkloadPlan,
} from "../workload.ts";
import { labelledTemplate, NAMESPACE } from "./pod-template.ts";
import { create, scheduleActions } from "./user-actions.ts";

const NAMES = ["a", "b"];
const TEAM = "team";
const LATE_MS = 20_000;

export const OWNER_DELETION: Workload = {
  name: "owner-deletion",
  resources: ["replicasets", "deployments", "namespaces"],
  plan: planOwnership,
  check: (scene) => new OwnershipChecker(scene),
};

function planOwnership(random: Random, { safetyMs }: { readonly safetyMs: number }): WorkloadPlan {
  const below = (limit: number): number => randomBelow(random, limit);
  let teams = 0;
  const newTeam = (): readonly UserAction[] => {
    const name = `${TEAM}-${teams++}`;
    return [create(NAMESPACES, { metadata: { name } }), create(DEPLOYMENTS, deployment("x", name))];
  };
  const deletion = (): UserAction => {
    const propagationPolicy = (["Background", "Foreground", "Orphan"] as const)[below(3)];
    const name = NAMES[below(NAMES.length)] ?? "";
    const how = propagationPolicy ? { propagationPolicy } : {};
    return {
      kind: `delete-${propagationPolicy?.toLowerCase()}`,
      request: { verb: "delete", resource: DEPLOYMENTS, name, ...how },
    };
  };
  const begin = [...NAMES.map((name) => create(DEPLOYMENTS, deployment(name))), ...newTeam()];
  const steps = scheduleActions(random, safetyMs, () => {
    const kind = below(8);
    if (kind < 4) return deletion();
    if (kind < 7) return create(DEPLOYMENTS, deployment(NAMES[below(NAMES.length)] ?? ""));
    const request = { verb: "delete", resource: NAMESPACES, name: `${TEAM}-0` } as const;
    return { kind: "delete-namespace", request };
  });
  const settle = NAMES.map((name) => create(DEPLOYMENTS, deployment(name)));
  return { begin, steps, settle };
}

function deployment(name: string, namespace: string = NAMESPACE): Deployment {
  const selector = { matchLabels: { app: name } };
  const template = labelledTemplate(name, { version: 1 });
  return { metadata: { namespace, name }, spec: { replicas: 2, selector, template } };
}

class OwnershipChecker implements WorkloadChecker {
  readonly #scene: CheckerContext;
  /** Start time of each deletion, by uid. */
  readonly #goingMs = new Map<string, number>();

  constructor(scene: CheckerContext) {
    this.#scene = scene;
  }

  onChange({ key, before, after }: StoreChange): void {
    if (!key.startsWith("/deployments/") || !before) return;
    const { uid = "", name, finalizers = [], deletionTimestamp } = before.metadata;
    const { store, world, violationLog, askedBy } = this.#scene;
    if (after) {
      const isGoing = !deletionTimestamp && after.metadata.deletionTimestamp;
      if (isGoing) this.#goingMs.set(uid, world.nowMs);
      return;
    }
    // The user has deleted the object again with another propagation policy, and the new policy
    // applies.
    const askedMs = askedBy("delete", `deployments/${name}`)?.atMs ?? 0;
    if (askedMs > (this.#goingMs.get(uid) ?? 0)) return;
    // The cast is safe, because the key prefix determines the type.
    const sets = filterOwnedBy(store.list("/replicasets/") as ReplicaSet[], uid);
    const left = sets.find(({ metadata: { creationTimestamp = "" } }) => {
      return EPOCH_MS + world.nowMs - Date.parse(creationTimestamp) > LATE_MS;
    });
    if (!left) return;
    const text = `${name} is gone, and ${left.metadata.name} has it as its owner`;
    if (finalizers.includes("foregroundDeletion"))
      violationLog.recordViolation("foreground-waits", text);
    if (finalizers.includes("orphan")) violationLog.recordViolation("orphans-stay", text);
  }

  describeMissing(): string | undefined {
    const { store } = this.#scene;
    const namespaces = store.list("/namespaces/") as Namespace[]; // The key prefix determines the type.
    const going = namespaces.find(({ metadata }) => metadata.deletionTimestamp !== undefined);
    if (going) return `the namespace ${going.metadata.name} is not gone`;
    const names = new Set(namespaces.map(({ metadata }) => metadata.name));
    const lost = store
      .list("/")
      .find(({ metadata: { namespace } }) => namespace !== undefined && !names.has(namespace));
    if (lost) return `${lost.metadata.name} has outlived its namespace ${lost.metadata.namespace}`;
    return describeUnfinishedRollout(store);
  }
}
