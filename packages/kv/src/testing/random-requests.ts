/** Random changes of keys and leases, in every form that validation accepts. */
import { type Random, randomBelow } from "@sagong/base";
import { validateTxn } from "../apply/validate-request.ts";
import { StoreError } from "../errors/store-error.ts";
import {
  Compare,
  CompareResult,
  CompareTarget,
  DeleteRangeRequest,
  LeaseGrantRequest,
  PutRequest,
  RangeRequest,
  type RequestOp,
  TxnRequest,
} from "../gen/rpc.ts";
import { type InternalRequest, LeaseRevocation } from "../gen/store.ts";
import { fromBinaryString } from "../mvcc/binary-string.ts";

export type Request = NonNullable<InternalRequest["request"]>;

const LEASES = [1n, 2n, 3n];
const OPS_MAX = 128;
const NESTING_MAX = 2;
/** The largest value fills a block of its own. */
const VALUE_BYTES = [0, 1, 1, 10, 10, 200, 3_000, 20_000];

export class RandomRequests {
  readonly #random: Random;
  readonly #keys: readonly string[];

  /** `keys` are binary strings. */
  constructor(random: Random, keys: readonly string[]) {
    this.#random = random;
    this.#keys = keys;
  }

  next(): Request {
    const id = this.#oneOf(LEASES);
    return this.#oneOf<() => Request>([
      ...repeat(8, (): Request => ({ kind: "put", value: this.#put() })),
      ...repeat(8, (): Request => ({ kind: "txn", value: this.#validTxn() })),
      () => ({ kind: "deleteRange", value: this.#deleteRange() }),
      () => ({ kind: "leaseGrant", value: LeaseGrantRequest.create({ id, ttl: 60 }) }),
      () => ({ kind: "leaseGrant", value: LeaseGrantRequest.create({ id, ttl: 90 }) }),
      () => ({ kind: "leaseRevoke", value: LeaseRevocation.create({ id }) }),
    ])();
  }

  /** Returns a random transaction. Any transaction that passes validation can occur. */
  #validTxn(): TxnRequest {
    for (;;) {
      const txn = this.#txn(0);
      try {
        validateTxn(txn, OPS_MAX);
        return txn;
      } catch (error) {
        if (!(error instanceof StoreError)) throw error;
      }
    }
  }

  #txn(depth: number): TxnRequest {
    const randomList = <T>(most: number, make: () => T): T[] =>
      Array.from({ length: randomBelow(this.#random, most + 1) }, make);
    return TxnRequest.create({
      compare: randomList(1, () => this.#compare()),
      success: randomList(4, () => this.#operation(depth)),
      failure: randomList(2, () => this.#operation(depth)),
    });
  }

  #operation(depth: number): RequestOp {
    type Operation = RequestOp["request"];
    const nested = (): Operation => ({ kind: "requestTxn", value: this.#txn(depth + 1) });
    const request = this.#oneOf<() => Operation>([
      ...repeat(5, (): Operation => ({ kind: "requestPut", value: this.#put() })),
      () => ({ kind: "requestDeleteRange", value: this.#deleteRange() }),
      () => ({ kind: "requestRange", value: RangeRequest.create(this.#range()) }),
      ...(depth < NESTING_MAX ? [nested] : []),
    ])();
    return { request };
  }

  #compare(): Compare {
    return Compare.create({
      ...this.#range(),
      target: this.#oneOf([CompareTarget.VERSION, CompareTarget.CREATE, CompareTarget.LEASE]),
      result: this.#oneOf([CompareResult.EQUAL, CompareResult.GREATER]),
    });
  }

  #put(): PutRequest {
    const value = new Uint8Array(this.#oneOf(VALUE_BYTES)).fill(randomBelow(this.#random, 256));
    const lease = this.#oneOf([0n, 0n, 0n, ...LEASES]);
    const forms: Partial<PutRequest>[] = [
      ...repeat(8, { value, lease }),
      { value, ignoreLease: true },
      { lease, ignoreValue: true },
    ];
    return PutRequest.create({ key: this.#key(), prevKv: true, ...this.#oneOf(forms) });
  }

  #deleteRange(): DeleteRangeRequest {
    return DeleteRangeRequest.create({ ...this.#range(), prevKv: true });
  }

  /**
   * Returns a single key, an open-ended range, or a range between two keys. The last form may be
   * empty or reversed.
   */
  #range(): { readonly key: Uint8Array; readonly rangeEnd: Uint8Array } {
    const ends = [fromBinaryString(""), fromBinaryString("\0"), this.#key()];
    return { key: this.#key(), rangeEnd: this.#oneOf(ends) };
  }

  #key(): Uint8Array {
    return fromBinaryString(this.#oneOf(this.#keys));
  }

  #oneOf<T>(choices: readonly T[]): T {
    return choices[randomBelow(this.#random, choices.length)] as T; // The index is in range.
  }
}

function repeat<T>(count: number, one: T): T[] {
  return Array.from({ length: count }, () => one);
}
