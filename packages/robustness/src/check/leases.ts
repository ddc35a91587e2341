/**
 * Leases: the promises to their owners, and the end of every lease (etcd's lease API).
 *
 * The promise: a lease lives for its TTL, measured by the observer's clock and reduced by the
 * possible clock drift. The TTL starts with the call of the grant, or with the call of the last
 * renewal that was answered.
 *
 * The end: if nobody renews a lease, its keys are deleted at most `outliveMs` after the end of the
 * TTL, and immediately after an acknowledged revocation. `outliveMs` covers the time that a leader
 * needs: the TTL starts when the renewal is executed and not when it is called, leases are checked
 * every 500 ms, and the revocation must be committed. A new leader restarts every TTL and adds two
 * election timeouts. Without a leader that can commit, no lease ends. Such periods are `unsettled`,
 * and TTL and bound start again after them.
 *
 * Verified:
 * - `lease-not-early`: no lease is seen to end before its promise does, unless its owner requested
 *   it. The end may show in a deletion without another cause, in an answer about the lease, or in
 *   a put that is refused because of the lease;
 * - `lease-not-outlived`: no read that began after the end and its bound finds a key on the lease;
 * - `lease-stays-gone`: after a lease was reported as gone, it accepts no key and no renewal, and
 *   neither TimeToLive nor the list of leases shows it;
 * - `lease-time-to-live`: TimeToLive reports at most the TTL and what a new leader adds.
 * Not verified: leases whose grant was never answered; that leases end during `unsettled` periods.
 */
import { addToGroup } from "@sagong/base";
import { isEtcdError } from "@sagong/kv/client";
import type {
  History,
  KvRequest,
  LeaseLookup,
  LeaseRecord,
  Operation,
  Violation,
} from "../history/history.ts";
import { eventRevision } from "../history/recording.ts";
import { describeOperation } from "./describe-operation.ts";
import { FIRST_REVISION, keyOf, type VersionedStore } from "./model/versioned-store.ts";
import type { LeaseBounds } from "./lease-bounds.ts";
import { mayDelete, putsOf } from "./request-effects.ts";
import { hasWritten, type StoreSequence } from "./store-sequence.ts";

/** Without `bounds` only `lease-stays-gone` is checked, because it needs no clock. */
export function checkLeases(
  history: History,
  { store, writers }: Pick<StoreSequence, "store" | "writers">,
  bounds: LeaseBounds | undefined,
): readonly Violation[] {
  const puts = putsByLease(history.operations);
  const stay = history.leases.flatMap((lease) => checkStaysGone(lease, puts.get(lease.id) ?? []));
  if (!bounds) return stay;
  const known = new LeaseObservations(history, store);
  return [
    ...stay,
    ...checkDeletions(history, { store, writers, known, bounds }),
    ...history.leases.flatMap((lease) =>
      checkEarlyNotFound(lease, puts.get(lease.id) ?? [], bounds),
    ),
    ...checkLateExpiry(history, { store, known, bounds }),
    ...history.leases.flatMap((lease) => checkTimeToLive(lease, bounds)),
  ];
}

/**
 * Returns the time until which the lease is guaranteed to live, based on what its owner knows at
 * `ms`. Returns -Infinity if nothing was guaranteed yet.
 */
export function guaranteedAliveUntil(
  { grantCalledMs, grantedMs, ttlMs, renewals }: LeaseRecord,
  ms: number,
  { driftShare }: Pick<LeaseBounds, "driftShare">,
): number {
  const certainMs = ttlMs * (1 - driftShare);
  let until = grantedMs !== undefined && grantedMs <= ms ? grantCalledMs + certainMs : -Infinity;
  for (const { calledMs, answeredMs, ttlMs: left } of renewals) {
    if (answeredMs === undefined || answeredMs > ms || left === undefined || left <= 0) continue;
    until = Math.max(until, calledMs + Math.min(left, ttlMs) * (1 - driftShare));
  }
  return until;
}

