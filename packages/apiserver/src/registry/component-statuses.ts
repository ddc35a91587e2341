/**
 * Serves `kubectl get componentstatuses`. The objects are computed for each request and never
 * stored. The store is healthy if it accepts writes and all members answer. The scheduler and the controller
 * manager are each healthy if an instance holds their lease.
 */
import type { Lease } from "@sagong/api/gen/coordination-v1";
import type { ComponentStatus } from "@sagong/api/gen/core-v1";
import { type KindDefinition, LEASE } from "@sagong/api/kinds";
import { type Clock, errorText } from "@sagong/base";
import { CachedObject } from "../storage/cached-object.ts";
import { objectKey } from "../storage/key-path.ts";
import type { Storage } from "../storage/storage.ts";
import type { ListedObjects } from "./list-objects.ts";
import { type ListSelection, selectionPredicate } from "./selection-predicate.ts";

interface Dependencies {
  /** Storage that contains the leases. */
  readonly storage: Storage;
  readonly clock: Clock;
  /** Returns the reason if the store refuses writes or lacks a member. Default: it is healthy. */
  readonly storeProblem?: (() => Promise<string | undefined>) | undefined;
}

const CONTROLLERS = { name: "controller-manager", lease: "kube-controller-manager" };
const STORE = "etcd-0";
const SCHEDULER = { name: "scheduler", lease: "kube-scheduler" };

export async function listComponents(
  kind: KindDefinition,
  query: ListSelection,
  dependencies: Dependencies,
): Promise<ListedObjects> {
  const matches = selectionPredicate(kind, query);
  const { statuses, version } = await findStatuses(dependencies);
  const items = statuses.filter(matches).map((object) => new CachedObject({ object, version }));
  return { items, version, next: undefined, remaining: undefined };
}

async function findStatuses({ storage, clock, storeProblem }: Dependencies): Promise<{
  readonly statuses: readonly ComponentStatus[];
  readonly version: number;
}> {
  try {
    const folder = objectKey(LEASE, { namespace: "kube-system", name: "" });
    const { items, version } = await storage.list(folder);
    const holderOf = ({ name, lease }: typeof SCHEDULER): ComponentStatus => {
      const found = items.find(({ object }) => object.metadata.name === lease);
      return statusOf(name, leaseProblemOf(found?.object as Lease | undefined, clock.wallMs())); // The key determines the type.
    };
    const statuses = [
      holderOf(CONTROLLERS),
      statusOf(STORE, await storeProblem?.()),
      holderOf(SCHEDULER),
    ];
    return { statuses, version };
  } catch (error) {
    // A failed check is reported in the status, not thrown.
    const names = [CONTROLLERS.name, STORE, SCHEDULER.name];
    return { statuses: names.map((name) => statusOf(name, errorText(error))), version: 0 };
  }
}

function leaseProblemOf(lease: Lease | undefined, nowMs: number): string | undefined {
  const { holderIdentity, renewTime, leaseDurationSeconds = 0 } = lease?.spec ?? {};
  if (!lease || !holderIdentity) return "not running: nobody holds the lease";
  const untilMs = Date.parse(renewTime ?? "") + leaseDurationSeconds * 1000;
  if (nowMs <= untilMs) return undefined;
  return `${holderIdentity} has not renewed its lease since ${renewTime}`;
}

function statusOf(name: string, problem: string | undefined): ComponentStatus {
  const condition =
    problem === undefined
      ? { type: "Healthy", status: "True", message: "ok" }
      : { type: "Healthy", status: "False", message: problem };
  return { metadata: { name }, conditions: [condition] };
}
