/**
 * Parses one comparison of a transaction in etcdctl's syntax: `mod("key") > "0"`. The input is a
 * byte string. Errors are etcdctl's own messages, including the part that was parsed.
 */
import { Compare, CompareResult, CompareTarget } from "@sagong/kv/client";
import { throwInvalidInput } from "../kv-error.ts";
import { byteStringText, fromByteString } from "../text/byte-string.ts";
import { parseInt64, parseSafeInteger } from "../text/integer.ts";
import { quote, unquoteAt } from "../text/quote.ts";

/** Throws `KvError` if `line` is not a comparison. */
export function parseCompare(line: string): Compare {
  const paren = line.indexOf("(");
  if (paren < 0) return throwInvalidInput(`malformed comparison: ${byteStringText(line)}`);
  const target = line.slice(0, paren);
  const { key, operator, value } = scanComparison(line, paren + 1);
  if (value === undefined) {
    const got = `${byteStringText(target)}(${quoteByteString(key)}) ${byteStringText(operator)} ""`;
    return throwInvalidInput(`malformed comparison: ${byteStringText(line)}; got ${got}`);
  }
  const result = OPERATORS.get(operator);
  if (result === undefined) {
    const why = `unknown operator ${byteStringText(operator)}, expected =, !=, > or <`;
    return throwInvalidInput(`malformed comparison: ${byteStringText(line)} (${why})`);
  }
  return Compare.create({ key: fromByteString(key), result, ...targetOf(target, value, line) });
}

const OPERATORS: ReadonlyMap<string, number> = new Map([
  ["=", CompareResult.EQUAL],
  ["!=", CompareResult.NOT_EQUAL],
  [">", CompareResult.GREATER],
  ["<", CompareResult.LESS],
]);

interface ComparisonParts {
  readonly key: string;
  readonly operator: string;
  /** Undefined if the line is invalid. */
  readonly value: string | undefined;
}

/**
 * Parses `"key") operator "value"`. The operator must be surrounded by white space. Any text after
 * the value is ignored.
 */
function scanComparison(line: string, start: number): ComparisonParts {
  const key = unquoteAt(line, skipSpace(line, start));
  if (!key) return { key: "", operator: "", value: undefined };
  const [before = "", operator = ""] = /^\)\s+(\S+)/.exec(line.slice(key.end)) ?? [];
  const value = unquoteAt(line, skipSpace(line, key.end + before.length));
  const isUnderstood = operator !== "" && value !== undefined;
  return { key: key.value, operator, value: isUnderstood ? value.value : undefined };
}

function skipSpace(line: string, start: number): number {
  const space = /\S/.exec(line.slice(start));
  return space ? start + space.index : line.length;
}

function targetOf(
  target: string,
  value: string,
  line: string,
): Pick<Compare, "target" | "targetUnion"> {
  const revision = (): number => {
    const parsed = parseSafeInteger(value);
    if (parsed.kind === "value") return parsed.value;
    return throwInvalidInput(`invalid txn compare request: ${byteStringText(line)}`);
  };
  switch (target) {
    case "ver":
    case "version":
      return {
        target: CompareTarget.VERSION,
        targetUnion: { kind: "version", value: revision() },
      };
    case "c":
    case "create":
      return {
        target: CompareTarget.CREATE,
        targetUnion: { kind: "createRevision", value: revision() },
      };
    case "m":
    case "mod":
      return {
        target: CompareTarget.MOD,
        targetUnion: { kind: "modRevision", value: revision() },
      };
    case "val":
    case "value":
      return {
        target: CompareTarget.VALUE,
        targetUnion: { kind: "value", value: fromByteString(value) },
      };
    case "lease": {
      // Hexadecimal, like the output format of leases. etcdctl panics for every lease.
      const parsed = parseInt64(value, 16);
      if (parsed.kind === "value") {
        const { value: id } = parsed;
        return { target: CompareTarget.LEASE, targetUnion: { kind: "lease", value: id } };
      }
      return throwInvalidInput(`invalid txn compare request: ${byteStringText(line)}`);
    }
    default: {
      const why = `unknown target ${byteStringText(target)}`;
      return throwInvalidInput(`malformed comparison: ${byteStringText(line)} (${why})`);
    }
  }
}

function quoteByteString(text: string): string {
  return quote(fromByteString(text));
}
