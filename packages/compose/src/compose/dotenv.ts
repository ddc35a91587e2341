/**
 * Parses files with variables (`.env`, `env_file`, `label_file`) by Compose's rules: quotes,
 * escapes, comments, `export` and references to other variables. Pure.
 */
import { ImportError } from "../source/import-error.ts";
import {
  describeUnset,
  type InsertedSize,
  interpolate,
  variableOf,
  type Variables,
} from "./interpolate.ts";

export interface DotenvOptions {
  readonly source: string;
  /** Variables for references and for names without a value. They have priority over the file's own. */
  readonly around: Variables;
  /** Variables from earlier files. This file's variables override them. */
  readonly earlier?: Variables;
  /** Whether values are used literally, including quotes and dollar signs. */
  readonly isRaw?: boolean;
  readonly onWarning?: (place: string, text: string, more?: { readonly isUnset: true }) => void;
}

/** The variables that the file sets. Throws `ImportError`. */
export function parseDotenv(
  file: string,
  options: DotenvOptions,
): Readonly<Record<string, string>> {
  let text = file;
  if (!text.includes("\n") && text.trimEnd().includes("\r")) {
    options.onWarning?.(options.source, "ends its lines with CR alone, which Compose misreads");
    text = text.replaceAll("\r", "\n");
  }
  return new DotenvReader(text, options).run();
}

const SPACE = /\s+|#[^\n]*/y;
const NAME = /(?:export[^\S\n]+)?([^\s=:#]*)[^\S\n]*(?:([=:])[^\S\n]*|(?=[#\n]|$))/y;
const RAW_ENTRY = /([^\s=]+)(?:=([^\n]*?))?\r?(?=\n|$)/y;
const QUOTED = /"(?:[^"\\]|\\[\s\S])*"|'(?:[^'\\]|\\[\s\S])*'/y;
const REST_OF_LINE = /[^\n]*/y;
const COMPOSE_NAME = /^[\p{L}\p{N}_.[\]-]+$/u;
const ESCAPES: Readonly<Record<string, string>> = {
  a: "\u0007",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
  $: "$$",
};

class DotenvReader {
  readonly #text: string;
  readonly #options: DotenvOptions;
  readonly #found = new Map<string, string>();
  /**
   * Values that references can expand to. The object has no prototype, so `__proto__` is an
   * ordinary name.
   */
  readonly #known: Record<string, string | undefined>;
  readonly #inserted: InsertedSize = { characters: 0 };
  #at = 0;
  #line = 1;
  /** Line on which the last quoted value ended. Another entry may follow there. */
  #quoteLine = 0;
  #place = "";
  #key = "";

  constructor(text: string, options: DotenvOptions) {
    this.#text = text;
    this.#options = options;
    this.#known = Object.assign(Object.create(null), options.earlier, options.around);
  }

  run(): Readonly<Record<string, string>> {
    while (this.#at < this.#text.length) {
      if (this.#take(SPACE)) continue;
      this.#place = `${this.#options.source}: line ${this.#line}`;
      if (this.#options.isRaw) this.#readRawEntry();
      else this.#readEntry();
    }
    return Object.fromEntries(this.#found);
  }

  #readRawEntry(): void {
    const [, name, value] = this.#take(RAW_ENTRY) ?? [];
    if (name === undefined) this.#skipLine("is not of the form NAME=value");
    else this.#set(name, value);
  }

  #readEntry(): void {
    const [, name, separator] = this.#take(NAME) ?? [];
    if (name === undefined) {
      if (this.#line === this.#quoteLine) return this.#skipLine("has text after the closing quote");
      throw new ImportError(`${this.#place} is not of the form NAME=value`);
    }
    if (name === "") return this.#skipLine("has a value without a name");
    if (!COMPOSE_NAME.test(name))
      this.#warn("has a name that Compose refuses: expected letters, digits, _, . and -");
    this.#key = name;
    this.#set(name, separator === undefined ? undefined : this.#readValue());
  }

  #readValue(): string {
    const [quoted] = this.#take(QUOTED) ?? [];
    if (quoted !== undefined) {
      // The decoder has taken such a line for a comment, which may have any encoding.
      if (/^[ \t]*#.*\uFFFD/m.test(quoted))
        throw new ImportError(
          `${this.#place} has a value that is not UTF-8: save the file as UTF-8`,
        );
      this.#quoteLine = this.#line;
      return this.#unquote(quoted);
    }
    const [line = ""] = this.#take(REST_OF_LINE) ?? [];
    const value = (line.split(" #", 1)[0] ?? "").trimEnd();
    if (/^["']/.test(value)) this.#warn("has an unclosed quote, which Compose refuses");
    return /^(["']).*\1$/.test(value) ? this.#unquote(value) : this.#interpolate(value);
  }

  #unquote(quoted: string): string {
    const inner = quoted.slice(1, -1);
    if (quoted.startsWith("'")) return inner.replaceAll(String.raw`\'`, "'");
    const text = inner.replaceAll(/\\(?:0(\d{0,3})|[abfnrtv$"\\])/g, (all, digits?: string) => {
      if (digits === undefined) return ESCAPES[all.slice(1)] ?? all.slice(1);
      const isByte = /^[0-3][0-7]{2}$/.test(digits);
      return isByte ? String.fromCodePoint(Number.parseInt(digits, 8)) : `\\${digits}`;
    });
    return this.#interpolate(text);
  }

  #interpolate(text: string): string {
    return interpolate(text, this.#known, {
      path: this.#place,
      inserted: this.#inserted,
      onMissing: (name) => this.#warn(describeUnset(name, this.#key, text), { isUnset: true }),
    });
  }

  #set(name: string, given: string | undefined): void {
    const outer = variableOf(this.#options.around, name);
    const value = given ?? outer;
    if (value === undefined) return;
    this.#found.set(name, value);
    this.#known[name] = outer ?? value;
  }

  #skipLine(why: string): void {
    this.#take(REST_OF_LINE);
    this.#warn(`${why}: that text is ignored`);
  }

  #warn(text: string, more?: { readonly isUnset: true }): void {
    this.#options.onWarning?.(this.#place, text, more);
  }

  /** Consumes the pattern if the remaining text begins with it. */
  #take(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.#at;
    const match = pattern.exec(this.#text);
    if (!match) return null;
    this.#at = pattern.lastIndex;
    this.#line += match[0].split("\n").length - 1;
    return match;
  }
}
