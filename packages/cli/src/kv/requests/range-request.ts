/** Flags of `get`, and their conversion to a request. */
import { type RangeRequest, SortOrder, SortTarget } from "@sagong/kv/client";
import type { Command as Program } from "commander";
import { KV_EXIT, KvError, refuseArguments } from "../kv-error.ts";
import { parseIntegerFlag } from "../text/integer.ts";
import { keyRange } from "./key-range.ts";

export interface RangeFlags {
  readonly consistency: string;
  readonly order?: string;
  readonly sortBy?: string;
  readonly limit: string;
  readonly rev: string;
  readonly minCreateRev: string;
  readonly maxCreateRev: string;
  readonly minModRev: string;
  readonly maxModRev: string;
  readonly prefix?: true;
  readonly fromKey?: true;
  readonly keysOnly?: true;
  readonly countOnly?: true;
  readonly printValueOnly?: true;
  readonly stream?: true;
}

export function addRangeFlags(program: Program): Program {
  return program
    .option("--prefix", "get all keys that start with the given key")
    .option("--from-key", "get all keys from the given key on, in byte order")
    .option("--rev <revision>", "revision to read; 0: the latest", "0")
    .option("--limit <count>", "maximum number of keys to get; 0: no limit", "0")
    .option("--order <order>", "sort order: ASCEND or DESCEND")
    .option("--sort-by <field>", "field to sort by: CREATE, KEY, MODIFY, VALUE or VERSION")
    .option(
      "--min-create-rev <revision>",
      "get only keys that were created in this revision or later",
      "0",
    )
    .option(
      "--max-create-rev <revision>",
      "get only keys that were created in this revision or earlier",
      "0",
    )
    .option(
      "--min-mod-rev <revision>",
      "get only keys that were last changed in this revision or later",
      "0",
    )
    .option(
      "--max-mod-rev <revision>",
      "get only keys that were last changed in this revision or earlier",
      "0",
    )
    .option(
      "--consistency <kind>",
      "consistency of the read; l: linearizable, s: serializable",
      "l",
    )
    .option("--stream", "receive the keys in parts, so that the store needs less memory")
    .option("--keys-only", "get only the keys")
    .option("--count-only", "get only the number of keys")
    .option("--print-value-only", 'write only values with "--write-out=simple"');
}

const ORDERS: Readonly<Record<string, number>> = {
  "": SortOrder.NONE,
  ASCEND: SortOrder.ASCEND,
  DESCEND: SortOrder.DESCEND,
};

const TARGETS: Readonly<Record<string, number>> = {
  "": SortTarget.KEY,
  CREATE: SortTarget.CREATE,
  KEY: SortTarget.KEY,
  MODIFY: SortTarget.MOD,
  VALUE: SortTarget.VALUE,
  VERSION: SortTarget.VERSION,
};

/** Throws `KvError` if arguments or flags are invalid. */
export function rangeRequest(
  operands: readonly Uint8Array[],
  flags: RangeFlags,
): Partial<RangeRequest> {
  const limit = parseIntegerFlag("limit", flags.limit);
  const revision = Math.max(0, parseIntegerFlag("rev", flags.rev));
  const range = keyRange("get", operands, flags);
  if (flags.keysOnly && flags.countOnly) {
    refuseArguments("`--keys-only` and `--count-only` cannot be set at the same time, choose one");
  }
  const serializable = isSerializable(flags.consistency);
  const { order: orderName = "", sortBy = "" } = flags;
  const order = ORDERS[orderName.toUpperCase()] ?? throwUnsupported(`bad sort order ${orderName}`);
  const sortTarget = TARGETS[sortBy.toUpperCase()] ?? throwUnsupported(`bad sort target ${sortBy}`);
  // Keys have this order by default. Without an explicit sort, the store can stop reading at the limit.
  const isNatural = sortTarget === SortTarget.KEY && order === SortOrder.ASCEND;
  const [minCreateRevision, maxCreateRevision] = parseBounds(
    "create-rev",
    flags.minCreateRev,
    flags.maxCreateRev,
  );
  const [minModRevision, maxModRevision] = parseBounds("mod-rev", flags.minModRev, flags.maxModRev);
  return {
    ...range,
    limit,
    revision,
    sortTarget,
    sortOrder: isNatural ? SortOrder.NONE : order,
    serializable,
    keysOnly: flags.keysOnly ?? false,
    countOnly: flags.countOnly ?? false,
    minCreateRevision,
    maxCreateRevision,
    minModRevision,
    maxModRevision,
  };
}

/** Parses `--min-NAME` and `--max-NAME`. Zero or less means no bound. */
function parseBounds(name: string, minText: string, maxText: string): readonly [number, number] {
  const min = Math.max(0, parseIntegerFlag(`min-${name}`, minText));
  const max = Math.max(0, parseIntegerFlag(`max-${name}`, maxText));
  if (max === 0 || min <= max) return [min, max];
  return throwUnsupported(
    `--min-${name} is ${min}, expected at most --max-${name}, which is ${max}`,
  );
}

/** Parses the value of `--consistency`. Throws `KvError` if it is unknown. */
export function isSerializable(consistency: string): boolean {
  if (consistency === "l" || consistency === "s") return consistency === "s";
  return throwUnsupported(`unknown consistency flag ${JSON.stringify(consistency)}`);
}

function throwUnsupported(message: string): never {
  throw new KvError(KV_EXIT.unsupported, message);
}
