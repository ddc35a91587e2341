/**
 * Parses Kubernetes' JSONPath templates: text around `{…}` actions. An action is a path (`.a.b[0]`,
 * `['a']`, `[*]`, `..`, `[1:3]`, `[?(@.a=="b")]`, unions), a quoted string, `range` or `end`.
 * Evaluated in eval-json-path.ts. Pure.
 */
import { pushAll } from "@sagong/base";
import { type Integer, numberOf } from "../codec/integer.ts";

export type Step =
  // `['a.b']` also has the path `.a.b`, which applies if no field has the whole name.
  | { readonly kind: "field"; readonly name: string; readonly nested?: JsonPath }
  | { readonly kind: "wildcard" }
  | { readonly kind: "descent" }
  | { readonly kind: "slice"; readonly from?: number; readonly to?: number; readonly by: number }
  | { readonly kind: "index"; readonly index: number }
  | { readonly kind: "union"; readonly of: readonly Step[] }
  | { readonly kind: "filter"; readonly filter: Filter };

export interface JsonPath {
  readonly steps: readonly Step[];
}

export type Operand =
  | { readonly kind: "path"; readonly path: JsonPath }
  | { readonly kind: "value"; readonly value: string | Integer | boolean };

export interface Filter {
  readonly left: Operand;
  readonly operator: "exists" | "==" | "!=" | "<" | "<=" | ">" | ">=";
  readonly right?: Operand;
}

export type TemplateNode =
  | { readonly kind: "text"; readonly text: string }
  | { readonly kind: "path"; readonly path: JsonPath }
  | { readonly kind: "range"; readonly path: JsonPath; readonly body: readonly TemplateNode[] };

/** A template that is invalid, or that needs too much work for a document. */
export class JsonPathError extends Error {
  override readonly name: string = "JsonPathError";
}

/** Parses a template. Throws `JsonPathError`. */
export function parseJsonPath(template: string): readonly TemplateNode[] {
  return new Parser(template).template();
}

/**
 * Parses a single path as in `--sort-by`, custom columns and `wait`: `{.a.b}`, `.a.b` or `a.b`.
 * Throws `JsonPathError`.
 */