/** Whether the owner had requested the end of the lease by then. */
function isRevoked({ revoke }: LeaseRecord, ms: number): boolean {
  return revoke !== undefined && revoke.calledMs <= ms;
}

// ── Not early ──────────────────────────────────────────────────────────────────────────────────

interface LeaseCheckContext {
  readonly store: VersionedStore;
  readonly known: LeaseObservations;
  readonly bounds: LeaseBounds;
}

/**
 * Finds keys that were deleted because their lease ended before its guaranteed lifetime was over.
 */
function checkDeletions(
  { operations, leases }: History,
  { store, writers, known, bounds }: LeaseCheckContext & Pick<StoreSequence, "writers">,
): readonly Violation[] {
  const violations: Violation[] = [];
  const byId = new Map(leases.map((lease) => [lease.id, lease]));
  const open = operations.filter(({ outcome }) => outcome.kind === "unknown");
  for (let revision = FIRST_REVISION + 1; revision <= store.lastRevision; revision++) {
    const event = store.eventsOf(revision)?.find(({ kind }) => kind === "delete");
    if (!event || writers.has(revision)) continue;
    const key = keyOf(event);
    const id = store.get(key, revision - 1)?.lease;
    const lease = id === undefined ? undefined : byId.get(id);
    const seenMs = known.seenMs(revision);
    if (!lease || isRevoked(lease, seenMs)) continue;
    const untilMs = guaranteedAliveUntil(lease, seenMs, bounds);
    if (seenMs >= untilMs) continue;
    // A deletion with an unknown outcome may be the cause.
    if (open.some((one) => one.calledMs < seenMs && mayDelete(one, key))) continue;
    const text =
      `revision ${revision} deleted ${key}, seen at ${seenMs} ms; ` +
      `it was promised to live until ${untilMs} ms`;
    violations.push(leaseViolation("lease-not-early", lease, { text, atMs: seenMs }));
  }
  return violations;
}

/** Finds "No such lease" errors during the lease's guaranteed lifetime. */
function checkEarlyNotFound(
  lease: LeaseRecord,
  puts: readonly Operation[],
  bounds: LeaseBounds,
): readonly Violation[] {
  const said: { readonly calledMs: number; readonly ms: number; readonly what: string }[] = [];
  for (const { calledMs, answeredMs, exists, question } of existenceAnswersOf(lease)) {
    if (!exists)
      said.push({ calledMs, ms: answeredMs, what: `${question} was told that it is gone` });
  }
  for (const put of puts) {
    const { outcome, calledMs, returnedMs } = put;
    const isGone = outcome.kind === "refused" && isEtcdError(outcome.error, "leaseNotFound");
    if (!isGone || returnedMs === undefined) continue;
    said.push({ calledMs, ms: returnedMs, what: describeOperation(put) });
  }
  return said.flatMap(({ calledMs, ms, what }) => {
    // Only guarantees given before the call count. Later guarantees may have been given after the
    // member created this answer.
    const untilMs = guaranteedAliveUntil(lease, calledMs, bounds);
    if (ms >= untilMs || isRevoked(lease, ms)) return [];
    const text = `${what} by ${ms} ms; it was promised to live until ${untilMs} ms`;
    return [leaseViolation("lease-not-early", lease, { text, atMs: ms })];
  });
}

// ── Not outlived ───────────────────────────────────────────────────────────────────────────────

function checkLateExpiry(
  { leases }: History,
  { store, known, bounds }: LeaseCheckContext,
): readonly Violation[] {
  const byId = new Map(leases.map((lease) => [lease.id, lease]));
  const violations: Violation[] = [];
  for (const { key, id, from, to } of attachmentsIn(store)) {
    const lease = byId.get(id);
    const deadline = lease && deadlineOf(lease, bounds);
    if (!lease || !deadline) continue;
    const read = known.lastRead(from, to);
    if (!read || read.calledMs <= deadline.ms) continue;
    const text =
      `${key} still hangs on it, which was to be gone by ${deadline.ms} ms (${deadline.why}):` +
      `\n    ${describeOperation(read)}`;
    violations.push(
      leaseViolation("lease-not-outlived", lease, { text, atMs: read.returnedMs ?? read.calledMs }),
    );
  }
  return violations;
}

