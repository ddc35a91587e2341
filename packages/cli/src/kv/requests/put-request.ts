/** Flags of `put`, and their conversion to a request. */
import { EMPTY_BYTES } from "@sagong/base";
import type { PutRequest } from "@sagong/kv/client";
import type { Command as Program } from "commander";
import { refuseArguments } from "../kv-error.ts";
import { parseLeaseId } from "../text/integer.ts";

export interface PutFlags {
  readonly lease: string;
  readonly prevKv?: true;
  readonly ignoreValue?: true;
  readonly ignoreLease?: true;
}

export function addPutFlags(program: Program): Program {
  return program
    .option("--lease <id>", "ID of the lease to attach to the key, in hexadecimal", "0")
    .option("--prev-kv", "also print the previous key and value")
    .option("--ignore-value", "keep the current value, for example to change only the lease")
    .option("--ignore-lease", "keep the current lease, for example to change only the value");
}

/** Whether the value must be read from standard input. */
export function needsValue(operands: readonly Uint8Array[], flags: PutFlags): boolean {
  return operands.length === 1 && flags.ignoreValue !== true;
}

/** Throws `KvError` if arguments or flags are invalid. */
export function putRequest(operands: readonly Uint8Array[], flags: PutFlags): Partial<PutRequest> {
  const [key, value] = operands;
  if (flags.ignoreValue) {
    if (value !== undefined) {
      refuseArguments("put command needs only 1 argument when 'ignore-value' is set");
    }
  } else if (value === undefined || operands.length > 2) {
    refuseArguments("put command needs 1 argument and input from stdin or 2 arguments");
  }
  return {
    key: key ?? refuseArguments("put command needs 1 argument and input from stdin or 2 arguments"),
    value: value ?? EMPTY_BYTES,
    lease: parseLeaseId(flags.lease, "lease ID"),
    prevKv: flags.prevKv ?? false,
    ignoreValue: flags.ignoreValue ?? false,
    ignoreLease: flags.ignoreLease ?? false,
  };
}
