/**
 * Finds the requests that one release of etcd allows and another denies. The store has the rules of the
 * strictest release. Earlier releases check neither nested transactions, nor the lease and `prev_kv` of
 * a transaction's put.
 *
 * Nothing is applied here, so a lease counts as having every key that it may have.
 */
import { AuthStore } from "../auth/auth-store.ts";
import { Authorization } from "../auth/authorization.ts";
import type { StoreContents } from "../backup/snapshot-contents.ts";
import { StoreError } from "../errors/store-error.ts";
import type { PutRequest, RequestOp } from "../gen/rpc.ts";
import type { Requester } from "../gen/store.ts";
import { toBinaryString } from "../mvcc/binary-string.ts";
import { contains, type KeyRange } from "../mvcc/key-range.ts";
import type { Write } from "./etcd-command.ts";

export class EtcdRights {
  readonly #contents: StoreContents;
  readonly #auth = new AuthStore({ put: () => {}, delete: () => {} });
  readonly #rights: Authorization;
  /** The keys of each lease in the database. Read at the first use. */
  #stored: ReadonlyMap<bigint, readonly string[]> | undefined;
  /** The keys that later entries may have attached to each lease. */
  readonly #added = new Map<bigint, Set<string>>();

  constructor(contents: StoreContents) {
    this.#contents = contents;
    const [users, roles] = [contents.users(), contents.roles()];
    this.#auth.replace({ users, roles, state: contents.authState() });
    const hasKeys = (id: bigint, range: KeyRange): boolean =>
      this.#keysOf(id).some((key) => contains(range, key));
    this.#rights = new Authorization(this.#auth, { leases: { hasKeys } });
  }

  /** Call it for each write in log order, after `isDoubtful`. */
  recordLeases(write: Write): void {
    for (const { lease, key } of putsOf(write)) {
      if (lease === 0n) continue;
      this.#added.getOrInsert(lease, new Set()).add(toBinaryString(key));
    }
  }

  /** Whether a recorded put names the lease. */
  isLeaseUsed(id: bigint): boolean {
    return this.#added.has(id);
  }

  /** During the alarm NOSPACE, etcd 3.4 may check no permissions at all. */
  isDoubtful(
    write: Write,
    requester: Requester,
    { isFull }: { readonly isFull: boolean },
  ): boolean {
    if (!this.#auth.isEnabled || !this.#isDenied(write, requester)) return false;
    // etcd checks a revocation only for each key of the lease.
    if (write.kind === "leaseRevoke") return this.#keysOf(write.value.id).length > 0;
    if (isFull) return true;
    if (write.kind !== "txn") return false;
    const { compare, success, failure } = write.value;
    const value = { compare, success: checkedParts(success), failure: checkedParts(failure) };
    return !this.#isDenied({ kind: "txn", value }, requester);
  }

  #isDenied({ kind, value }: Write, requester: Requester): boolean {
    try {
      if (kind === "put") this.#rights.checkPut(requester, value);
      if (kind === "deleteRange") this.#rights.checkDeleteRange(requester, value);
      if (kind === "txn") this.#rights.checkTxn(requester, value);
      if (kind === "leaseRevoke") this.#rights.checkLeaseWritable(requester, value.id);
      return false;
    } catch (error) {
      if (error instanceof StoreError) return true;
      throw error;
    }
  }

  #keysOf(id: bigint): readonly string[] {
    this.#stored ??= readLeasedKeys(this.#contents);
    return [...(this.#stored.get(id) ?? []), ...(this.#added.get(id) ?? [])];
  }
}

function readLeasedKeys(contents: StoreContents): ReadonlyMap<bigint, readonly string[]> {
  const leases = new Map<string, bigint>();
  for (const { version } of contents.versions()) {
    if (version.lease === 0n) leases.delete(version.key);
    else leases.set(version.key, version.lease);
  }
  return Map.groupBy(leases.keys(), (key) => leases.get(key) ?? 0n);
}

/** Returns the parts of a branch that every release checks. */
function checkedParts(ops: readonly RequestOp[]): RequestOp[] {
  return ops.flatMap(({ request }): RequestOp[] => {
    if (request?.kind === "requestTxn") return [];
    if (request?.kind !== "requestPut") return [{ request }];
    return [{ request: { ...request, value: { ...request.value, lease: 0n, prevKv: false } } }];
  });
}

/** Returns the puts of all branches, also of nested transactions. */
export function putsOf(write: Write): PutRequest[] {
  if (write.kind !== "txn") return write.kind === "put" ? [write.value] : [];
  return [...write.value.success, ...write.value.failure].flatMap(({ request }) => {
    if (request?.kind === "requestPut") return [request.value];
    return request?.kind === "requestTxn" ? putsOf({ kind: "txn", value: request.value }) : [];
  });
}
