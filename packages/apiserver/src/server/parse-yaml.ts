/**
 * Parses a YAML body with one document into its JSON value.
 *
 * Maps and lists as keys are refused, like in Kubernetes' conversion to JSON. Their text form could
 * become extremely long, because each nested key is written within the outer one.
 */
import { KUBERNETES_YAML } from "@sagong/api/codec/kubernetes-yaml";
import { type YamlExcess, exceededYamlLimit, type YamlLimits } from "@sagong/api/codec/yaml-limits";
import { compareText, errorText } from "@sagong/base";
import { withoutQuotedYaml } from "@sagong/base/yaml";
import { type Document, isScalar, LineCounter, parseDocument, visit } from "yaml";

export interface ParsedYaml {
  /** Keys are sorted, like in Kubernetes' conversion to JSON. */
  readonly value: unknown;
  /** For example `line 10: key "paused" already set in map`, for strict validation. */
  readonly duplicates: readonly string[];
}

/** The message begins with `yaml: `. */
export class YamlSyntaxError extends Error {
  override readonly name: string = "YamlSyntaxError";
}

/** Maximum number of aliases. Nested aliases could expand a small body without limit. */
const MAX_ALIASES = 100;

/**
 * Limits that bound the parsing time, because no other request runs meanwhile. The largest valid
 * object stays below them.
 */
const LIMITS: YamlLimits = { maxAliases: 1_000, maxTokens: 500_000 };

/** Error texts, those of go-yaml if it has them. */
const EXCESSES: Readonly<Record<YamlExcess, string>> = {
  depth: "exceeded max depth",
  maxAliases: "document contains excessive aliasing",
  maxTokens: `more than ${LIMITS.maxTokens} tokens: such a text is read as JSON only`,
};

/** Throws `YamlSyntaxError`. */
export function parseYaml(text: string): ParsedYaml {
  const excess = exceededYamlLimit(text, LIMITS);
  if (excess) throw new YamlSyntaxError(`yaml: ${EXCESSES[excess]}`);
  return withoutStacks(() => parse(text));
}

/**
 * Runs the parser without stack traces. The library creates an error for each error in the text, of
 * which only one is reported, and the stacks would take most of the time.
 */
function withoutStacks<T>(run: () => T): T {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    return run();
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

function parse(text: string): ParsedYaml {
  const lineCounter = new LineCounter();
  try {
    const document = parseDocument(text, {
      ...KUBERNETES_YAML,
      uniqueKeys: false,
      lineCounter,
      prettyErrors: false,
    });
    const [error] = document.errors;
    if (error) {
      const { line } = lineCounter.linePos(error.pos[0]);
      throw new YamlSyntaxError(`yaml: line ${line}: ${withoutQuotedYaml(error.message)}`);
    }
    const duplicates: { readonly line: number; readonly key: unknown }[] = [];
    visit(document, {
      Map: (_key, node) => {
        const seen = new Set<unknown>();
        for (const { key } of node.items) {
          if (!isScalar(key)) throw new YamlSyntaxError("yaml: a key is a collection or an alias");
          const { line } = lineCounter.linePos(key.range?.[0] ?? 0);
          if (seen.has(key.value)) duplicates.push({ line, key: key.value });
          seen.add(key.value);
        }
      },
    });
    const value = valueOf(document);
    const texts = duplicates
      .toSorted((a, b) => a.line - b.line)
      .map(({ line, key }) => `line ${line}: key ${JSON.stringify(key)} already set in map`);
    return { value: sorted(value), duplicates: texts };
  } catch (error) {
    if (error instanceof YamlSyntaxError) throw error;
    // The library is recursive, so deeply nested text can exhaust the stack.
    if (error instanceof RangeError) throw new YamlSyntaxError(`yaml: ${error.message}`);
    throw error;
  }
}

/** Converts the document. Here the library reports too many aliases and merges of values that are not maps. */
function valueOf(document: Document): unknown {
  try {
    return document.toJS({ maxAliasCount: MAX_ALIASES });
  } catch (error) {
    throw new YamlSyntaxError(`yaml: ${withoutQuotedYaml(errorText(error))}`);
  }
}

function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted);
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).toSorted(([a], [b]) => compareText(a, b));
  return Object.fromEntries(entries.map(([key, item]) => [key, sorted(item)]));
}
