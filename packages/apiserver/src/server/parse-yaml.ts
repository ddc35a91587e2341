/** Parses a YAML body with one document into its JSON value, in steps. */
import { runWithoutPauses, type Steps } from "@sagong/api";
import { checkTreeSize, YamlDepthCounter } from "@sagong/api/codec";
import { MAX_YAML_DEPTH_LEVELS, MAX_YAML_TOKENS, tooManyError } from "@sagong/api/limits";
import { withoutQuotedYaml } from "@sagong/base/yaml";
import { type CST, Lexer, LineCounter, Parser } from "yaml";
import { composeYaml } from "./compose-yaml.ts";
import { YamlSyntaxError, YamlConverter } from "./yaml-value.ts";

export interface ParsedYaml {
  /** Keys are sorted, like in Kubernetes' conversion to JSON. */
  readonly value: unknown;
  /**
   * The duplicate keys, for strict validation. Example: `line 10: key "paused" already set in map`.
   */
  readonly duplicates: readonly string[];
}

const TOKENS_PER_STEP = 1_000;

/** Throws `YamlSyntaxError`, or `ApiError` if the text exceeds a size limit. */
export function parseYaml(text: string): ParsedYaml {
  return runWithoutPauses(parseYamlInSteps(text));
}

/** Like `parseYaml()`, but works in steps. */
export function* parseYamlInSteps(text: string): Steps<ParsedYaml> {
  const lines = new LineCounter();
  const tokens = yield* parseTokens(yield* lex(text), lines);
  yield;
  const { contents, cutItems, error, secondOffset } = yield* composeYaml(tokens, text.length);
  const refusal = (offset: number, why: string): Error =>
    new YamlSyntaxError(`yaml: line ${lines.linePos(offset).line}: ${why}`);
  if (error) throw refusal(error.pos[0], withoutQuotedYaml(error.message));
  if (secondOffset !== undefined)
    throw refusal(secondOffset, "the body contains multiple documents, expected one");
  yield;
  const values = new YamlConverter(cutItems);
  const value = values.of(contents);
  yield;
  // Aliases can repeat long texts, and nest one deep value in another.
  checkTreeSize(value, "the body with its aliases");
  const duplicates = values.duplicates.map(
    ({ key, offset }) =>
      `line ${lines.linePos(offset).line}: key ${JSON.stringify(key)} already set in map`,
  );
  return { value, duplicates };
}

/** Splits the text, and checks the limits before anything is parsed. */
function* lex(text: string): Steps<readonly string[]> {
  const measure = new YamlDepthCounter();
  const words: string[] = [];
  for (const word of new Lexer().lex(text)) {
    measure.add(word);
    if (measure.isTooDeep)
      throw new YamlSyntaxError(
        `yaml: exceeded max depth: limit is ${MAX_YAML_DEPTH_LEVELS} levels`,
      );
    if (measure.tokens > MAX_YAML_TOKENS)
      throw tooManyError("the body", MAX_YAML_TOKENS, "tokens of YAML: send it as JSON");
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
