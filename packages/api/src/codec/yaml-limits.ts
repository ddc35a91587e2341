/**
 * Measures a YAML text before it is parsed. The `yaml` library is recursive, so a text full of
 * brackets can exhaust the stack. If that happens inside a regular expression, V8 ends the process.
 * The library's lexer does not have this problem, so this module measures the lexer's tokens.
 */
import { Lexer } from "yaml";
import { MAX_YAML_DEPTH_LEVELS } from "../limits.ts";

/**
 * Tokens that the lexer adds: before documents and scalars, and after flow collections. Also the
 * byte-order mark.
 */
const MARKS: ReadonlySet<string> = new Set(["\u0002", "\u0018", "\u001F", "\uFEFF"]);

/** In a long text, this many characters take as long to parse as one token. */
const CHARACTERS_PER_TOKEN = 16;

export function isYamlTooDeep(text: string): boolean {
  const measure = new YamlDepthCounter();
  for (const token of new Lexer().lex(text)) {
    measure.add(token);
    if (measure.isTooDeep) return true;
  }
  return false;
}

export class YamlDepthCounter {
  /** The number of words, punctuation marks, spaces and lines. They determine the parse time. */
  tokens = 0;
  #brackets = 0;
  /**
   * The indentation of the current line. In block style, each level takes at least one column.
   * Undefined once the indentation has ended.
   */
  #columns: number | undefined = 0;
  #last = "";

  get isTooDeep(): boolean {
    return this.#brackets > MAX_YAML_DEPTH_LEVELS || (this.#columns ?? 0) >= MAX_YAML_DEPTH_LEVELS;
  }

  /** Takes the next token of the lexer. */
  add(token: string): void {
    this.tokens += 1 + Math.floor(token.length / CHARACTERS_PER_TOKEN);
    for (let at = token.indexOf("\n", 2); at >= 0; at = token.indexOf("\n", at + 1)) this.tokens++;
    if (token === "[" || token === "{") this.#brackets++;
    else if (token === "]" || token === "}") this.#brackets = Math.max(0, this.#brackets - 1);
    if (token === "\n" || token === "\r\n") this.#columns = 0;
    else if (this.#columns !== undefined && /^(?:[-?:]|[ \t]+)$/.test(token)) {
      // The space after a dash belongs to the dash.
      this.#columns += /^[-?:]$/.test(this.#last) ? token.length - 1 : token.length;
    } else if (!MARKS.has(token)) this.#columns = undefined;
    this.#last = token;
  }
}
