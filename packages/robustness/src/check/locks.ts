/**
 * Locks based on leases, as in etcd's own clients. A client gets the lock by creating its key: with
 * a transaction that compares the key's create revision, mod revision or version to 0 and puts it
 * with a lease. The client has the lock until the key is deleted.
 *
 * A holder believes that it has the lock from the answer on, for as long as its lease is promised
 * to live (leases.ts). Each renewal that is answered before that extends the time. It ends when the
 * holder itself requests the end of the key or of the lease.
 *
 * Verified: `lock-exclusive`: no two clients ever believe this at the same time.
 * Not verified: that the lock is free soon after its holder is gone (leases.ts:
 * `lease-not-outlived`); what a holder does after its lease has expired, because it must compare
 * create revisions for that. If another client may have deleted the key, nothing is checked.
 */
import { addToGroup } from "@sagong/base";
import type { History, KvPair, LeaseRecord, Operation, Violation } from "../history/history.ts";
import { describeOperation } from "./describe-operation.ts";
import type { LeaseBounds } from "./lease-bounds.ts";
import { guaranteedAliveUntil } from "./leases.ts";
import { isDeleting, mayDelete, putsOf } from "./request-effects.ts";

export function checkLocks(
  { operations, leases }: History,
  bounds: Pick<LeaseBounds, "driftShare">,
): readonly Violation[] {
  const byId = new Map(leases.map((lease) => [lease.id, lease]));
  const byKey = new Map<string, LockHold[]>();
  const deletions = operations.filter(isDeleting);
  for (const operation of operations) {
    const holding = lockHoldOf(operation, { byId, deletions, bounds });
    if (!holding) continue;
    addToGroup(byKey, holding.key, holding);
  }
  const violations: Violation[] = [];
  for (const [key, holdings] of byKey) {
    const inOrder = holdings.toSorted((a, b) => a.fromMs - b.fromMs);
    let longest: LockHold | undefined;
    for (const holding of inOrder) {
      if (
        longest &&
        holding.fromMs < longest.toMs &&
        !mayHaveBeenFreed(longest, holding, deletions)
      ) {
        const text =
          `${longest.operation.client} and ${holding.operation.client} both hold ${key} ` +
          `from ${holding.fromMs} to ${Math.min(longest.toMs, holding.toMs)} ms:` +
          `\n    ${describeOperation(longest.operation)}\n    ${describeOperation(holding.operation)}`;
        violations.push({ guarantee: "lock-exclusive", text, atMs: holding.fromMs });
      }
      if (!longest || holding.toMs > longest.toMs) longest = holding;
    }
  }
  return violations;
}

interface LockHold {
  readonly key: string;
  readonly operation: Operation;
  /** The create revision of the lock's key. */
  readonly createRevision: number;
  readonly fromMs: number;
  readonly toMs: number;
}

interface LockCheckContext {
  readonly byId: ReadonlyMap<string, LeaseRecord>;
  /** Requests that delete keys. */
  readonly deletions: readonly Operation[];
  readonly bounds: Pick<LeaseBounds, "driftShare">;
}

/**
 * Returns the period in which the client believes that it holds the lock. Returns undefined if
 * `operation` took no lock, or if the lease expired before the answer arrived.
 */
function lockHoldOf(
  operation: Operation,
  { byId, deletions, bounds }: LockCheckContext,
): LockHold | undefined {
  const { request, outcome, returnedMs, client } = operation;
  if (request.kind !== "txn" || outcome.kind !== "answered" || returnedMs === undefined) {
    return undefined;
  }
  const { response } = outcome;
  if (response.kind !== "txn" || !response.succeeded) return undefined;
  const put = putsOf(request, response).find(
    (step) => step.lease !== undefined && isCreateIfAbsent(request, step.key),
  );
  const lease = byId.get(put?.lease ?? "");
  if (!put || !lease) return undefined;
  let toMs = guaranteedAliveUntil(lease, returnedMs, bounds);
  // Each renewal that is answered while the lock is held extends the hold.
  for (let next = guaranteedAliveUntil(lease, toMs, bounds); next > toMs;) {
    toMs = next;
    next = guaranteedAliveUntil(lease, toMs, bounds);
  }
  for (const other of deletions) {
    const isOwn = other.client === client && other.calledMs >= returnedMs;
    if (isOwn && mayDelete(other, put.key)) toMs = Math.min(toMs, other.calledMs);
  }
  if (lease.revoke) toMs = Math.min(toMs, lease.revoke.calledMs);
  const createRevision: KvPair["createRevision"] = response.revision;
  return toMs <= returnedMs
    ? undefined
    : { key: put.key, operation, createRevision, fromMs: returnedMs, toMs };
}

/** Whether the transaction only succeeds if the key does not exist. */
function isCreateIfAbsent(
  request: Extract<Operation["request"], { kind: "txn" }>,
  key: string,
): boolean {
  return request.compares.some(
    (compare) =>
      compare.key === key &&
      compare.target !== "value" &&
      compare.result === "=" &&
      Number(compare.operand) === 0,
  );
}

/** Whether any request may have deleted the first holder's key before the second holder took the lock. */
function mayHaveBeenFreed(
  { key, createRevision, fromMs }: LockHold,
  second: LockHold,
  deletions: readonly Operation[],
): boolean {
  return deletions.some((operation) => {
    const { request, returnedMs = Infinity, calledMs } = operation;
    if (!mayDelete(operation, key)) return false;
    if (calledMs > second.fromMs || returnedMs < fromMs) return false;
    if (request.kind !== "txn") return true;
    // A transaction that deletes only another holder's key does not affect this holder.
    return !request.compares.some(
      (compare) =>
        compare.key === key &&
        compare.target === "create" &&
        compare.result === "=" &&
        Number(compare.operand) !== createRevision,
    );
  });
}
