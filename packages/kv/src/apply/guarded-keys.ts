/**
 * Hides the keys with a given prefix from callers without access to them. A request that names
 * guarded keys is refused. A wider request is answered as if the guarded keys did not exist. This
 * module has no side effects; the edge decides which callers have access.
 *
 * G1 an answer to such a caller never depends on the content or the existence of a guarded key.
 *    Exceptions: the store's revision, its size, and the effects on all keys of a compaction or of
 *    a deletion up to the end of a lease.
 */
import { compareBytes, encodeUtf8, prefixEnd, startsWithBytes } from "@sagong/base";
import { StoreError } from "../errors/store-error.ts";
import type { Compare, PutRequest, RequestOp, TxnRequest } from "../gen/rpc.ts";
import { toBinaryString } from "../mvcc/binary-string.ts";
import type { KeyRange } from "../mvcc/key-range.ts";
import type { LeaseIndex } from "../mvcc/keys/lease-index.ts";

/** The keys of a Range, a DeleteRange, a comparison or a watch. */
export interface RequestedKeys {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

interface ByteInterval {
  readonly start: Uint8Array;
  readonly end: Uint8Array;
}

export class GuardedKeys {
  readonly range: KeyRange;
  readonly #keys: ByteInterval;
  /**
   * The guarded keys plus the prefix without its final slash. A request for the prefix `/registry`
   * means `/registry/`, so it gets an error instead of an empty answer.
   */
  readonly #namedInterval: ByteInterval;

  /** `prefix` must not be empty. */
  constructor(prefix: string) {
    this.#keys = prefixInterval(prefix);
    this.#namedInterval = prefixInterval(prefix.replace(/(.)\/$/s, "$1"));
    const { start, end } = this.#keys;
    this.range = { start: toBinaryString(start), end: toBinaryString(end) };
  }

  /**
   * Returns the keys that the answer must leave out, or undefined if the request does not cover
   * guarded keys. Throws `StoreError` if the request names guarded keys.
   */
  hiddenRangeFor(asked: RequestedKeys): KeyRange | undefined {
    switch (this.#classifyRange(asked)) {
      case "none":
        return undefined;
      case "some":
        return this.range;
      case "named":
        throw new StoreError("permissionDenied");
    }
  }

  names(asked: RequestedKeys): boolean {
    return this.#classifyRange(asked) === "named";
  }

  #classifyRange({ key, rangeEnd }: RequestedKeys): "none" | "some" | "named" {
    if (startsWithBytes(key, this.#keys.start)) return "named";
    if (rangeEnd.length === 0) return "none";
    const isOpen = rangeEnd.length === 1 && rangeEnd[0] === 0;
    const isBeyond = (bytes: Uint8Array): boolean => isOpen || compareBytes(rangeEnd, bytes) > 0;
    if (compareBytes(key, this.#keys.start) > 0 || !isBeyond(this.#keys.start)) return "none";
    const isNamed =
      compareBytes(key, this.#namedInterval.start) >= 0 && !isBeyond(this.#namedInterval.end);
    return isNamed ? "named" : "some";
  }

  /**
   * Returns the keys to leave out if any operation in any branch covers guarded keys, otherwise
   * undefined. Throws like `hiddenRangeFor`.
   */
  hiddenRangeForTxn({ compare, success, failure }: TxnRequest): KeyRange | undefined {
    for (const one of compare) this.#checkCompare(one);
    let hidden: KeyRange | undefined;
    for (const op of success) hidden = this.#hiddenRangeForOp(op) ?? hidden;
    for (const op of failure) hidden = this.#hiddenRangeForOp(op) ?? hidden;
    return hidden;
  }

  checkPut({ key, lease }: PutRequest): void {
    if (startsWithBytes(key, this.#keys.start)) throw new StoreError("permissionDenied");
    this.checkLease(lease);
  }

  /** Throws `StoreError` if the lease is reserved or has a guarded key in `leases`. */
  checkLease(id: bigint, leases?: LeaseIndex): void {
    if (isReservedLease(id)) throw new StoreError("permissionDenied");
    if (leases?.hasKeys(id, this.range)) throw new StoreError("permissionDenied");
  }

  /**
   * A comparison applies to every key in its range, so guarded keys cannot be skipped. Even the
   * absence of a key affects the result.
   */
  #checkCompare(compare: Compare): void {
    if (this.hiddenRangeFor(compare)) throw new StoreError("permissionDenied");
  }

  #hiddenRangeForOp({ request }: RequestOp): KeyRange | undefined {
    switch (request?.kind) {
      case "requestPut":
        this.checkPut(request.value);
        return undefined;
      case "requestRange":
      case "requestDeleteRange":
        return this.hiddenRangeFor(request.value);
      case "requestTxn":
        return this.hiddenRangeForTxn(request.value);
      case undefined:
        return undefined;
    }
  }
}

/**
 * Callers with access to guarded keys get negative lease ids, and no other caller does. Every
 * member can therefore recognise such a lease before a key is attached to it.
 */
export function isReservedLease(id: bigint): boolean {
  return id < 0n;
}

export function reservedLease(id: bigint): bigint {
  return -id;
}

function prefixInterval(prefix: string): ByteInterval {
  const start = encodeUtf8(prefix);
  return { start, end: prefixEnd(start) };
}
