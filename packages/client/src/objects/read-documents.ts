/**
 * Reads the YAML documents of a file, including streams of JSON objects. Each document has its
 * position or an error. Pure.
 */
import { isYamlTooDeep, type YamlOptions } from "@sagong/api/codec";
import { errorText } from "@sagong/base";
import { normalizeYamlText, findYamlProblem } from "@sagong/base/yaml";
import { type Document, LineCounter, parseAllDocuments } from "yaml";
import { splitJsonStream, type TextPart } from "./json-stream.ts";
import { ObjectError } from "./object-error.ts";

export interface DocumentLocation {
  readonly source: string;
  /** For example `line 7` or `document 2, line 7`. */
  readonly place: string;
}

export interface ParsedDocument extends DocumentLocation {
  readonly document: Document;
}

export function readDocuments(
  text: string,
  source: string,
  options: YamlOptions,
): readonly (ParsedDocument | ObjectError)[] {
  if (isYamlTooDeep(text))
    return [new ObjectError(`cannot parse ${source}: it is nested too deep`)];
  const documents = splitJsonStream(normalizeYamlText(text)).flatMap((part) =>
    documentsOf(part, options),
  );
  return documents.map(({ document, lineOf, text: part }, at) => {
    const place = documents.length > 1 ? `document ${at + 1}, ` : "";
    const fault = findYamlProblem(document, part);
    if (fault) {
      const { line, col } = lineOf(fault.at);
      return new ObjectError(
        `cannot parse ${source}: ${place}line ${line}, column ${col}: ${fault.why}`,
      );
    }
    const { line } = lineOf(document.contents?.range?.[0] ?? 0);
    return { document, source, place: `${place}line ${line}` };
  });
}

/** The document's value with resolved aliases. */
export function documentValue(document: Document, { source, place }: DocumentLocation): unknown {
  try {
    return document.toJS({ maxAliasCount: MAX_ALIASES });
  } catch (error) {
    return new ObjectError(`cannot parse ${source}: ${place}: ${errorText(error)}`);
  }
}

/** Limits aliases, because nested ones could expand to gigabytes ("billion laughs"). */
const MAX_ALIASES = 1_000;

interface LocatedDocument {
  /** The complete text that was parsed together. */
  readonly text: string;
  readonly document: Document;
  readonly lineOf: (offset: number) => { readonly line: number; readonly col: number };
}

function documentsOf({ text, lines }: TextPart, options: YamlOptions): readonly LocatedDocument[] {
  const lineCounter = new LineCounter();
  const documents = parseAllDocuments(text, {
    ...options,
    lineCounter,
    prettyErrors: false,
    logLevel: "error", // Warnings would quote the text on standard error.
  });
  const lineOf = (offset: number) => {
    const { line, col } = lineCounter.linePos(offset);
    return { line: line + lines, col };
  };
  // For an empty text, the library returns an empty array without the properties of documents.
  return [...documents].map((document) => ({ text, document, lineOf }));
}
