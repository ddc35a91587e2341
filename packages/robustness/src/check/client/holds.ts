/**
 * The locks, leaderships and leases of the shipped client.
 *
 * Verified:
 * - `lock-exclusive`: no two programs hold one lock or leadership at the same time. A hold counts
 *   until `lost`, until the promise of its lease ends (leases.ts), or until somebody ousts it;
 * - `client-lost-in-time`: `lost` is aborted when the TTL has passed without a renewal, and when a
 *   renewal finds no lease. It is aborted in time (steady-times.ts) after the key's deletion;
 * - `client-goes-on`: a waiter's call ends in time once its key is the first of its queue.
 * Not verified: how long the write of that key waits for its answer.
 */
import { assertDefined } from "@sagong/base";
import type { LeaseRecord, Violation } from "../../history/history.ts";
import type { Hold } from "../../history/service-history.ts";
import type { LeaseBounds } from "../lease-bounds.ts";
import { guaranteedAliveUntil } from "../leases.ts";
import { keyOf } from "../model/versioned-store.ts";
import { putKeysOf } from "../request-effects.ts";
import type { ClientFacts } from "./check-client.ts";
import { deadlineAfter } from "./steady-times.ts";

interface HoldFacts extends ClientFacts {
  readonly leaseBounds: Pick<LeaseBounds, "driftShare">;
}

/** The shortest timeout of a call, which a last renewal may take. */
const TIMER_MS = 1.001;

export function checkHolds(holds: readonly Hold[], facts: HoldFacts): readonly Violation[] {
  const leases = new Map(facts.leases.map((lease) => [lease.id, lease]));
  const leaseOf = ({ lease }: Hold): LeaseRecord => assertDefined(leases.get(lease), "a lease");
  const granted = holds.filter(({ isGranted }) => isGranted);
  return Map.groupBy(holds, ({ name }) => name)
    .values()
    .filter(([first]) => first?.kind !== "lease")
    .flatMap((rivals) => [...checkExclusive(rivals, leaseOf, facts), ...checkQueue(rivals, facts)])
    .toArray()
    .concat(facts.steady ? granted.flatMap((hold) => checkLeaseEnd(hold, leaseOf(hold))) : []);
}

/** `rivals` is in the order in which the calls have settled. */
function checkExclusive(
  rivals: readonly Hold[],
  leaseOf: (hold: Hold) => LeaseRecord,
  { leaseBounds }: HoldFacts,
): readonly Violation[] {
  const violations: Violation[] = [];
  let last: { readonly hold: Hold; readonly toMs: number } | undefined;
  for (const hold of rivals) {
    const { settledMs: atMs, lostMs, oustedMs } = hold;
    const toMs = Math.min(
      lostMs,
      oustedMs,
      guaranteedAliveUntil(leaseOf(hold), lostMs, leaseBounds),
    );
    if (!hold.isGranted || toMs <= atMs) continue;
    if (last && atMs < last.toMs) {
      const text = `${describeHold(hold)} began at ${atMs} ms, and ${describeHold(last.hold)} lasted until ${last.toMs} ms`;
      violations.push({ guarantee: "lock-exclusive", text, atMs });
    }
    if (!last || toMs > last.toMs) last = { hold, toMs };
  }
  return violations;
}

/** Follows the queue through the store's events. */
function checkQueue(
  rivals: readonly Hold[],
  { store, seenMs, operations, steady = [] }: HoldFacts,
): readonly Violation[] {
  const violations: Violation[] = [];
  const byKey = new Map(rivals.map((hold) => [hold.key, hold]));
  const queue = new Set<string>();
  let first: string | undefined;
  for (const { revision, event } of store.eventsIn(`${rivals[0]?.name}/`)) {
    const atMs = deadlineAfter(seenMs(revision), steady);
    const key = keyOf(event);
    if (event.kind === "put") queue.add(key);
    else queue.delete(key);
    const ousted = event.kind === "delete" ? byKey.get(key) : undefined;
    if (ousted?.isGranted && ousted.settledMs < atMs && ousted.lostMs > atMs) {
      const text = `${describeHold(ousted)} was deleted in revision ${revision}, but not lost by ${atMs} ms`;
      violations.push({ guarantee: "client-lost-in-time", text, atMs });
    }
    const [next] = queue;
    const waiter = next === first || next === undefined ? undefined : byKey.get(next);
    first = next;
    if (!waiter || waiter.settledMs <= atMs) continue;
    const join = operations.find(
      ({ request, outcome }) =>
        outcome.kind === "answered" && putKeysOf(request).includes(waiter.key),
    );
    if (waiter.settledMs <= deadlineAfter(join?.returnedMs ?? Infinity, steady)) continue;
    const text = `${describeHold(waiter)} was first since revision ${revision}, but still waited at ${atMs} ms`;
    violations.push({ guarantee: "client-goes-on", text, atMs });
  }
  return violations;
}

function checkLeaseEnd(hold: Hold, lease: LeaseRecord): readonly Violation[] {
  const { settledMs, lostMs } = hold;
  const goneMs = lease.renewals.find(({ ttlMs }) => ttlMs === 0)?.answeredMs ?? Infinity;
  const endMs = Math.min(goneMs, guaranteedAliveUntil(lease, lostMs, { driftShare: 0 }));
  const atMs = Math.max(settledMs, endMs) + TIMER_MS;
  if (lostMs <= atMs) return [];
  const why = endMs === goneMs ? "a renewal found no lease" : "its TTL was over";
  const text = `${describeHold(hold)} was lost only at ${lostMs} ms, although ${why} at ${endMs} ms`;
  return [{ guarantee: "client-lost-in-time", text, atMs }];
}

function describeHold({ client, kind, key }: Hold): string {
  return `${client}'s ${kind} (${key})`;
}
