/**
 * Reads the YAML documents of a file, including streams of JSON objects. Each document has its
 * position or an error. Pure.
 */
import { isYamlTooDeep } from "@sagong/api/codec";
import { errorText } from "@sagong/base";
import { parseYamlDocuments, type YamlOptions } from "@sagong/base/yaml";
import type { Document } from "yaml";
import { splitJsonStream } from "./json-stream.ts";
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
  const documents = splitJsonStream(text).flatMap((part) =>
    parseYamlDocuments(part.text, options, part.lines + 1),
  );
  return documents.map(({ document, line, fault }, at) => {
    const place = documents.length > 1 ? `document ${at + 1}, ` : "";
    return fault
      ? new ObjectError(`cannot parse ${source}: ${place}${fault}`)
      : { document, source, place: `${place}line ${line}` };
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