/** Returns the deadline by which a lease and its attached keys must be gone. */
function deadlineOf(
  { grantedMs, ttlMs, renewals, revoke }: LeaseRecord,
  { outliveMs, driftShare, delayMs, unsettled = [] }: LeaseBounds,
): { readonly ms: number; readonly why: string } | undefined {
  if (grantedMs === undefined) return undefined;
  if (revoke?.answeredMs !== undefined) return { ms: revoke.answeredMs, why: "revoked" };
  let lastMs = grantedMs;
  for (const { calledMs, answeredMs, ttlMs: left } of renewals) {
    if (answeredMs === undefined) lastMs = Math.max(lastMs, calledMs + delayMs);
    else if (left !== undefined && left > 0) lastMs = Math.max(lastMs, answeredMs);
  }
  const lifeMs = ttlMs * (1 + driftShare) + outliveMs;
  let ms = lastMs + lifeMs;
  for (const { fromMs, toMs } of unsettled) if (fromMs <= ms) ms = Math.max(ms, toMs + lifeMs);
  return { ms, why: `last renewed by ${lastMs} ms for ${ttlMs} ms` };
}

interface Attachment {
  readonly key: string;
  readonly id: string;
  /** Revisions during which the key was attached to the lease. */
  readonly from: number;
  readonly to: number;
}

function attachmentsIn(store: VersionedStore): readonly Attachment[] {
  const open = new Map<string, { readonly id: string; readonly from: number }>();
  const found: Attachment[] = [];
  const close = (key: string, to: number): void => {
    const last = open.get(key);
    if (last) found.push({ key, ...last, to });
    open.delete(key);
  };
  for (let revision = FIRST_REVISION + 1; revision <= store.lastRevision; revision++) {
    const events = store.eventsOf(revision);
    // After a gap nothing is certain.
    if (!events) for (const key of open.keys()) close(key, revision - 1);
    for (const event of events ?? []) {
      close(keyOf(event), revision - 1);
      const id = event.kind === "put" ? event.kv.lease : undefined;
      if (id !== undefined) open.set(keyOf(event), { id, from: revision });
    }
  }
  for (const key of open.keys()) close(key, store.lastRevision);
  return found;
}

// ── Stays gone ─────────────────────────────────────────────────────────────────────────────────

function checkStaysGone(lease: LeaseRecord, puts: readonly Operation[]): readonly Violation[] {
  let goneMs = lease.revoke?.answeredMs ?? Infinity;
  const reports = existenceAnswersOf(lease);
  for (const { answeredMs, exists } of reports) if (!exists) goneMs = Math.min(goneMs, answeredMs);
  const fault = (what: string, atMs: number): Violation => {
    const text = `it was said to be gone by ${goneMs} ms, and later ${what}`;
    return leaseViolation("lease-stays-gone", lease, { text, atMs });
  };
  return [
    ...reports
      .filter(({ calledMs, exists }) => calledMs > goneMs && exists)
      .map(({ calledMs, question }) => fault(`${question} found it at ${calledMs} ms`, calledMs)),
    ...puts
      .filter(({ calledMs, outcome }) => calledMs > goneMs && outcome.kind === "answered")
      .filter((put) => hasAttached(put, lease.id))
      .map((put) => fault(`took a key: ${describeOperation(put)}`, put.calledMs)),
  ];
}

// ── Answers about a lease ──────────────────────────────────────────────────────────────────────

function checkTimeToLive(lease: LeaseRecord, { extensionMs }: LeaseBounds): readonly Violation[] {
  return (lease.lookups ?? []).flatMap(({ ttlMs = 0, answeredMs: atMs }) => {
    if (ttlMs <= lease.ttlMs + extensionMs) return [];
    return [leaseViolation("lease-time-to-live", lease, { text: `${ttlMs} ms were left`, atMs })];
  });
}

