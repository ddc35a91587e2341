/** Reads YAML that a person has written or pasted, and describes its faults in plain words. Pure. */
import {
  type Document,
  type DocumentOptions,
  isAlias,
  LineCounter,
  parseDocument,
  type ParseOptions,
  type SchemaOptions,
  visit,
} from "yaml";
import { suspiciousCharacterAtKey, suspiciousCharacterNear } from "./foreign-characters.ts";

export interface YamlProblem {
  /** Position in the text. */
  readonly at: number;
  readonly why: string;
}

/** Parses a file that has one document. Throws a `SyntaxError` with the line and column of a fault. */
export function parseYamlFile(
  written: string,
  options: ParseOptions & DocumentOptions & SchemaOptions,
): Document {
  const text = normalizeYamlText(written);
  const lineCounter = new LineCounter();
  const document = parseDocument(text, {
    ...options,
    lineCounter,
    prettyErrors: false,
    logLevel: "error",
  });
  const fault = findYamlProblem(document, text);
  if (!fault) return document;
  const { line, col } = lineCounter.linePos(fault.at);
  throw new SyntaxError(`line ${line}, column ${col}: ${fault.why}`);
}

/**
 * Normalizes details that YAML allows but the library does not support: a single carriage return as
 * newline, and a byte-order mark at the beginning of each document, as in concatenated files.
 */
export function normalizeYamlText(text: string): string {
  return text.replaceAll(/\r(?!\n)/g, "\n").replaceAll(/^\uFEFF/gm, "");
}

/** The first fault of a document that was parsed from `text`. Undefined if it has none. */
export function findYamlProblem(document: Document, text: string): YamlProblem | undefined {
  const [error] = document.errors;
  if (!error)
    return (
      suspiciousCharacterAtKey(document, text) ??
      findUnresolvedAlias(document, text) ??
      findTagAlone(document)
    );
  const [at] = error.pos;
  if (error.code === "MULTIPLE_DOCS") return { at, why: "a second document begins, expected one" };
  const help = error.code === "TAB_AS_INDENT" ? ": write spaces" : "";
  const why = `${withoutQuotedYaml(error.message).replaceAll(/\s+/g, " ")}${help}`;
  return suspiciousCharacterNear(text, at) ?? { at, why };
}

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
