/**
 * Parses JSON character by character. Unlike JSON.parse, it reports duplicate keys and whole
 * numbers written as floats, and keeps all digits of 64-bit integers. Its error messages match Go's
 * decoder, because clients expect those. It is slower than JSON.parse, so it is used only for texts
 * that need it.
 */
import { MAX_DEPTH_LEVELS, MAX_OBJECT_VALUES } from "../limits.ts";
import { numberOf } from "./integer.ts";

/** Maps each object that has a duplicate key to all its keys and values, in source order. */
export type Occurrences = ReadonlyMap<object, readonly (readonly [key: string, value: unknown])[]>;

/**
 * Maps a path such as `spec.ports[0].port` to the text of a whole number written as a float, such
 * as `1.0` or `1e3`. Go's decoder refuses such numbers in integer fields.
 */
export type WholeFloats = ReadonlyMap<string, string>;

export interface ParsedJson {
  /** The parsed value. If a key occurs twice, the last value wins. */
  readonly value: unknown;
  readonly occurrences: Occurrences;
  /** The first access builds this map, which can take longer than the parsing. */
  readonly wholeFloats: WholeFloats;
}

/** A syntax error with Go's message, for example `invalid character '}' after object key`. */
export class JsonSyntaxError extends SyntaxError {
  override readonly name: string = "JsonSyntaxError";
}

const LITERALS = [
  ["true", true],
  ["false", false],
  ["null", null],
] as const;

