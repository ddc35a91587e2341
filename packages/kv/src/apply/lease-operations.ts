/** Applies lease grants and revocations from the log. Each lease has a record in the database. */
import { StoreError } from "../errors/store-error.ts";
import { type LeaseGrantRequest, LeaseGrantResponse, LeaseRevokeResponse } from "../gen/rpc.ts";
import { LeaseRecord, type LeaseRevocation } from "../gen/store.ts";
import { leaseKey } from "../mvcc/backend.ts";
import { sealValue } from "../mvcc/checksummed-value.ts";
import type { Steps, Wait } from "../mvcc/steps.ts";
import type { ApplyContext, ReplicatedState } from "./request-types.ts";
import { scanLease } from "../mvcc/scan-keys.ts";

/** Maximum TTL in seconds, as in etcd: about 285 years. */
const MAX_TTL_SECONDS = 9_000_000_000;

export function grantLease(
  { store, lessor, backend }: ReplicatedState,
  { id, ttl }: LeaseGrantRequest,
  { nowMs, index }: ApplyContext,
): LeaseGrantResponse {
  if (ttl > MAX_TTL_SECONDS) throw new StoreError("leaseTtlTooLarge");
  if (lessor.get(id)) throw new StoreError("leaseExists");
  lessor.grant(id, ttl, nowMs).grantIndex = index;
  store.operations.leaseGrants++;
  const key = leaseKey(id);
  backend.put(key, sealValue(key, LeaseRecord.encode(LeaseRecord.create({ id, ttl }))));
  return LeaseGrantResponse.create({ id, ttl });
}

export function* revokeLease(
  state: ReplicatedState,
  request: LeaseRevocation,
  { term }: ApplyContext,
): Steps<LeaseRevokeResponse, Wait> {
  if (request.checkpoints.length > 0) return storeCheckpoints(state, request, term);
  const { store, lessor, backend } = state;
  const { id, expiredInTerm } = request;
  if (!lessor.get(id)) throw new StoreError("leaseNotFound");
  // The expiry was detected by a leader in another term. The lease may have been renewed since.
  if (expiredInTerm !== 0 && expiredInTerm !== term) throw new StoreError("leaseNotFound");
  store.operations.leaseRevocations++;
  yield* scanLease(store, id, (key) => store.delete({ key, lease: id }));
  // The lease goes last, because readers see its keys until the transaction ends.
  lessor.revoke(id);
  backend.delete(leaseKey(id));
  return LeaseRevokeResponse.create();
}

/**
 * A member may ignore a checkpoint that others store, depending on when it was loaded. That is
 * safe: no answer depends on it, and a lease without a checkpoint only lives longer.
 */
function storeCheckpoints(
  { lessor, backend }: ReplicatedState,
  { checkpoints, checkpointIndex, expiredInTerm }: LeaseRevocation,
  term: number,
): LeaseRevokeResponse {
  if (expiredInTerm !== term) throw new StoreError("leaderChanged");
  for (const { id, remainingTtl } of checkpoints) {
    const lease = lessor.get(id);
    if (!lease) continue;
    // The checkpoint may be that of an earlier lease with the same id.
    const mayBeStale = checkpointIndex < Math.max(lease.grantIndex, lessor.loadedIndex);
    if (remainingTtl > 0 && mayBeStale) continue;
    lease.checkpoint = remainingTtl > 0 ? { remainingSeconds: remainingTtl, term } : undefined;
    const record = { id, ttl: lease.ttlSeconds, remainingTtl, checkpointTerm: term };
    const key = leaseKey(id);
    backend.put(key, sealValue(key, LeaseRecord.encode(record)));
  }
  return LeaseRevokeResponse.create();
}
