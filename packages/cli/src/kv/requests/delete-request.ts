import type { DeleteRangeRequest } from "@sagong/kv/client";
import type { Command as Program } from "commander";
import { keyRange } from "./key-range.ts";

export interface DeleteFlags {
  readonly prefix?: true;
  readonly fromKey?: true;
  readonly prevKv?: true;
}

export function addDeleteFlags(program: Program): Program {
  return program
    .option("--prefix", "delete all keys that start with the given key")
    .option("--from-key", "delete all keys from the given key on, in byte order")
    .option(
      "--range",
      "accepted for compatibility with etcdctl; range_end selects a range without it",
    )
    .option("--prev-kv", "also print the deleted keys and values");
}

/** Throws `KvError` if arguments or flags are invalid. */
export function deleteRequest(
  operands: readonly Uint8Array[],
  flags: DeleteFlags,
): Partial<DeleteRangeRequest> {
  return { ...keyRange("del", operands, flags), prevKv: flags.prevKv ?? false };
}
