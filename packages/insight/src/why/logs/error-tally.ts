/** Collects the errors in a log of any length. Lines that differ only in numbers are one error. Pure. */
import { BoundedMap } from "@sagong/base";

export interface LoggedError {
  /** The last such line. */
  readonly line: string;
  readonly count: number;
  /** Time of the last such line. NaN if the log has no timestamps. */
  readonly atMs: number;
  /** Time of the first such line. Only a tally of all lines has it. */
  readonly firstMs?: number;
}

const MAX_ERRORS = 200;
const MAX_LINE_LENGTH = 1_000;
/** Only the beginning of a line decides which error it is. */
const KEY_LENGTH = 400;
/** The prefix that the log option `timestamps` adds. */
const TIMESTAMP = /^\d{4}-\d\d-\d\dT\S+ /;
/** Levels of common loggers, klog's prefix, and names of exceptions. */
const LEVEL = /(?:ERROR|FATAL|PANIC|CRITICAL|SEVERE)\b|^[EF]\d{4} |(?:Error|Exception):/;
/** The word "error" alone is not enough: it also occurs in paths and counters. */
const WORDS =
  /[=":[\t](?:error|fatal|panic|crit|emerg)(?:"[,} ]|[\]\t ])|(?:error|fatal|panic): |failed to |is forbidden|(?:permission|access) denied|connection refused|ECONNREFUSED|ETIMEDOUT|timed out|i\/o timeout/i;
/** Failed lookups in the words of Go, Node.js, Java, curl, BusyBox, glibc, musl and gRPC. */
export const LOOKUP_FAILURE: RegExp =
  /no such host|lookup \S+ on |ENOTFOUND|EAI_AGAIN|unknown ?host|(?:not|n't|unable to) resolve|bad address|name resol(?:ution|ver error)|service not known|NXDOMAIN|no servers could be reached/i;

/** A number that may be an HTTP status, and is no part of a time, an address or a path. */
const STATUS = /(?<=^|[\s="]|":)([1-5])\d\d(?=$|[\s,"}])(?! ?(?:[mµn]?s|bytes)\b)/;

export function isErrorLine(line: string): boolean {
  return LEVEL.test(line) || WORDS.test(line) || LOOKUP_FAILURE.test(line);
}

/** Lines are of one kind if they differ only in words with digits. The class of a status counts. */
function kindOf(line: string): string {
  const words = line.split(/[^\p{L}\d]+/u).filter((word) => !/\d/.test(word));
  return `${STATUS.exec(line)?.[1] ?? ""} ${words.join(" ")}`;
}

export class ErrorTally {
  readonly #errors: BoundedMap<
    string,
    { line: string; count: number; time: string; first: string }
  >;
  readonly #keepsAll: boolean;

  /** With `keepsAll`, every kind of line counts and none is forgotten, so the log must be short. */
  constructor(keepsAll = false) {
    this.#keepsAll = keepsAll;
    this.#errors = new BoundedMap(keepsAll ? Number.POSITIVE_INFINITY : MAX_ERRORS);
  }

  /** The latest error comes last. */
  get errors(): readonly LoggedError[] {
    return [...this.#errors.values()].map(({ line, count, time, first }) => ({
      line,
      count,
      atMs: Date.parse(time.trim()),
      ...(this.#keepsAll && { firstMs: Date.parse(first.trim()) }),
    }));
  }

  add(text: string): void {
    const [time = ""] = TIMESTAMP.exec(text) ?? [];
    const line = text.slice(time.length, time.length + MAX_LINE_LENGTH);
    if (this.#keepsAll ? line.trim() === "" : !isErrorLine(line)) return;
    const start = line.slice(0, KEY_LENGTH);
    const key = this.#keepsAll ? kindOf(start) : start.replaceAll(/[a-f\d]{4,}|\d+/g, "");
    const { count = 0, first = time } = this.#errors.get(key) ?? {};
    this.#errors.set(key, { line, count: count + 1, time, first });
  }
}

export function countedLineText({ line, count }: LoggedError): string {
  return count > 1 ? `${line} (${count} times)` : line;
}
