/**
 * Transactions as plain data, and their conversion to and from etcd's messages. Each result's type
 * follows from its operation.
 */
import {
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  type RequestOp,
  type ResponseOp,
} from "../client/index.ts";
import { refuseOtherFields } from "./call-options.ts";
import { type Codec, encodeWith } from "./codec.ts";
import type { Condition } from "./condition.ts";
import { type Entry, entryOf } from "./entry.ts";
import { boundsOf, encodeKey, type KeyRange } from "./key-range.ts";

/** One operation of a transaction: `{ put, value }`, `{ get }`, `{ list }` or `{ delete }`. */
export type Operation<Value = string> =
  | {
      readonly put: string;
      readonly value: Value | Uint8Array;
      /** The key is deleted when this lease ends. */
      readonly lease?: { readonly id: bigint } | undefined;
    }
  | { readonly get: string }
  | { readonly list: KeyRange; readonly limit?: number | undefined }
  | { readonly delete: KeyRange };

/** Result of an operation. `get`: an entry or `undefined`. `list`: entries. `delete`: number of deleted keys. */
export type OperationResult<O extends Operation<unknown>, Value = string> = O extends {
  readonly get: string;
}
  ? Entry<Value> | undefined
  : O extends { readonly list: KeyRange }
    ? readonly Entry<Value>[]
    : O extends { readonly delete: KeyRange }
      ? number
      : undefined;

/** One result per operation, in the same order. */
export type OperationResults<Operations extends readonly Operation<unknown>[], Value = string> = {
  readonly [Index in keyof Operations]: OperationResult<Operations[Index], Value>;
};

/** A transaction. Its operations either all happen at the same revision or do not happen at all. */
export interface Transaction<
  Do extends readonly Operation<unknown>[] = readonly Operation[],
  Else extends readonly Operation<unknown>[] = readonly Operation[],
  Value = string,
> {
  /** Conditions that must all hold. Default: none, so `do` is executed. */
  readonly if?: readonly Condition<Value>[] | undefined;
  /** Operations to execute if all conditions hold. */
  readonly do?: Do | undefined;
  /** Operations to execute if a condition does not hold. */
  readonly else?: Else | undefined;
}

/** The executed branch and its results. */
export type TransactionResult<
  Do extends readonly Operation<unknown>[],
  Else extends readonly Operation<unknown>[],
  Value = string,
> =
  | {
      /** Whether all conditions held. */
      readonly succeeded: true;
      readonly revision: number;
      readonly results: OperationResults<Do, Value>;
    }
  | {
      readonly succeeded: false;
      readonly revision: number;
      readonly results: OperationResults<Else, Value>;
    };

export function putOf<Value>(
  { put: key, value, lease }: Extract<Operation<Value>, { readonly put: string }>,
  codec: Codec<Value>,
): Pick<PutRequest, "key" | "value" | "lease"> {
  const id: unknown = lease === undefined ? 0n : lease?.id; // JavaScript callers have no type check.
  if (typeof id !== "bigint")
    throw new TypeError(`lease is of type ${typeof lease}, expected the result of store.lease()`);
  return { key: encodeKey("key", key), value: encodeWith(codec, value), lease: id };
}

export function requestOf<Value>(operation: Operation<Value>, codec: Codec<Value>): RequestOp {
  if ("put" in operation) {
    refuseOtherFields("put", operation, ["put", "value", "lease"]);
    const request = putOf(operation, codec);
    return { request: { kind: "requestPut", value: PutRequest.create(request) } };
  }
  if ("delete" in operation) {
    refuseOtherFields("delete", operation, ["delete"]);
    const value = DeleteRangeRequest.create(boundsOf(operation.delete));
    return { request: { kind: "requestDeleteRange", value } };
  }
  refuseOtherFields("an operation", operation, "get" in operation ? ["get"] : ["list", "limit"]);
  const range =
    "get" in operation
      ? boundsOf(operation.get)
      : { ...boundsOf(operation.list), limit: operation.limit ?? 0 };
  return { request: { kind: "requestRange", value: RangeRequest.create(range) } };
}

export function resultOf<Value>(
  operation: Operation<Value>,
  { response }: ResponseOp,
  codec: Codec<Value>,
): unknown {
  switch (response?.kind) {
    case "responseRange": {
      const entries = response.value.kvs.map((pair) => entryOf(pair, codec));
      return "get" in operation ? entries[0] : entries;
    }
    case "responseDeleteRange":
      return response.value.deleted;
    default:
      return undefined;
  }
}