export function parseRelaxedPath(text: string): JsonPath {
  const inner = /^\{(.*)\}$/s.exec(text)?.[1] ?? text;
  const path = inner === "" || /^[.[$@]/.test(inner) ? inner : `.${inner}`;
  const [node, ...rest] = parseJsonPath(`{${path}}`);
  if (node?.kind === "path" && rest.length === 0) return node.path;
  throw new JsonPathError(
    `error parsing jsonpath ${text}: expected one path such as {.status.phase}`,
  );
}

const NAME = /[^\s.[\](){}'"=<>!,@$*?]/;
const NUMBER = /^[-+]?\d+(?:\.\d+)?(?:[eE][-+]?\d+)?/;

class Parser {
  readonly #text: string;
  #at = 0;
  /** Number of filters around the current position. */
  #filters = 0;

  constructor(text: string) {
    this.#text = text;
  }

  template(): readonly TemplateNode[] {
    const nodes = this.#parseNodes(0);
    if (this.#at < this.#text.length) throw this.#error("not in range, nothing to end");
    return nodes;
  }

  /** Parses nodes up to the end of the text, or up to and including the `end` of the enclosing range. */
  #parseNodes(depth: number): TemplateNode[] {
    if (depth > MAX_NESTING) throw this.#error(`ranges nested over ${MAX_NESTING} deep`);
    const nodes: TemplateNode[] = [];
    while (this.#at < this.#text.length) {
      const open = this.#text.indexOf("{", this.#at);
      const text = this.#text.slice(this.#at, open < 0 ? undefined : open);
      if (text !== "") nodes.push({ kind: "text", text });
      if (open < 0) {
        this.#at = this.#text.length;
        break;
      }
      const before = open;
      this.#at = open + 1;
      const action = this.#parseAction(depth);
      if (action === "end") {
        if (depth > 0) return nodes;
        this.#at = before;
        return nodes;
      }
      pushAll(nodes, action);
    }
    if (depth > 0) throw this.#error("unclosed range: expected {end}");
    return nodes;
  }

  /** Parses the action after `{`, up to and including `}`. It may have several parts next to each other. */
  #parseAction(depth: number): readonly TemplateNode[] | "end" {
    const nodes: TemplateNode[] = [];
    for (;;) {
      this.#skipBlanks();
      if (this.#take("}")) return nodes;
      if (this.#at >= this.#text.length) throw this.#error("unclosed action");
      const next = this.#peek();
      if (next === '"' || next === "'")
        nodes.push({ kind: "text", text: this.#parseQuotedString() });
      else if (this.#acceptWord("range")) {
        this.#skipBlanks();
        const path = this.#path();
        this.#skipBlanks();
        if (!this.#take("}")) throw this.#error("expected } behind the path of a range");
        return [...nodes, { kind: "range", path, body: this.#parseNodes(depth + 1) }];
      } else if (this.#acceptWord("end")) {
        this.#skipBlanks();
        if (!this.#take("}")) throw this.#error("expected } behind end");
        return "end";
      } else nodes.push({ kind: "path", path: this.#path() });
    }
  }

  #path(): JsonPath {
    const start = this.#at;
    // Both `$` and `@` mean the current item inside a range or a filter, as in kubectl.
    if (!this.#take("$")) this.#take("@");
    const steps: Step[] = [];
    for (;;) {
      if (this.#take("..")) {
        steps.push({ kind: "descent" });
        if (this.#peek() !== "[" && this.#peek() !== ".") steps.push(this.#parseFieldName());
      } else if (this.#take(".")) {
        // `{.}` is the whole value, and `.[0]` is the same as `[0]`.
        if (NAME.test(this.#peek()) || ["*", "\\"].includes(this.#peek()))
          steps.push(this.#parseFieldName());
      } else if (this.#take("[")) steps.push(this.#parseBracket());
      else if (steps.length === 0 && (NAME.test(this.#peek()) || this.#peek() === "*")) {
        steps.push(this.#parseFieldName());
      } else break;
      if (steps.length > MAX_STEPS) throw this.#error(`a path of over ${MAX_STEPS} steps`);
    }
    if (this.#at === start) throw this.#error(`unrecognized character in action: ${this.#peek()}`);
    return { steps };
  }

  #parseFieldName(): Step {
    if (this.#take("*")) return { kind: "wildcard" };
    let name = "";
    for (;;) {
      // A backslash escapes the next character: app\.kubernetes\.io/name.
      if (this.#take("\\")) name += this.#next();
      else if (NAME.test(this.#peek())) name += this.#next();
      else break;
    }
    if (name === "") throw this.#error(`expected the name of a field, found "${this.#peek()}"`);
    return { kind: "field", name };
  }

  #parseBracket(): Step {
    this.#skipBlanks();
    if (this.#take("?(")) {
      if (++this.#filters > MAX_NESTING)
        throw this.#error(`filters nested over ${MAX_NESTING} deep`);
      const filter = this.#filter();
      this.#filters--;
      if (!this.#take(")")) throw this.#error("unterminated filter: expected )");
      this.#expectClosingBracket();
      return { kind: "filter", filter };
    }
    const of: Step[] = [];
    do {
      this.#skipBlanks();
      of.push(this.#element());
      this.#skipBlanks();
    } while (this.#take(","));
    this.#expectClosingBracket();
    const [only] = of;
    return of.length === 1 && only ? only : { kind: "union", of };
  }

  #element(): Step {
    if (this.#take("*")) return { kind: "wildcard" };
    if (this.#peek() === "'" || this.#peek() === '"') {
      const start = this.#at + 1;
      const name = this.#parseQuotedString();
      const parts = this.#text.slice(start, this.#at - 1).split(/(?<!\\)\./);
      if (parts.length === 1 || parts.length > MAX_STEPS) return { kind: "field", name };
      const steps = parts.map((part): Step => ({ kind: "field", name: part.replaceAll("\\", "") }));
      return { kind: "field", name, nested: { steps } };
    }
    const match = /^(-?\d+)?(?:(:)(-?\d+)?(?::(-?\d+))?)?/.exec(this.#text.slice(this.#at));
    const [whole = "", from, colon, to, by] = match ?? [];
    if (whole === "")
      throw this.#error("invalid array index: expected a number, a slice or a name");
    this.#at += whole.length;
    if (colon === undefined) return { kind: "index", index: Number(from) };
    const step = by === undefined ? 1 : Number(by);
    if (step <= 0) throw this.#error("the step of a slice must be greater than zero");
    return {
      kind: "slice",
      ...(from === undefined ? {} : { from: Number(from) }),
      ...(to === undefined ? {} : { to: Number(to) }),
      by: step,
    };
  }

  #filter(): Filter {
    const left = this.#operand();
    this.#skipBlanks();
    for (const operator of ["==", "!=", "<=", ">=", "<", ">"] as const) {
      if (this.#take(operator)) return { left, operator, right: this.#operand() };
    }
    return { left, operator: "exists" };
  }

  #operand(): Operand {
    this.#skipBlanks();
    if (this.#peek() === "'" || this.#peek() === '"') {
      const operand: Operand = { kind: "value", value: this.#parseQuotedString() };
      this.#skipBlanks();
      return operand;
    }
    for (const value of [true, false]) {
      if (this.#acceptWord(String(value))) return { kind: "value", value };
    }
    const number = NUMBER.exec(this.#text.slice(this.#at))?.[0];
    if (number !== undefined) {
      this.#at += number.length;
      this.#skipBlanks();
      return { kind: "value", value: numberOf(number) };
    }
    const path = this.#path();
    this.#skipBlanks();
    return { kind: "path", path };
  }

  #expectClosingBracket(): void {
    this.#skipBlanks();
    if (!this.#take("]")) throw this.#error("unterminated array: expected ]");
  }

  #parseQuotedString(): string {
    const quote = this.#next();
    let text = "";
    while (this.#at < this.#text.length) {
      const character = this.#next();
      if (character === quote) return text;
      if (character !== "\\") text += character;
      else {
        const escaped = this.#next();
        text += ESCAPES[escaped] ?? escaped;
      }
    }
    throw this.#error("unterminated quoted string");
  }

  #acceptWord(word: string): boolean {
    if (!this.#text.startsWith(word, this.#at)) return false;
    const behind = this.#text[this.#at + word.length] ?? "";
    if (!/^[\s}.[)"'$@]?$/.test(behind)) return false;
    this.#at += word.length;
    return true;
  }

  #take(text: string): boolean {
    if (!this.#text.startsWith(text, this.#at)) return false;
    this.#at += text.length;
    return true;
  }

  #skipBlanks(): void {
    while (/\s/.test(this.#peek())) this.#at++;
  }

  #peek(): string {
    return this.#text[this.#at] ?? "";
  }

  #next(): string {
    const character = this.#peek();
    this.#at++;
    return character;
  }

  #error(what: string): JsonPathError {
    return new JsonPathError(`error parsing jsonpath ${this.#text}, ${what}`);
  }
}

/** Maximum number of steps in a path. Enough for any object, and it limits the cost of a hostile template. */
const MAX_STEPS = 1_000;
/** Maximum nesting depth of ranges and of filters. Both are parsed recursively. */
const MAX_NESTING = 100;
const ESCAPES: Readonly<Record<string, string>> = { n: "\n", t: "\t", r: "\r" };
