/**
 * Compares the permissions that a request needs with the rights of its user. This is the only place
 * with these rules: the applier calls it before applying an entry, and the member calls it before
 * answering from local state. Rules and texts are those of etcd (apply/apply_auth.go), including
 * the fixes of its later releases:
 *
 * - a transaction needs the permissions for all its comparisons and operations, including nested
 *   ones, regardless of the branch that runs (CVE-2026-33343);
 * - a put within a transaction needs the same permissions as any put: `prev_kv` needs the right to
 *   read, and a lease needs the right to write all its keys (CVE-2026-44283).
 *
 * All methods throw `StoreError`. Call them only while authentication is enabled.
 */
import { EMPTY_BYTES, unreachable } from "@sagong/base";
import { StoreError } from "../errors/store-error.ts";
import type { DeleteRangeRequest, PutRequest, RequestOp, TxnRequest } from "../gen/rpc.ts";
import type { Requester } from "../gen/store.ts";
import { toBinaryString } from "../mvcc/binary-string.ts";
import { type KeyRange, keyRange } from "../mvcc/key-range.ts";
import type { AuthStore } from "./auth-store.ts";
import type { KeyRights, KeySpans } from "./key-rights.ts";

/** The keys of a Range, a DeleteRange, a comparison or a watch. */
interface RequestedKeys {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

interface LeasedKeys {
  readonly leases: { hasKeys(id: bigint, range: KeyRange): boolean };
}

/** The requester used when a member makes a request on its own behalf. */
export const MEMBER: Requester = { user: "", authRevision: 0, isMember: true };

export class Authorization {
  readonly #auth: AuthStore;
  readonly #store: LeasedKeys;

  constructor(auth: AuthStore, store: LeasedKeys) {
    this.#auth = auth;
    this.#store = store;
  }

  /** Accepts every authenticated user. */
  checkUser(requester: Requester | undefined): void {
    if (!requester?.isMember && !requester?.user) throw new StoreError("userEmpty");
  }

  checkRoot(requester: Requester | undefined): void {
    this.checkUser(requester);
    if (this.#isAdmin(requester)) return;
    const isKnown = requester && this.#auth.user(requester.user) !== undefined;
    throw new StoreError(isKnown ? "permissionDenied" : "userNotFound");
  }

  checkRange(requester: Requester | undefined, asked: RequestedKeys): void {
    const rights = this.#rightsOf(requester);
    if (rights) checkReadable(rights, asked);
  }

  checkPut(requester: Requester | undefined, request: PutRequest): void {
    const rights = this.#rightsOf(requester);
    if (rights) this.#checkPut(rights, request);
  }

  checkDeleteRange(requester: Requester | undefined, request: DeleteRangeRequest): void {
    const rights = this.#rightsOf(requester);
    if (rights) checkDeletable(rights, request);
  }

  checkTxn(requester: Requester | undefined, request: TxnRequest): void {
    const rights = this.#rightsOf(requester);
    if (rights) this.#checkTxn(rights, request);
  }

  /**
   * Revoking or renewing a lease affects all its keys, so the caller must be allowed to write them.
   */
  checkLeaseWritable(requester: Requester | undefined, id: bigint): void {
    const rights = this.#rightsOf(requester);
    if (rights) this.#checkLease(rights.writable, id);
  }

  checkLeaseReadable(requester: Requester | undefined, id: bigint): void {
    const rights = this.#rightsOf(requester);
    if (rights) this.#checkLease(rights.readable, id);
  }

  /** Checks that the caller may read `keys`, because the answer lists them (CVE-2023-32082). */
  checkReadable(requester: Requester | undefined, keys: Iterable<string>): void {
    const rights = this.#rightsOf(requester);
    if (!rights) return;
    for (const key of keys) if (!rights.readable.covers(keyRange(key, ""))) deny();
  }

  /** Every user may see their own roles. */
  checkUserVisible(requester: Requester | undefined, name: string): void {
    if (requester?.user !== name || name === "") this.checkRoot(requester);
  }

  checkRoleVisible(requester: Requester | undefined, role: string): void {
    const own = requester && this.#auth.user(requester.user)?.roles;
    if (!own?.includes(role)) this.checkRoot(requester);
  }

  /** Checks the request's auth revision, because permissions may have been revoked since. */
  checkRevision(requester: Requester | undefined): void {
    if (!requester || requester.authRevision < this.#auth.revision) {
      throw new StoreError("oldAuthRevision");
    }
  }

  #isAdmin(requester: Requester | undefined): boolean {
    if (!requester) return false;
    return requester.isMember || this.#auth.isRoot(requester.user);
  }

  /** Returns undefined if the caller may access everything. */
  #rightsOf(requester: Requester | undefined): KeyRights | undefined {
    this.checkUser(requester);
    if (!requester || requester.isMember) return undefined;
    this.checkRevision(requester);
    if (this.#auth.isRoot(requester.user)) return undefined;
    return this.#auth.rightsOf(requester.user) ?? deny();
  }

  #checkPut(rights: KeyRights, request: PutRequest): void {
    const key = rangeOf({ key: request.key, rangeEnd: EMPTY_BYTES });
    if (!rights.writable.covers(key)) deny();
    if (request.lease !== 0n) this.#checkLease(rights.writable, request.lease);
    if (request.prevKv && !rights.readable.covers(key)) deny();
  }

  #checkLease(allowed: KeySpans, id: bigint): void {
    for (const gap of allowed.gaps()) if (this.#store.leases.hasKeys(id, gap)) deny();
  }

  #checkTxn(rights: KeyRights, { compare, success, failure }: TxnRequest): void {
    for (const one of compare) checkReadable(rights, one);
    for (const op of success) this.#checkOp(rights, op);
    for (const op of failure) this.#checkOp(rights, op);
  }

  #checkOp(rights: KeyRights, { request }: RequestOp): void {
    switch (request?.kind) {
      case "requestRange":
        return checkReadable(rights, request.value);
      case "requestPut":
        return this.#checkPut(rights, request.value);
      case "requestDeleteRange":
        return checkDeletable(rights, request.value);
      case "requestTxn":
        return this.#checkTxn(rights, request.value);
      case undefined:
        return undefined;
      default:
        return unreachable(request, "operation");
    }
  }
}

function checkReadable(rights: KeyRights, asked: RequestedKeys): void {
  if (!rights.readable.covers(rangeOf(asked))) deny();
}

function checkDeletable(rights: KeyRights, request: DeleteRangeRequest): void {
  const range = rangeOf(request);
  if (!rights.writable.covers(range)) deny();
  if (request.prevKv && !rights.readable.covers(range)) deny();
}

function rangeOf({ key, rangeEnd }: RequestedKeys): KeyRange {
  return keyRange(toBinaryString(key), toBinaryString(rangeEnd));
}

function deny(): never {
  throw new StoreError("permissionDenied");
}