/** All answers that say whether the lease exists. */
function existenceAnswersOf({
  renewals,
  lookups = [],
}: LeaseRecord): readonly (LeaseLookup & { readonly question: string })[] {
  return [
    ...renewals.flatMap(({ calledMs, answeredMs, ttlMs }) =>
      answeredMs === undefined || ttlMs === undefined
        ? []
        : [{ calledMs, answeredMs, exists: ttlMs > 0, question: "a renewal" }],
    ),
    ...lookups.map((lookup) => ({ ...lookup, question: "a lookup" })),
  ];
}

// ── Known facts and their times ─────────────────────────────────────────────────────────────────

export class LeaseObservations {
  /** For each revision, the first moment at which anyone knew of that revision or a later one. */
  readonly #seenMs: number[];
  /** For each revision, the linearizable read or write at that revision that was called last. */
  readonly #lastCalled: (Operation | undefined)[] = [];

  constructor({ operations, watches }: History, { lastRevision }: VersionedStore) {
    const seenMs = Array.from({ length: lastRevision + 2 }, () => Infinity);
    const see = (revision: number, ms: number): void => {
      const place = Math.min(revision, lastRevision);
      seenMs[place] = Math.min(seenMs[place] ?? Infinity, ms);
    };
    for (const operation of operations) {
      const { request, outcome, returnedMs, calledMs } = operation;
      if (outcome.kind !== "answered" || returnedMs === undefined) continue;
      const { revision } = outcome.response;
      see(revision, returnedMs);
      // Other requests may be answered from an old state.
      if (!hasWritten(outcome.response) && (request.kind === "txn" || isSerializable(request))) {
        continue;
      }
      const last = this.#lastCalled[revision];
      if (!last || calledMs > last.calledMs) this.#lastCalled[revision] = operation;
    }
    for (const { responses } of watches) {
      for (const { events, atMs } of responses) {
        const last = events.at(-1);
        if (last) see(eventRevision(last), atMs);
      }
    }
    for (let revision = lastRevision - 1; revision >= 0; revision--) {
      see(revision, seenMs[revision + 1] ?? Infinity);
    }
    this.#seenMs = seenMs;
  }

  seenMs(revision: number): number {
    return this.#seenMs[revision] ?? Infinity;
  }

  /**
   * Returns the last operation at the revisions `from` to `to`. The state in its answer was still
   * current when the operation was called.
   */
  lastRead(from: number, to: number): Operation | undefined {
    let last: Operation | undefined;
    for (let revision = from; revision <= to; revision++) {
      const one = this.#lastCalled[revision];
      if (one && (!last || one.calledMs > last.calledMs)) last = one;
    }
    return last;
  }
}

// ── Requests ───────────────────────────────────────────────────────────────────────────────────

function isSerializable(request: KvRequest): boolean {
  return request.kind === "range" && request.serializable === true;
}

/** Whether the operation was successful and attached a key to the lease. */
function hasAttached({ request, outcome }: Operation, id: string): boolean {
  if (outcome.kind !== "answered") return false;
  return putsOf(request, outcome.response).some(({ lease }) => lease === id);
}

function putsByLease(operations: readonly Operation[]): ReadonlyMap<string, readonly Operation[]> {
  const byLease = new Map<string, Operation[]>();
  for (const operation of operations) {
    const ids = putsOf(operation.request).map(({ lease }) => lease);
    for (const id of new Set(ids)) {
      if (id === undefined) continue;
      addToGroup(byLease, id, operation);
    }
  }
  return byLease;
}

function leaseViolation(
  guarantee: string,
  { id, client, ttlMs }: LeaseRecord,
  { text, atMs }: { readonly text: string; readonly atMs: number },
): Violation {
  return { guarantee, text: `${client}'s lease ${id} of ${ttlMs} ms: ${text}`, atMs };
}
