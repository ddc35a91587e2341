/** Flags of `watch`, on the command line and in interactive mode, and their conversion to a request. */
import { encodeUtf8 } from "@sagong/base";
import type { WatchSpec } from "@sagong/kv/client";
import type { Command as Program } from "commander";
import { refuseArguments } from "../kv-error.ts";
import { parseIntegerFlag } from "../text/integer.ts";
import { prefixRange } from "./key-range.ts";

export interface WatchFlags {
  readonly rev: string;
  readonly prefix?: true;
  readonly prevKv?: true;
  readonly progressNotify?: true;
  readonly interactive?: true;
}

export function addWatchFlags(program: Program): Program {
  return program
    .option("--prefix", "watch all keys that start with the given key")
    .option("--rev <revision>", "revision to start from; 0: only new events", "0")
    .option("--prev-kv", "also print the previous keys and values")
    .option("--progress-notify", "also print regular progress notifications");
}

/**
 * Creates the watch request. Without arguments, `ETCDCTL_WATCH_KEY` and `ETCDCTL_WATCH_RANGE_END`
 * define the keys. Throws `KvError` if arguments or flags are invalid.
 */
export function watchRequest(
  operands: readonly Uint8Array[],
  flags: WatchFlags,
  env: Readonly<Record<string, string | undefined>>,
): WatchSpec {
  const [key, rangeEnd] = keysOf(operands, env);
  if (rangeEnd !== undefined && flags.prefix) {
    refuseArguments("`range_end` and `--prefix` are mutually exclusive");
  }
  return {
    ...(flags.prefix ? prefixRange(key) : { key, ...(rangeEnd ? { rangeEnd } : {}) }),
    startRevision: parseIntegerFlag("rev", flags.rev),
    prevKv: flags.prevKv ?? false,
    progressNotify: flags.progressNotify ?? false,
  };
}

function keysOf(
  operands: readonly Uint8Array[],
  env: Readonly<Record<string, string | undefined>>,
): readonly [Uint8Array, Uint8Array?] {
  const envKey = env["ETCDCTL_WATCH_KEY"] ?? "";
  const envRangeEnd = env["ETCDCTL_WATCH_RANGE_END"] ?? "";
  if (envKey !== "") {
    if (operands.length > 0)
      refuseArguments("bad number of arguments (found conflicting environment key)");
    const key = encodeUtf8(envKey);
    return envRangeEnd === "" ? [key] : [key, encodeUtf8(envRangeEnd)];
  }
  if (envRangeEnd !== "") {
    const end = JSON.stringify(envRangeEnd);
    refuseArguments(`ETCDCTL_WATCH_KEY is empty but got ETCDCTL_WATCH_RANGE_END=${end}`);
  }
  const [key, rangeEnd] = operands;
  if (key === undefined || operands.length > 2) refuseArguments("bad number of arguments");
  return rangeEnd === undefined ? [key] : [key, rangeEnd];
}
