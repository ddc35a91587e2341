/**
 * Substitutes variables in the values of a compose file. Supports `$NAME` and `${NAME}`, and the
 * operators `:-`, `-`, `:+`, `+`, `:?` and `?`. The text after an operator may also contain
 * variables. `$$` is a literal dollar sign.
 */
import { describeLostBytes } from "@sagong/base";
import { ImportError } from "../source/import-error.ts";
import type { Remarks } from "../source/remarks.ts";
import { memberPath } from "../source/fields.ts";
import { isSecretValue } from "../source/secret-values.ts";
import { isSourceList, isSourceMap, type SourceTree } from "../source/source-tree.ts";

export type Variables = Readonly<Record<string, string | undefined>>;

/** The value of a variable, ignoring inherited properties of JavaScript objects. */
export function variableOf(variables: Variables, name: string): string | undefined {
  const value = Object.hasOwn(variables, name) ? variables[name] : undefined;
  const refusal = describeLostBytes(`the variable ${name}`, value);
  if (refusal) throw new ImportError(refusal);
  return value;
}

/**
 * Maximum number of characters that variables insert into one file. Without a limit, a value that
 * doubles on each line could reach any size.
 */
const MAX_INSERTED_CHARACTERS = 8 * 1024 * 1024;

/** Counts the characters that variables have inserted into a file. */
export interface InsertedSize {
  characters: number;
}

interface TreeContext {
  readonly path: string;
  readonly remarks: Remarks;
  readonly inserted?: InsertedSize;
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
        // An entry of a list has its key in its text.
        const key = path.endsWith("]") ? (tree.split("=", 1)[0] ?? "") : path;
        remarks.addWarning(path, describeUnset(name, key, tree), { isUnset: true });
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

/** The warning for a variable in the value of `key`. A password with a dollar sign is not quoted. */
export function describeUnset(name: string, key: string, value: string): string {
  const isDeliberate = name === name.toUpperCase() || value.includes(`\${${name}`);
  return isDeliberate || !isSecretValue(key, value)
    ? `uses the variable ${name}, which is not set: it is replaced by an empty text`
    : "has a $ in a secret, so the word after it is replaced by an empty text: write $$ for a dollar sign";
}

interface InterpolationContext {
  readonly path: string;
  readonly onMissing: (name: string) => void;
  /** The counter that all values of a file share. Default: a new counter for this text. */
  readonly inserted?: InsertedSize;
}

export function interpolate(
  text: string,
  variables: Variables,
  context: InterpolationContext,
): string {
  if (!text.includes("$")) return text;
  return new Interpolation(variables, context).expand(text, 0);
}

const MAX_DEPTH = 20;
/**
 * Matches what follows a dollar sign: another dollar sign, a name, or a brace with a name and an
 * operator.
 */
const VARIABLE = /\$|([A-Za-z_]\w*)|\{([A-Za-z_]\w*)?(:?[-+?]|\})?/y;

class Interpolation {
  readonly #variables: Variables;
  readonly #context: InterpolationContext;
  readonly #inserted: InsertedSize;

  constructor(variables: Variables, context: InterpolationContext) {
    this.#variables = variables;
    this.#context = context;
    this.#inserted = context.inserted ?? { characters: 0 };
  }

  expand(text: string, depth: number): string {
    if (depth > MAX_DEPTH)
      throw this.#syntaxError(`has variables that are nested deeper than ${MAX_DEPTH}`);
    let result = "";
    let at = 0;
    for (let sign = text.indexOf("$"); sign >= 0; sign = text.indexOf("$", at)) {
      const { value, end } = this.#readVariable(text, sign + 1, depth);
      result += text.slice(at, sign) + value;
      at = end;
    }
    return result + text.slice(at);
  }

  /** Reads the variable that begins after a dollar sign. */
  #readVariable(text: string, start: number, depth: number): { value: string; end: number } {
    VARIABLE.lastIndex = start;
    const [head = "", bare, name, operator] = VARIABLE.exec(text) ?? [];
    const end = start + head.length;
    if (bare !== undefined) return { value: this.#insert(bare), end };
    // `$(date)` is left for the shell in the container.
    if (!head.startsWith("{")) return { value: "$", end };
    if (name === undefined) throw this.#syntaxError("has a variable without a name: ${}");
    if (operator === undefined)
      throw this.#syntaxError(
        "has an unknown form of a variable after ${ (write $$ for a dollar sign)",
      );
    if (operator === "}") return { value: this.#insert(name), end };
    const close = closingBrace(text, end);
    if (close < 0)
      throw this.#syntaxError(
        `has a variable without the closing "}" (write $$ for a dollar sign)`,
      );
    const word = (): string => this.expand(text.slice(end, close), depth + 1);
    return { value: this.#applyOperator(name, operator, word), end: close + 1 };
  }

  /** The operator's text is only evaluated if it is used. */
  #applyOperator(name: string, operator: string, word: () => string): string {
    const value = this.#lookUp(name);
    const isSet = value !== undefined && (value !== "" || !operator.startsWith(":"));
    if (operator.endsWith("+")) return isSet ? word() : "";
    if (isSet) return this.#insert(name);
    const text = word();
    if (operator.endsWith("-")) return text;
    throw this.#syntaxError(`needs the variable ${name}${text === "" ? "" : `: ${text}`}`);
  }

  #insert(name: string): string {
    const value = this.#lookUp(name);
    if (value === undefined) this.#context.onMissing(name);
    this.#inserted.characters += value?.length ?? 0;
    if (this.#inserted.characters <= MAX_INSERTED_CHARACTERS) return value ?? "";
    throw this.#syntaxError(
      `uses the variable ${name}, which exceeds the limit: variables may insert at most ${MAX_INSERTED_CHARACTERS} characters into one file`,
    );
  }

  #lookUp(name: string): string | undefined {
    return variableOf(this.#variables, name);
  }

  #syntaxError(what: string): ImportError {
    return new ImportError(`${this.#context.path} ${what}`);
  }
}

/**
 * Position of the brace that ends an operator's text, or -1. Compose counts nested braces, but
 * skips the character after each opening brace. If the braces are unbalanced, the last brace on the
 * line ends the text.
 */
function closingBrace(text: string, start: number): number {
  let open = 1;
  let last = -1;
  let ignored = -1;
  for (let at = start; at < text.length && (text[at] !== "\n" || last < 0); at++) {
    if (text[at] === "}") last = at;
    if (at === ignored) continue;
    if (text[at] === "}" && --open === 0) break;
    if (text[at] !== "{") continue;
    open++;
    ignored = at + 1;
  }
  return last;
}
