/**
 * Substitutes variables in the values of a compose file: `$NAME` and `${NAME}`, with the operators
 * `:-`, `-`, `:+`, `+`, `:?` and `?`, whose text may contain variables, too. `$$` is a dollar sign.
 */
import { ImportError } from "../source/import-error.js";
import type { Remarks } from "../source/remarks.js";
import { memberPath } from "../source/fields.js";
import { isSourceList, isSourceMap, type SourceTree } from "../source/source-tree.js";

export type Variables = Readonly<Record<string, string | undefined>>;

/**
 * Maximum number of characters that variables insert into one file. Without a limit, a value that
 * doubles on each line could reach any size.
 */
const MAX_INSERTED_CHARACTERS = 8 * 1024 * 1024;

/** Counts the characters that variables have inserted into a file. */
export interface Inserted {
  characters: number;
}

interface TreeContext {
  readonly path: string;
  readonly remarks: Remarks;
  readonly inserted?: Inserted;
}

/** Substitutes variables in all values, but not in field names. */
export function interpolateTree(
  tree: SourceTree,
  variables: Variables,
  { path, remarks, inserted = { characters: 0 } }: TreeContext,
): SourceTree {
  if (typeof tree === "string") {
    return interpolate(tree, variables, {
      path,
      inserted,
      onMissing: (name) => {
        if (/^services\.[^.]+\.build\b/.test(path)) return; // The image is not built here.
        remarks.lose(
          path,
          `uses the variable ${name}, which is not set: it is replaced by an empty text`,
        );
      },
    });
  }
  if (isSourceList(tree)) {
    return tree.map((item, index) =>
      interpolateTree(item, variables, { path: `${path}[${index}]`, remarks, inserted }),
    );
  }
  if (!isSourceMap(tree)) return tree;
  return Object.fromEntries(
    Object.entries(tree).map(([key, value]) => [
      key,
      interpolateTree(value, variables, { path: memberPath(path, key), remarks, inserted }),
    ]),
  );
}

interface Context {
  readonly path: string;
  readonly onMissing: (name: string) => void;
  /** The counter that all values of a file share. Default: a new counter for this text. */
  readonly inserted?: Inserted;
}

export function interpolate(text: string, variables: Variables, context: Context): string {
  if (!text.includes("$")) return text;
  return new Interpolation(text, variables, context).run();
}

const MAX_DEPTH = 20;
const NAME = /[A-Za-z_]\w*/y;

class Interpolation {
  readonly #text: string;
  readonly #variables: Variables;
  readonly #context: Context;
  readonly #inserted: Inserted;
  #at = 0;

  constructor(text: string, variables: Variables, context: Context) {
    this.#text = text;
    this.#variables = variables;
    this.#context = context;
    this.#inserted = context.inserted ?? { characters: 0 };
  }

  run(): string {
    return this.#readUntil("", 0, true);
  }

  /** Reads up to and including `end`. The values of unused variables are not evaluated. */
  #readUntil(end: "" | "}", depth: number, isUsed: boolean): string {
    if (depth > MAX_DEPTH)
      throw this.#syntaxError(`has variables that are nested deeper than ${MAX_DEPTH}`);
    let result = "";
    while (this.#at < this.#text.length) {
      const char = this.#text[this.#at] ?? "";
      if (char === end) {
        this.#at++;
        return result;
      }
      this.#at++;
      result += char === "$" ? this.#readVariable(depth, isUsed) : char;
    }
    if (end === "") return result;
    throw this.#syntaxError(`has a variable without the closing "}" (write $$ for a dollar sign)`);
  }

  /** Reads a variable after its dollar sign. */
  #readVariable(depth: number, isUsed: boolean): string {
    const next = this.#text[this.#at];
    if (next === "$") {
      this.#at++;
      return "$";
    }
    const isBraced = next === "{";
    if (isBraced) this.#at++;
    const name = this.#readName();
    // `$(date)` is left for the shell in the container.
    if (name === "" && !isBraced) return "$";
    if (name === "") throw this.#syntaxError("has a variable without a name: ${}");
    const value = Object.hasOwn(this.#variables, name) ? this.#variables[name] : undefined;
    if (!isBraced) return this.#valueOf(name, value, isUsed);
    const [operator = ""] = /^(?::?[-+?]|\})/.exec(this.#text.slice(this.#at, this.#at + 2)) ?? [];
    if (operator === "") throw this.#syntaxError(`has an unknown form of a variable: \${${name}…`);
    this.#at += operator.length;
    if (operator === "}") return this.#valueOf(name, value, isUsed);
    const isSet = operator.startsWith(":")
      ? value !== undefined && value !== ""
      : value !== undefined;
    const kind = operator.at(-1);
    const word = this.#readUntil("}", depth + 1, isUsed && (kind === "+" ? isSet : !isSet));
    if (kind === "+") return isSet ? word : "";
    if (isSet) return this.#valueOf(name, value, isUsed);
    if (kind === "-") return word;
    if (!isUsed) return "";
    throw this.#syntaxError(`needs the variable ${name}${word === "" ? "" : `: ${word}`}`);
  }

  #valueOf(name: string, value: string | undefined, isUsed: boolean): string {
    if (!isUsed) return "";
    if (value === undefined) this.#context.onMissing(name);
    this.#inserted.characters += value?.length ?? 0;
    if (this.#inserted.characters <= MAX_INSERTED_CHARACTERS) return value ?? "";
    throw this.#syntaxError(
      `uses the variable ${name}, which exceeds the limit: variables may insert at most ${MAX_INSERTED_CHARACTERS} characters into one file`,
    );
  }

  #readName(): string {
    NAME.lastIndex = this.#at;
    const [name = ""] = NAME.exec(this.#text) ?? [];
    this.#at += name.length;
    return name;
  }

  #syntaxError(what: string): ImportError {
    return new ImportError(`${this.#context.path} ${what}`);
  }
}
