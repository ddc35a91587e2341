/**
 * Applies the changes that a store copies from the etcd that it follows. Any member may propose a
 * step, also twice or late, so each step says which state it expects.
 *
 * F1 revision N is applied only at revision N − 1, and only if its events fit the keys.
 * F2 leases and users are applied only if no final copy of them was applied since they were read.
 *    A copy that was read before the fence therefore never replaces a later copy. Users also never
 *    go back to an earlier auth revision.
 * F3 no step has an effect after the promotion.
 */
import { unreachable } from "@sagong/base";
import { type Event, EventType, KeyValue } from "../gen/kv.ts";
import {
  DeleteRangeRequest,
  LeaseGrantRequest,
  PutRequest,
  type ResponseHeader,
} from "../gen/rpc.ts";
import {
  type AuthState,
  type CopiedDeletion,
  type CopiedRecords,
  type CopiedRevision,
  type FollowStep,
  type LeaseRecord,
  LeaseRevocation,
} from "../gen/store.ts";
import { toBinaryString } from "../mvcc/binary-string.ts";
import { keyRange } from "../mvcc/key-range.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import type { Steps, Wait } from "../mvcc/steps.ts";
import { grantLease, revokeLease } from "./lease-operations.ts";
import type { ApplyContext, ReplicatedState } from "./request-types.ts";

/**
 * - `applied`  the step took effect, now or earlier.
 * - `stale`    the store is not in the state that the step expects. Nothing has changed.
 * - `differs`  the source has another history than the store. Nothing has changed.
 */
export type FollowOutcome = "applied" | "stale" | "differs";

export interface FollowResponse {
  readonly header: ResponseHeader | undefined;
  readonly outcome: FollowOutcome;
}

/** A revoked lease may have many keys, and each is an event. Raft refuses proposals above 64 MiB. */
export const FOLLOW_STEP_BYTES_MAX: number = 63 * 1024 * 1024;

export function* applyFollowStep(
  state: ReplicatedState,
  { step }: FollowStep,
  context: ApplyContext,
): Steps<FollowResponse, Wait> {
  if (!step) throw new Error("A log entry holds a copied change that this version does not know");
  return { header: undefined, outcome: yield* applyStep(state, step, context) };
}

/** Whether the range has as many keys as the source has deleted. */
export function fitsRange(
  { index }: Pick<MvccStore, "index">,
  { key, rangeEnd, count }: CopiedDeletion,
): boolean {
  return index.countLive(keyRange(toBinaryString(key), toBinaryString(rangeEnd))) === count;
}

function* applyStep(
  state: ReplicatedState,
  step: NonNullable<FollowStep["step"]>,
  context: ApplyContext,
): Steps<FollowOutcome, Wait> {
  const { store, declarations } = state;
  const { follow } = declarations;
  if (!follow || !declarations.isFollowing) return "stale";
  switch (step.kind) {
    case "revision":
      return yield* applyRevision(state, step.value, context);
    case "records":
      if (step.value.basedOn !== follow.finalCopies) return "stale";
      yield* applyRecords(state, step.value, context);
      if (step.value.isFinal)
        declarations.follow = { ...follow, finalCopies: follow.finalCopies + 1 };
      return "applied";
    case "compact":
      if (step.value.revision > store.revision) return "stale";
      if (step.value.revision > store.compactRevision) store.compact(step.value.revision);
      return "applied";
    case "promote":
      if (step.value.revision !== 0 && step.value.revision !== store.revision) return "stale";
      declarations.follow = { ...follow, promotedAt: store.revision };
      return "applied";
    default:
      return unreachable(step, "step of a following store");
  }
}

function* applyRevision(
  state: ReplicatedState,
  { revision, events, leases, deletion }: CopiedRevision,
  context: ApplyContext,
): Steps<FollowOutcome, Wait> {
  const { store, lessor, keys } = state;
  if (revision <= store.revision) return "applied";
  if (revision > store.revision + 1) return "stale";
  if (deletion) {
    if (!(yield* store.reads.read(() => fitsRange(store, deletion)))) return "differs";
    yield* keys.deleteRange(
      DeleteRangeRequest.create({ key: deletion.key, rangeEnd: deletion.rangeEnd }),
    );
    return "applied";
  }
  if (!(yield* fitsKeys(state, events))) return "differs";
  for (const lease of leases) if (!lessor.get(lease.id)) grant(state, lease, context);
  for (const [at, { type, kv = KeyValue.create() }] of events.entries()) {
    const { key, value, lease } = kv;
    yield readAhead(store, events, at) ?? 1;
    if (type === EventType.DELETE) yield* keys.deleteRange(DeleteRangeRequest.create({ key }));
    else keys.put(PutRequest.create({ key, value, lease }));
  }
  return "applied";
}

/** Whether each deletion has its key, and each put has the key's next version. */
function* fitsKeys({ store }: ReplicatedState, events: readonly Event[]): Steps<boolean, Wait> {
  const versions = new Map<string, number>();
  for (const [at, { type, kv }] of events.entries()) {
    if (!kv) return false;
    yield readAhead(store, events, at) ?? 1;
    const key = toBinaryString(kv.key);
    const before = versions.get(key) ?? store.index.findExisting(key)?.version ?? 0;
    const isDeletion = type === EventType.DELETE;
    if (isDeletion ? before === 0 : kv.version !== before + 1) return false;
    versions.set(key, isDeletion ? 0 : kv.version);
  }
  return events.length > 0;
}

function readAhead(store: MvccStore, events: readonly Event[], at: number): Wait | undefined {
  return store.reads.readAheadFrom(at, events.length, (next) => {
    const kv = events[next]?.kv;
    return kv && store.index.find(toBinaryString(kv.key));
  });
}

function* applyRecords(
  state: ReplicatedState,
  { granted, revoked, users }: CopiedRecords,
  context: ApplyContext,
): Steps<void, Wait> {
  const { store, lessor, auth } = state;
  for (const { id } of revoked) {
    // A lease with keys stays until the revision arrives in which the source deleted them.
    if (lessor.get(id) && !(yield* store.reads.read(() => store.leases.hasKeys(id))))
      yield* revokeLease(state, LeaseRevocation.create({ id }), context);
  }
  for (const lease of granted) {
    // A client of the source may have used the id again, with another TTL.
    lessor.revoke(lease.id);
    grant(state, lease, context);
  }
  if (users && !isOlder(users.state, auth)) auth.replace(users);
}

/** Enabling authentication is the only change of users that makes no new auth revision. */
function isOlder(copied: AuthState | undefined, auth: ReplicatedState["auth"]): boolean {
  if (!copied) return false;
  const isBeforeEnabling = copied.revision === auth.revision && auth.isEnabled && !copied.enabled;
  return copied.revision < auth.revision || isBeforeEnabling;
}

function grant(state: ReplicatedState, { id, ttl }: LeaseRecord, context: ApplyContext): void {
  grantLease(state, LeaseGrantRequest.create({ id, ttl }), context);
}
