/**
 * Parses an expression into a tree, by the grammar of github.com/google/cel-spec. A macro is
 * expanded as soon as its arguments are parsed.
 */
import type { Call, Entry, Expr, ListItem, StructField } from "./ast.ts";
import { isTooDeep } from "./depth.ts";
import { type Token, tokenize } from "./lexer.ts";
import { expandMacro, type Macro } from "./macros.ts";
import { ExpressionSyntaxError } from "./source-error.ts";

/** Limits of the parser, the same as in cel-go. */
const MAX_DEPTH = 250;
const MAX_LENGTH = 100_000;

const RESERVED = new Set(
  "as break const continue else for function if import let loop package namespace return var void while".split(
    " ",
  ),
);
const PRIMARY =
  "{'[', '{', '(', '.', '-', '!', 'true', 'false', 'null', NUM_FLOAT, NUM_INT, NUM_UINT, STRING, BYTES, IDENTIFIER}";
const INT_END = 1n << 63n;

/** Parses the text. Throws `ExpressionSyntaxError`. */
export function parse(source: string, macros: readonly Macro[]): Expr {
  const length = Array.from(source).length;
  if (length > MAX_LENGTH) {
    const why = `expression code point size exceeds limit: size: ${length}, limit ${MAX_LENGTH}`;
    throw new ExpressionSyntaxError(0, why);
  }
  const parser = new Parser(tokenize(source), macros);
  return parser.parseAll();
}

/** The first levels of `BINARY`: `||` and `&&`. */
const LOGIC_LEVELS = 2;
/** Left-associative operators, from the lowest precedence to the highest. */
const BINARY: readonly (readonly string[])[] = [
  ["||"],
  ["&&"],
  ["<", "<=", ">=", ">", "==", "!=", "in"],
  ["+", "-"],
  ["*", "/", "%"],
];

class Parser {
  readonly #tokens: readonly Token[];
  readonly #macros: readonly Macro[];
  #next = 0;
  #depth = 0;

  constructor(tokens: readonly Token[], macros: readonly Macro[]) {
    this.#tokens = tokens;
    this.#macros = macros;
  }

  parseAll(): Expr {
    const expr = this.#expr();
    const { kind, at, text } = this.#peek();
    if (isTooDeep(expr)) throw new ExpressionSyntaxError(0, "expression is nested too deep");
    if (kind === "<EOF>") return expr;
    throw new ExpressionSyntaxError(at, `Syntax error: mismatched input '${text}' expecting <EOF>`);
  }

