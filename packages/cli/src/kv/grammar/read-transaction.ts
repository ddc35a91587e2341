/**
 * Reads a transaction line by line: comparisons, requests for success, requests for failure. An
 * empty line ends each part.
 */
import { TxnRequest } from "@sagong/kv/client";
import { KV_EXIT, KvError } from "../kv-error.ts";
import { trimByteString } from "../text/byte-string.ts";
import { parseCompare } from "./parse-compare.ts";
import { parseOperation } from "./parse-operation.ts";

export interface TransactionSource {
  /** The next line as a byte string without its newline; undefined at the end of the input. */
  readonly readLine: () => Promise<string | undefined>;
  /** Called with the title of each part before it is read. */
  readonly prompt: (text: string) => void;
}

/** Maximum number of lines per part. No store accepts more in one transaction; Sagong's own limit is a million. */
const LINES_MAX = 1_000_000;

/** Throws `KvError` if a line is invalid or the input ends before the third part. */
export async function readTransaction(source: TransactionSource): Promise<TxnRequest> {
  source.prompt("compares:");
  const compare = await readPart(source, parseCompare);
  source.prompt("success requests (get, put, del):");
  const success = await readPart(source, parseOperation);
  source.prompt("failure requests (get, put, del):");
  const failure = await readPart(source, parseOperation);
  return TxnRequest.create({ compare, success, failure });
}

async function readPart<T>(
  { readLine }: TransactionSource,
  parse: (line: string) => T,
): Promise<readonly T[]> {
  const items: T[] = [];
  for (;;) {
    const line = await readLine();
    if (line === undefined) throw new KvError(KV_EXIT.invalidInput, "EOF");
    const text = trimByteString(line);
    if (text === "") return items;
    if (items.length >= LINES_MAX) {
      const message = `too many lines in a part of a transaction, expected at most ${LINES_MAX}`;
      throw new KvError(KV_EXIT.invalidInput, message);
    }
    items.push(parse(text));
  }
}
