/** Reads YAML that a person has written or pasted, and describes its faults in plain words. Pure. */
import {
  type Document,
  type DocumentOptions,
  isAlias,
  isScalar,
  LineCounter,
  parseAllDocuments,
  parseDocument,
  type ParseOptions,
  type SchemaOptions,
  visit,
} from "yaml";
import { suspiciousCharacterAtKey, suspiciousCharacterNear } from "./foreign-characters.ts";

export type YamlOptions = ParseOptions & DocumentOptions & SchemaOptions;

export interface YamlDocument {
  readonly document: Document;
  /** The line where the content begins. */
  readonly line: number;
  /** The first fault, such as `line 3, column 1: …`. */
  readonly fault: string | undefined;
}

interface YamlProblem {
  /** Position in the text. */
  readonly at: number;
  readonly why: string;
}

/** Parses a file that has one document. Throws a `SyntaxError` with the line and column of a fault. */
export function parseYamlFile(text: string, options: YamlOptions): Document {
  const [first, ...others] = parseYamlDocuments(text, options);
  // A last `---` begins a document without content.
  const second = others.find(
    ({ document: { contents } }) => !isScalar(contents) || contents.source,
  );
  if (first?.fault) throw new SyntaxError(first.fault);
  if (second) throw new SyntaxError(`line ${second.line}: a second document begins, expected one`);
  return first?.document ?? parseDocument(text, { ...options, logLevel: "error" });
}

/** `firstLine` is the number of the text's first line within its file. */
export function parseYamlDocuments(
  written: string,
  options: YamlOptions,
  firstLine = 1,
): readonly YamlDocument[] {
  // YAML allows a single carriage return as newline, and a byte-order mark before each document.
  // The library does not.
  const text = written.replaceAll(/\r(?!\n)/g, "\n").replaceAll(/^\uFEFF/gm, "");
  const lineCounter = new LineCounter();
  const documents = parseAllDocuments(text, {
    ...options,
    lineCounter,
    strict: false, // Go's parsers need no space before a comment.
    prettyErrors: false,
    logLevel: "error", // Warnings would quote the text on standard error.
  });
  const lineOf = (at: number): number => lineCounter.linePos(at).line + firstLine - 1;
  return Array.from(documents, (document) => {
    const found = findYamlProblem(document, text);
    const fault =
      found &&
      `line ${lineOf(found.at)}, column ${lineCounter.linePos(found.at).col}: ${found.why}`;
    return { document, line: lineOf(document.contents?.range[0] ?? 0), fault };
  });
}

/** The first fault of a document that was parsed from `text`. Undefined if it has none. */
function findYamlProblem(document: Document, text: string): YamlProblem | undefined {
  const [error] = document.errors;
  if (!error)
    return (
      suspiciousCharacterAtKey(document, text) ??
      findUnresolvedAlias(document, text) ??
      findTagAlone(document)
    );
  const [at] = error.pos;
  const help = HELP.find(([pattern]) => pattern.test(error.message))?.[1] ?? "";
  const why = `${withoutQuotedYaml(error.message).replaceAll(/\s+/g, " ")}${help}`;
  return suspiciousCharacterNear(text, at) ?? { at, why };
}

const HELP: readonly (readonly [message: RegExp, help: string])[] = [
  [/^Tabs are not allowed/, ": write spaces"],
  [/sufficiently indented/, ": indent each line inside the brackets deeper than its key"],
  [/^Missing closing .quote/, ": close the text, and indent its further lines deeper than its key"],
];

/**
 * Removes quoted input from a message of the library. The quoted text may be a password that begins
 * with `|` or `!`.
 */
export function withoutQuotedYaml(message: string): string {
  if (message.startsWith("json: ")) return message; // Our own message about infinite numbers.
  return message
    .replace(/(?<=[a-z)]|YAML): [\s\S]*|(?<=^Invalid escape sequence)[\s\S]*/, "")
    .replace(/^The \S+ tag has/, "A tag has");
}

/** Files that are merged give a meaning to two tags. */
const UNKNOWN_TAG = /^!(?!reset$|override$)./;

/** Finds a value such as `!secret`. YAML reads it as an unknown tag, and the value as empty. */
function findTagAlone(document: Document): YamlProblem | undefined {
  let fault: YamlProblem | undefined;
  if (!document.warnings.some(({ code }) => code === "TAG_RESOLVE_FAILED")) return fault;
  visit(document, {
    Scalar: (_key, { tag = "", range }) => {
      const [start, end] = range ?? [0, 1];
      if (start !== end || !UNKNOWN_TAG.test(tag)) return undefined;
      fault = { at: start, why: "a tag has no value: quote a text that begins with !" };
      return visit.BREAK;
    },
  });
  return fault;
}

/** Finds an alias without an anchor. The library would report its name, but not its place. */
function findUnresolvedAlias(document: Document, text: string): YamlProblem | undefined {
  let fault: YamlProblem | undefined;
  if (!text.includes("*")) return fault;
  const anchors = new Set<string | undefined>();
  visit(document, {
    Node: (_key, node) => {
      if (!isAlias(node)) return void anchors.add(node.anchor);
      if (anchors.has(node.source)) return undefined;
      const why = "Unresolved alias: set its anchor before it, or quote a text that begins with *";
      fault = { at: node.range?.[0] ?? 0, why };
      return visit.BREAK;
    },
  });
  return fault;
}
