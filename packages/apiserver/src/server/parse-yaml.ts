/** Parses a YAML body with one document into its JSON value, in steps. */
import { runAtOnce, type Steps } from "@sagong/api";
import { checkTree, KUBERNETES_YAML, YamlMeasure } from "@sagong/api/codec";
import { MAX_YAML_DEPTH_LEVELS, MAX_YAML_TOKENS, tooMany } from "@sagong/api/limits";
import { withoutQuotedYaml } from "@sagong/base/yaml";
import { Composer, type CST, type Document, Lexer, LineCounter, Parser } from "yaml";
import { YamlSyntaxError, YamlValues } from "./yaml-value.js";

export interface ParsedYaml {
  /** Keys are sorted, like in Kubernetes' conversion to JSON. */
  readonly value: unknown;
  /**
   * The duplicate keys, for strict validation. Example: `line 10: key "paused" already set in map`.
   */
  readonly duplicates: readonly string[];
}

const TOKENS_PER_STEP = 1_000;

/** Throws `YamlSyntaxError`, or `ApiError` past a limit of the size. */
export function parseYaml(text: string): ParsedYaml {
  return runAtOnce(parseYamlInSteps(text));
}

/** Like `parseYaml()`, but works in steps. */
export function* parseYamlInSteps(text: string): Steps<ParsedYaml> {
  const lines = new LineCounter();
  const tokens = yield* parseTokens(yield* lex(text), lines);
  yield;
  const document = compose(tokens, { length: text.length, lines });
  yield;
  const values = new YamlValues();
  const value = values.of(document?.contents);
  // Aliases can repeat long texts, and nest one deep value in another.
  checkTree(value, "the body with its aliases");
  const duplicates = values.duplicates.map(
    ({ key, offset }) =>
      `line ${lines.linePos(offset).line}: key ${JSON.stringify(key)} already set in map`,
  );
  return { value, duplicates };
}

/** Splits the text, and checks the limits before anything is parsed. */
function* lex(text: string): Steps<readonly string[]> {
  const measure = new YamlMeasure();
  const words: string[] = [];
  for (const word of new Lexer().lex(text)) {
    measure.add(word);
    if (measure.isTooDeep)
      throw new YamlSyntaxError(
        `yaml: exceeded max depth: limit is ${MAX_YAML_DEPTH_LEVELS} levels`,
      );
    if (measure.tokens > MAX_YAML_TOKENS)
      throw tooMany("the body", MAX_YAML_TOKENS, "tokens of YAML: send it as JSON");
    if (words.push(word) % TOKENS_PER_STEP === 0) yield;
  }
  return words;
}

function* parseTokens(words: readonly string[], lines: LineCounter): Steps<readonly CST.Token[]> {
  const parser = new Parser(lines.addNewLine);
  lines.addNewLine(0);
  const tokens: CST.Token[] = [];
  for (const [index, word] of words.entries()) {
    tokens.push(...parser.next(word));
    if (index % TOKENS_PER_STEP === 0) yield;
  }
  return [...tokens, ...parser.end()];
}

function compose(
  tokens: readonly CST.Token[],
  { length, lines }: { readonly length: number; readonly lines: LineCounter },
): Document | undefined {
  const composer = new Composer({ ...KUBERNETES_YAML, uniqueKeys: false });
  const refusal = (offset: number, why: string): Error =>
    new YamlSyntaxError(`yaml: line ${lines.linePos(offset).line}: ${why}`);
  // The library creates an error for each error in the text, of which only one is reported. Their
  // stack traces would take most of the time.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    const [document, second] = composer.compose(tokens, true, length);
    const [error] = document?.errors ?? [];
    if (error) throw refusal(error.pos[0], withoutQuotedYaml(error.message));
    if (second)
      throw refusal(second.range[0], "the body contains multiple documents, expected one");
    return document;
  } catch (error) {
    // The library is recursive, so deeply nested text can exhaust the stack.
    if (error instanceof RangeError) throw new YamlSyntaxError(`yaml: ${error.message}`);
    throw error;
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}
