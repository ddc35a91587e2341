/**
 * Parses a YAML or JSON file for an import, and keeps each scalar as its original text. Only code
 * that knows a field can decide whether `1.10` is a number. Pure.
 */
import { documentValue, ObjectError, readDocuments } from "@sagong/client/objects";
import { type Document, isMap, isScalar, visit } from "yaml";
import { ImportError } from "./source/import-error.js";
import { REPLACED, type SourceTree } from "./source/source-tree.js";

/** The first document with content; null if there is none. Throws `ImportError`. */
export function parseSourceTree(text: string, source: string): SourceTree {
  const trees = readDocuments(text, source, { version: "1.2", merge: true }).flatMap((read) => {
    if (read instanceof ObjectError) throw new ImportError(read.message);
    withWrittenScalars(read.document);
    const value = documentValue(read.document, read);
    if (value instanceof ObjectError) throw new ImportError(value.message);
    return value === null || value === undefined ? [] : [value as SourceTree]; // Contains only texts, lists and maps.
  });
  if (trees.length > 1) {
    throw new ImportError(`${source} holds ${trees.length} documents, expected one`);
  }
  return trees[0] ?? null;
}

function withWrittenScalars(document: Document): void {
  visit(document, {
    Scalar: (key, node) => {
      if (key === "key" || node.value === null) return;
      if (typeof node.value !== "string") node.value = node.source ?? JSON.stringify(node.value);
    },
    Map: (_key, node) => {
      // Compose's tags for values that are not merged with those of an earlier file.
      const marked = node.items.filter(({ value }) => {
        const tag = typeof value === "object" && value !== null && "tag" in value ? value.tag : "";
        if (tag === "!reset") return true;
        return tag === "!override";
      });
      if (marked.length === 0) return;
      const names = marked.map(({ key }) => String(isScalar(key) ? key.value : key));
      for (const pair of marked) {
        const { value } = pair;
        const isReset =
          typeof value === "object" && value !== null && "tag" in value && value.tag === "!reset";
        if (isReset) pair.value = null;
      }
      if (isMap(node)) node.set(REPLACED, names);
    },
  });
}