  #peek(ahead = 0): Token {
    const last = this.#tokens.length - 1;
    // Looking ahead past the end returns the end token.
    return this.#tokens[Math.min(this.#next + ahead, last)] as Token;
  }

  #take(): Token {
    const token = this.#peek();
    this.#next++;
    return token;
  }

  /** Takes the next token if it is of this kind. */
  #accept(kind: string): Token | undefined {
    return this.#peek().kind === kind ? this.#take() : undefined;
  }

  #expect(kind: string): Token {
    const { kind: found, at, text } = this.#peek();
    if (found === kind) return this.#take();
    const wanted = kind === "word" ? "IDENTIFIER" : `'${kind}'`;
    throw new ExpressionSyntaxError(
      at,
      `Syntax error: mismatched input '${text}' expecting ${wanted}`,
    );
  }

  #expr(): Expr {
    if (++this.#depth > MAX_DEPTH) {
      const why = `expression recursion limit exceeded: ${MAX_DEPTH}`;
      throw new ExpressionSyntaxError(this.#peek().at, why);
    }
    const condition = this.#binary(0);
    const mark = this.#accept("?");
    let expr = condition;
    if (mark) {
      const yes = this.#binary(0);
      this.#expect(":");
      expr = operatorCall("_?_:_", mark.at, [condition, yes, this.#expr()]);
    }
    this.#depth--;
    return expr;
  }

  #binary(level: number): Expr {
    const operators = BINARY[level];
    if (!operators) return this.#unary();
    let left = this.#binary(level + 1);
    if (level < LOGIC_LEVELS) return this.#parseLogicalChain(left, level);
    while (operators.includes(this.#peek().kind)) {
      const { kind, at } = this.#take();
      const name = kind === "in" ? "@in" : `_${kind}_`;
      left = operatorCall(name, at, [left, this.#binary(level + 1)]);
    }
    return left;
  }

  /** Combines the operands as a balanced tree, so that thousands of conditions do not nest deeply. */
  #parseLogicalChain(first: Expr, level: number): Expr {
    const [kind = ""] = BINARY[level] ?? [];
    const terms = [first];
    const places: number[] = [];
    while (this.#peek().kind === kind) {
      places.push(this.#take().at);
      terms.push(this.#binary(level + 1));
    }
    const together = (from: number, to: number): Expr => {
      const middle = Math.ceil((from + to) / 2);
      if (to - from <= 1) return terms[from] ?? first;
      const parts = [together(from, middle), together(middle, to)];
      return operatorCall(`_${kind}_`, places[middle - 1] ?? 0, parts);
    };
    return together(0, terms.length);
  }

  #unary(): Expr {
    const { kind, at } = this.#peek();
    if (kind !== "!" && kind !== "-") return this.#member();
    let count = 0;
    while (this.#peek().kind === kind) {
      // The last minus before a number belongs to the number literal.
      if (kind === "-" && this.#peek(1).kind === "number") break;
      this.#take();
      count++;
    }
    const operand = this.#member();
    return count % 2 === 0 ? operand : operatorCall(`${kind}_`, at, [operand]);
  }

  #member(): Expr {
    let expr = this.#primary();
    for (;;) {
      const { kind, at } = this.#peek();
      if (kind === ".") expr = this.#select(expr);
      else if (kind === "[") {
        this.#take();
        const name = this.#accept("?") ? "_[?_]" : "_[_]";
        const index = this.#expr();
        this.#expect("]");
        expr = operatorCall(name, at, [expr, index]);
      } else return expr;
    }
  }

  #select(operand: Expr): Expr {
    const dot = this.#expect(".");
    const isOptional = this.#accept("?") !== undefined;
    const name = this.#fieldName();
    const open = isOptional || name.kind !== "word" ? undefined : this.#accept("(");
    if (open) {
      const args = this.#list(")", () => this.#expr());
      return this.#expandCall({
        kind: "call",
        name: name.text,
        target: operand,
        args,
        at: open.at,
      });
    }
    if (isOptional) {
      const field: Expr = { kind: "literal", value: name.text, at: name.at };
      return operatorCall("_?._", dot.at, [operand, field]);
    }
    return { kind: "select", operand, field: name.text, isTest: false, at: dot.at };
  }

  #fieldName(): Token {
    return this.#accept("quoted word") ?? this.#expect("word");
  }

  #expandCall(call: Call): Expr {
    return expandMacro(call, this.#macros) ?? call;
  }

  /**
   * Parses items separated by commas, up to the closing token. Lists and maps may end with a comma,
   * calls may not.
   */
  #list<T>(close: string, item: () => T): readonly T[] {
    const items: T[] = [];
    if (this.#accept(close)) return items;
    for (;;) {
      items.push(item());
      if (this.#accept(close)) return items;
      this.#expect(",");
      if (close !== ")" && this.#accept(close)) return items;
    }
  }

  #primary(): Expr {
    const { kind, at, text, value } = this.#take();
    if (value !== undefined) {
      if (typeof value === "bigint") return intLiteral(value, at);
      return { kind: "literal", value, at };
    }
    switch (kind) {
      case "true":
      case "false":
        return { kind: "literal", value: kind === "true", at };
      case "null":
        return { kind: "literal", value: null, at };
      case "-":
        return this.#parseNegativeNumber(at);
      case "(": {
        const expr = this.#expr();
        this.#expect(")");
        return expr;
      }
      case "[":
        return { kind: "list", items: this.#list("]", () => this.#item()), at };
      case "{":
        return { kind: "map", entries: this.#list("}", () => this.#entry()), at };
      case ".":
      case "word":
        return this.#parseAfterName(kind === "." ? `.${this.#expect("word").text}` : text, at);
      default:
        throw new ExpressionSyntaxError(
          at,
          `Syntax error: mismatched input '${text}' expecting ${PRIMARY}`,
        );
    }
  }

  #parseNegativeNumber(at: number): Expr {
    const { value } = this.#expect("number");
    if (typeof value === "bigint") return intLiteral(-value, at);
    if (typeof value === "number") return { kind: "literal", value: -value, at };
    throw new ExpressionSyntaxError(at, "invalid uint literal");
  }

  #item(): ListItem {
    const isOptional = this.#accept("?") !== undefined;
    return { isOptional, value: this.#expr() };
  }

  #entry(): Entry {
    const isOptional = this.#accept("?") !== undefined;
    const key = this.#expr();
    const { at } = this.#expect(":");
    return { isOptional, key, value: this.#expr(), at };
  }

  #field(): StructField {
    const isOptional = this.#accept("?") !== undefined;
    const { text } = this.#fieldName();
    const { at } = this.#expect(":");
    return { isOptional, name: text, value: this.#expr(), at };
  }

  /** Parses what follows a name: a variable, a function call, or a new object of a type. */
  #parseAfterName(name: string, at: number): Expr {
    const type = this.#takeTypeNameBefore("{");
    if (type !== undefined) {
      const open = this.#expect("{");
      const fields = this.#list("}", () => this.#field());
      return { kind: "struct", type: `${name}${type}`, fields, at: open.at };
    }
    const open = this.#accept("(");
    if (open) {
      const args = this.#list(")", () => this.#expr());
      return this.#expandCall({ kind: "call", name, target: undefined, args, at: open.at });
    }
    if (RESERVED.has(name)) throw new ExpressionSyntaxError(at, `reserved identifier: ${name}`);
    return { kind: "ident", name, at };
  }

  /** Consumes and returns `.b.C` in `a.b.C{`. Returns undefined if no brace follows the names. */
  #takeTypeNameBefore(brace: string): string | undefined {
    let ahead = 0;
    while (this.#peek(ahead).kind === "." && this.#peek(ahead + 1).kind === "word") ahead += 2;
    if (this.#peek(ahead).kind !== brace) return undefined;
    let names = "";
    for (let i = 0; i < ahead; i++) names += this.#take().text;
    return names;
  }
}

function operatorCall(name: string, at: number, args: readonly Expr[]): Call {
  return { kind: "call", name, target: undefined, args, at };
}

function intLiteral(value: bigint, at: number): Expr {
  if (value >= INT_END || value < -INT_END)
    throw new ExpressionSyntaxError(at, "invalid int literal");
  return { kind: "literal", value, at };
}
