/** Parses one request of a transaction in etcdctl's syntax: `put key "a value"`. The input is a byte string. */
import { DeleteRangeRequest, PutRequest, RangeRequest, type RequestOp } from "@sagong/kv/client";
import { createProgram, parseProgram } from "../command-parser.ts";
import { normalizeArguments } from "../global-flags.ts";
import { KV_EXIT, KvError, throwInvalidInput } from "../kv-error.ts";
import { addDeleteFlags, type DeleteFlags, deleteRequest } from "../requests/delete-request.ts";
import { addPutFlags, type PutFlags, putRequest } from "../requests/put-request.ts";
import { addRangeFlags, type RangeFlags, rangeRequest } from "../requests/range-request.ts";
import { byteStringText, fromByteString } from "../text/byte-string.ts";
import { splitWords } from "./split-words.ts";

/** Throws `KvError` if `line` is not a get, put or del. */
export function parseOperation(line: string): RequestOp {
  const words = splitWords(line);
  if (words.length < 2) throwInvalidInput(`invalid txn compare request: ${byteStringText(line)}`);
  let request: RequestOp["request"];
  const program = createProgram("txn", SILENT);
  addRangeFlags(program.command("get").argument("[words...]")).action(
    (operands: string[], flags: RangeFlags) => {
      const value = RangeRequest.create(rangeRequest(operands.map(fromByteString), flags));
      request = { kind: "requestRange", value };
    },
  );
  addPutFlags(program.command("put").argument("[words...]")).action(
    (operands: string[], flags: PutFlags) => {
      const value = PutRequest.create(putRequest(operands.map(fromByteString), flags));
      request = { kind: "requestPut", value };
    },
  );
  addDeleteFlags(program.command("del").argument("[words...]")).action(
    (operands: string[], flags: DeleteFlags) => {
      const value = DeleteRangeRequest.create(deleteRequest(operands.map(fromByteString), flags));
      request = { kind: "requestDeleteRange", value };
    },
  );
  try {
    parseProgram(program, normalizeArguments(program, words, {}));
  } catch (error) {
    // Unknown commands and flags get etcdctl's general error. Errors in the arguments are reported as they are.
    if (error instanceof KvError && error.exitCode !== KV_EXIT.failure) throw error;
    throwInvalidInput(`invalid txn request: ${byteStringText(line)}`);
  }
  return request ? { request } : throwInvalidInput(`invalid txn request: ${byteStringText(line)}`);
}

const SILENT = { out: (): void => {}, err: (): void => {}, columns: undefined };
