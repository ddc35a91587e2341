/** Reads YAML that a person has written or pasted, and describes its faults in plain words. Pure. */
import {
  type Document,
  type DocumentOptions,
  LineCounter,
  parseDocument,
  type ParseOptions,
  type SchemaOptions,
} from "yaml";
import { foreignCharacterAtKey, foreignCharacterNear } from "./foreign-characters.js";

export interface YamlFault {
  /** Position in the text. */
  readonly at: number;
  readonly why: string;
}

/** Parses a file that has one document. Throws a `SyntaxError` with the line and column of a fault. */
export function parseYamlFile(
  written: string,
  options: ParseOptions & DocumentOptions & SchemaOptions,
): Document {
  const text = unifyYamlText(written);
  const lineCounter = new LineCounter();
  const document = parseDocument(text, {
    ...options,
    lineCounter,
    prettyErrors: false,
    logLevel: "error",
  });
  const fault = yamlFaultOf(document, text);
  if (!fault) return document;
  const { line, col } = lineCounter.linePos(fault.at);
  throw new SyntaxError(`line ${line}, column ${col}: ${fault.why}`);
}

/**
 * Normalizes details that YAML allows but the library does not support: a single carriage return as
 * newline, and a byte-order mark at the beginning of each document, as in concatenated files.
 */
export function unifyYamlText(text: string): string {
  return text.replaceAll(/\r(?!\n)/g, "\n").replaceAll(/^\uFEFF/gm, "");
}

/** The first fault of a document that was parsed from `text`. Undefined if it has none. */
export function yamlFaultOf(document: Document, text: string): YamlFault | undefined {
  const [error] = document.errors;
  if (!error) return foreignCharacterAtKey(document, text);
  const [at] = error.pos;
  if (error.code === "MULTIPLE_DOCS") return { at, why: "a second document begins, expected one" };
  const help = error.code === "TAB_AS_INDENT" ? ": write spaces" : "";
  const why = `${error.message.replaceAll(/\s+/g, " ")}${help}`;
  return foreignCharacterNear(text, at) ?? { at, why };
}