/** Characters that need no escape in a string. */
const PLAIN_TEXT = /[ !#-[\]-\uFFFF]*/y;

export class JsonParser {
  readonly #text: string;
  readonly #occurrences = new Map<object, (readonly [string, unknown])[]>();
  readonly #wholeFloats: (readonly [path: string, text: string])[] = [];
  /** The path of the current value. Undefined for the root. */
  #path: string | undefined;
  #at = 0;
  #depth = 0;

  constructor(text: string) {
    this.#text = text;
  }

  parseDocument(): ParsedJson {
    const value = this.#value();
    this.#skipSpace();
    if (this.#at < this.#text.length) throw this.#unexpectedError("after top-level value");
    const entries = this.#wholeFloats;
    let byPath: WholeFloats | undefined;
    return {
      value,
      occurrences: this.#occurrences,
      get wholeFloats(): WholeFloats {
        return (byPath ??= new Map(entries));
      },
    };
  }

  #value(): unknown {
    this.#skipSpace();
    const char = this.#text[this.#at];
    if (char === "{") return this.#object();
    if (char === "[") return this.#array();
    if (char === '"') return this.#string();
    if (char === "-" || (char !== undefined && char >= "0" && char <= "9")) return this.#number();
    for (const [word, value] of LITERALS) if (char === word[0]) return this.#literal(word, value);
    throw this.#unexpectedError("looking for beginning of value");
  }

  #object(): unknown {
    const entries: [string, unknown][] = [];
    this.#enterContainer();
    this.#skipSpace();
    if (this.#text[this.#at] === "}") return this.#leaveContainer({});
    for (;;) {
      this.#skipSpace();
      if (this.#text[this.#at] !== '"')
        throw this.#unexpectedError("looking for beginning of object key string");
      const key = this.#string();
      if (key === "__proto__") throw protoKeyError();
      this.#skipSpace();
      if (this.#text[this.#at] !== ":") throw this.#unexpectedError("after object key");
      this.#at++;
      entries.push([key, this.#parseChild(key)]);
      this.#skipSpace();
      const char = this.#text[this.#at];
      if (char !== "," && char !== "}") throw this.#unexpectedError("after object key:value pair");
      if (char === "}") break;
      this.#at++;
    }
    const value = Object.fromEntries(entries);
    if (Object.keys(value).length < entries.length) this.#occurrences.set(value, entries);
    return this.#leaveContainer(value);
  }

  #array(): unknown {
    const items: unknown[] = [];
    this.#enterContainer();
    this.#skipSpace();
    if (this.#text[this.#at] === "]") return this.#leaveContainer(items);
    for (;;) {
      items.push(this.#parseChild(items.length));
      this.#skipSpace();
      const char = this.#text[this.#at];
      if (char !== "," && char !== "]") throw this.#unexpectedError("after array element");
      if (char === "]") return this.#leaveContainer(items);
      this.#at++;
    }
  }

  #parseChild(step: string | number): unknown {
    const outer = this.#path;
    this.#path = childPath(outer, step);
    const value = this.#value();
    this.#path = outer;
    return value;
  }

  #enterContainer(): void {
    this.#at++;
    if (++this.#depth > MAX_DEPTH_LEVELS) throw new JsonSyntaxError("exceeded max depth");
  }

  #leaveContainer<T>(value: T): T {
    this.#at++;
    this.#depth--;
    return value;
  }

  #string(): string {
    const start = this.#at++;
    for (;;) {
      PLAIN_TEXT.lastIndex = this.#at;
      PLAIN_TEXT.test(this.#text);
      this.#at = PLAIN_TEXT.lastIndex;
      const char = this.#text[this.#at];
      if (char === '"') break;
      if (char === undefined || char < " ") throw this.#unexpectedError("in string literal");
      this.#at++;
      if (char === "\\") this.#skipEscape();
    }
    this.#at++;
    // Each character and escape sequence has been checked above.
    return JSON.parse(this.#text.slice(start, this.#at)) as string;
  }

  #skipEscape(): void {
    const char = this.#text[this.#at];
    if (char === undefined || !'"\\/bfnrtu'.includes(char))
      throw this.#unexpectedError("in string escape code");
    this.#at++;
    for (let i = 0; char === "u" && i < 4; i++, this.#at++) {
      if (!/^[0-9a-fA-F]$/.test(this.#text[this.#at] ?? ""))
        throw this.#unexpectedError("in \\u hexadecimal character escape");
    }
  }

  #number(): number | bigint {
    const start = this.#at;
    if (this.#text[this.#at] === "-") this.#at++;
    if (this.#text[this.#at] === "0") this.#at++;
    else this.#digits("in numeric literal");
    if (this.#text[this.#at] === ".") {
      this.#at++;
      this.#digits("after decimal point in numeric literal");
    }
    if (/^[eE]$/.test(this.#text[this.#at] ?? "")) {
      this.#at++;
      if (/^[+-]$/.test(this.#text[this.#at] ?? "")) this.#at++;
      this.#digits("in exponent of numeric literal");
    }
    const text = this.#text.slice(start, this.#at);
    const value = numberOf(text);
    // An infinite number would be written back as null.
    if (value === Infinity || value === -Infinity)
      throw new JsonSyntaxError(
        `json: cannot unmarshal number ${text} into Go value of type float64`,
      );
    if (/[.eE]/.test(text) && Number.isInteger(value))
      this.#wholeFloats.push([this.#path ?? "", text]);
    // Recording whole floats is slow, and no valid object has more values than this limit.
    if (this.#wholeFloats.length > MAX_OBJECT_VALUES)
      throw new JsonSyntaxError(`json: exceeds the limit of ${MAX_OBJECT_VALUES} values`);
    return value;
  }

  /** Reads one or more digits. */
  #digits(where: string): void {
    const start = this.#at;
    while (isDigit(this.#text.charCodeAt(this.#at))) this.#at++;
    if (this.#at === start) throw this.#unexpectedError(where);
  }

  #literal<T>(word: string, value: T): T {
    for (const char of word) {
      if (this.#text[this.#at] !== char)
        throw this.#unexpectedError(`in literal ${word} (expecting ${quoteCharacter(char)})`);
      this.#at++;
    }
    return value;
  }

  #skipSpace(): void {
    while (isSpace(this.#text.charCodeAt(this.#at))) this.#at++;
  }

  #unexpectedError(where: string): JsonSyntaxError {
    const code = this.#text.codePointAt(this.#at);
    if (code === undefined) return new JsonSyntaxError("unexpected end of JSON input");
    return new JsonSyntaxError(
      `invalid character ${quoteCharacter(String.fromCodePoint(code))} ${where}`,
    );
  }
}

const isDigit = (code: number): boolean => code >= 0x30 && code <= 0x39;
const isSpace = (code: number): boolean => code === 32 || code === 10 || code === 13 || code === 9;

/** The path of a field or item in the form that `WholeFloats` uses. `outer` is undefined for the root. */
export function childPath(outer: string | undefined, step: string | number): string {
  if (typeof step === "number") return `${outer ?? ""}[${step}]`;
  return outer === undefined ? step : `${outer}.${step}`;
}

/**
 * The error for the key `__proto__`. The parser builds plain JavaScript objects, in which this key
 * has a special meaning.
 */
export function protoKeyError(): JsonSyntaxError {
  return new JsonSyntaxError(`the key "__proto__" is not accepted`);
}

/** Quotes a character like Go does. */
function quoteCharacter(char: string): string {
  if (char === "'") return `'\\''`;
  if (char === '"') return `'"'`;
  return `'${JSON.stringify(char).slice(1, -1)}'`;
}
