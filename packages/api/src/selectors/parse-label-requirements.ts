/**
 * Parses label selectors with the messages of apimachinery's `labels.Parse`, which clients know:
 *
 *   selector    = [ requirement { "," requirement } ]
 *   requirement = key | "!" key | key ( "=" | "==" | "!=" | "<" | ">" ) [ value ]
 *               | key ( "in" | "notin" ) "(" [ value ] { "," [ value ] } ")"
 *
 * Spaces only separate tokens. `in` and `notin` can also be keys and values.
 */
import { badRequest } from "../api-status.ts";
import { parseInt64 } from "../meta/int64.ts";
import { labelValueErrors, qualifiedNameErrors } from "../meta/names.ts";
import type { LabelRequirement } from "./label-requirement.ts";

/** Parses the text. Throws `ApiError` BadRequest. */
export function parseLabelRequirements(text: string): readonly LabelRequirement[] {
  return new Parser(text).parseRequirements();
}

const TOKENS = /[!=]=|[=!(),<>]|[^ \t\r\n=!(),<>]+/g;
/** The token after the last one. */
const END = "";

const OPERATORS: Readonly<Record<string, LabelRequirement["operator"]>> = {
  in: "in",
  notin: "notin",
  "=": "in",
  "==": "in",
  "!=": "notin",
  ">": "gt",
  "<": "lt",
};

class Parser {
  readonly #tokens: readonly string[];
  #at = 0;

  constructor(text: string) {
    this.#tokens = text.match(TOKENS) ?? [];
  }

  parseRequirements(): readonly LabelRequirement[] {
    const found: LabelRequirement[] = [];
    let expected = "!, identifier, or 'end of string'";
    while (found.length > 0 || this.#peek() !== END) {
      if (this.#peek() !== "!" && !isIdentifier(this.#peek()))
        throw this.#unexpectedTokenError(expected);
      found.push(this.#parseRequirement());
      if (this.#peek() === END) break;
      if (this.#peek() !== ",") throw this.#unexpectedTokenError("',' or 'end of string'");
      this.#next();
      expected = "identifier after ','";
    }
    return found;
  }

  #parseRequirement(): LabelRequirement {
    const isNegated = this.#peek() === "!";
    if (isNegated) this.#next();
    const key = this.#identifier();
    const errors = qualifiedNameErrors(key);
    // Kubernetes' message has `<nil>` in place of a field here.
    if (errors.length > 0)
      throw requirementError(invalidValueText("<nil>", key, errors.join("; ")));
    if (isNegated) return { key, operator: "!", values: [] };
    if (this.#peek() === END || this.#peek() === ",")
      return { key, operator: "exists", values: [] };
    const sign = this.#peek();
    const operator = Object.hasOwn(OPERATORS, sign) ? OPERATORS[sign] : undefined;
    if (!operator) throw this.#unexpectedTokenError("in, notin, =, ==, !=, gt, lt", REQUIREMENT);
    this.#next();
    const values = sign === "in" || sign === "notin" ? this.#parseValues() : [this.#parseValue()];
    checkValues({ key, operator, values });
    return { key, operator, values };
  }

  /** Parses the value after `=`, `==`, `!=`, `<` or `>`. It may be empty. */
  #parseValue(): string {
    return this.#peek() === END || this.#peek() === "," ? "" : this.#identifier();
  }

  #parseValues(): readonly string[] {
    if (this.#peek() !== "(") throw requirementError(`found '${this.#peek()}' expected: '('`);
    this.#next();
    const values = new Set<string>();
    let expected = "',', ')' or identifier";
    for (;;) {
      const hasValue = isIdentifier(this.#peek());
      values.add(hasValue ? this.#next() : "");
      if (this.#peek() === ")") break;
      if (hasValue) expected = "',' or ')'";
      if (this.#peek() !== ",") throw this.#unexpectedTokenError(expected, REQUIREMENT);
      this.#next();
      expected = "',', or identifier";
    }
    this.#next();
    return [...values].toSorted();
  }

  #identifier(): string {
    if (!isIdentifier(this.#peek())) throw this.#unexpectedTokenError("identifier", REQUIREMENT);
    return this.#next();
  }

  #peek(): string {
    return this.#tokens[this.#at] ?? END;
  }

  #next(): string {
    const token = this.#peek();
    this.#at++;
    return token;
  }

  #unexpectedTokenError(expected: string, context = ""): Error {
    return badRequest(`${context}found '${this.#peek()}', expected: ${expected}`);
  }
}

const REQUIREMENT = "unable to parse requirement: ";

function requirementError(why: string): Error {
  return badRequest(`${REQUIREMENT}${why}`);
}

function isIdentifier(token: string): boolean {
  return token !== END && !/^[=!(),<>]/.test(token);
}

function checkValues({ key, operator, values }: LabelRequirement): void {
  const errors: string[] = [];
  for (const [i, value] of values.entries()) {
    if ((operator === "gt" || operator === "lt") && parseInt64(value) === undefined) {
      const why = "for 'Gt', 'Lt' operators, the value must be an integer";
      errors.push(invalidValueText(`values[${i}]`, value, why));
    }
    const why = labelValueErrors(value);
    if (why.length > 0)
      errors.push(invalidValueText(`values[${i}][${key}]`, value, why.join("; ")));
  }
  const [first, ...others] = errors;
  if (first !== undefined)
    throw requirementError(others.length === 0 ? first : `[${errors.join(", ")}]`);
}

function invalidValueText(field: string, value: string, why: string): string {
  return `${field}: Invalid value: ${JSON.stringify(value)}: ${why}`;
}
