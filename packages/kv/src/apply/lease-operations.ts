/** Applies lease grants and revocations from the log. Each lease has a record in the database. */
import { StoreError } from "../errors/store-error.js";
import { type LeaseGrantRequest, LeaseGrantResponse, LeaseRevokeResponse } from "../gen/rpc.js";
import { LeaseRecord, type LeaseRevocation } from "../gen/store.js";
import { leaseKey } from "../mvcc/backend.js";
import { sealValue } from "../mvcc/checksummed-value.js";
import type { ApplyContext, ReplicatedState } from "./request-types.js";

/** Maximum TTL in seconds, as in etcd: about 285 years. */
const MAX_TTL_SECONDS = 9_000_000_000;

export function grantLease(
  { store, lessor, backend }: ReplicatedState,
  { id, ttl }: LeaseGrantRequest,
  { nowMs }: ApplyContext,
): LeaseGrantResponse {
  if (ttl > MAX_TTL_SECONDS) throw new StoreError("leaseTtlTooLarge");
  if (lessor.get(id)) throw new StoreError("leaseExists");
  lessor.grant(id, ttl, nowMs);
  store.operations.leaseGrants++;
  const key = leaseKey(id);
  backend.put(key, sealValue(key, LeaseRecord.encode({ id, ttl })));
  return LeaseGrantResponse.create({ id, ttl });
}

export function revokeLease(
  { store, lessor, backend }: ReplicatedState,
  { id, expiredInTerm }: LeaseRevocation,
  { term }: ApplyContext,
): LeaseRevokeResponse {
  if (!lessor.get(id)) throw new StoreError("leaseNotFound");
  // The expiry was detected by a leader in another term. The lease may have been renewed since.
  if (expiredInTerm !== 0 && expiredInTerm !== term) throw new StoreError("leaseNotFound");
  store.operations.leaseRevocations++;
  for (const key of lessor.revoke(id)) {
    const history = store.index.get(key);
    if (history && !history.isDeleted) store.delete(key, history);
  }
  backend.delete(leaseKey(id));
  return LeaseRevokeResponse.create();
}
