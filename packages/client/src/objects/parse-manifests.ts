/** Parses a manifest file into objects. Accepts YAML documents, JSON and lists of objects. Pure. */
import type { KubeObject } from "@sagong/api";
import { KUBERNETES_YAML, writeJson } from "@sagong/api/codec";
import { isRecord } from "@sagong/base";
import type { Document } from "yaml";
import { ForeignDocumentError, ObjectError } from "./object-error.ts";
import { documentValue, type DocumentLocation, readDocuments } from "./read-documents.ts";

export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly object: KubeObject;
  /** File name, or STDIN. */
  readonly source: string;
  /** Position in the file: `line 7` or `document 2, line 7`. */
  readonly place: string;
}

/** A parsed document or list item, or its error. */
export type ParsedManifest = Manifest | ObjectError;

/** Empty documents are ignored. */
export function parseManifests(text: string, source: string): readonly ParsedManifest[] {
  return readDocuments(text, source, KUBERNETES_YAML).flatMap((read) =>
    read instanceof ObjectError
      ? [read]
      : manifestsOf(read.document, { source, place: read.place }),
  );
}

/** Parses a manifest that a program has created: one object, or a list. */
export function readManifest(value: unknown, source: string): readonly ParsedManifest[] {
  return flattenLists(value, { source, place: "object" });
}

function manifestsOf(document: Document, place: DocumentLocation): readonly ParsedManifest[] {
  const value = documentValue(document, place);
  if (value instanceof ObjectError) return [value];
  if (value === null || value === undefined) return [];
  return flattenLists(value, place);
}

function flattenLists(value: unknown, place: DocumentLocation): readonly ParsedManifest[] {
  const faultText = (what: string): string => `cannot use ${place.source}: ${place.place}: ${what}`;
  const fault = (what: string): readonly ObjectError[] => [new ObjectError(faultText(what))];
  if (!isRecord(value)) return fault("expected an object with apiVersion and kind");
  const { apiVersion, kind, items, metadata = {} } = value;
  if (apiVersion === undefined && kind === undefined)
    return [new ForeignDocumentError(faultText("apiVersion not set"), value)];
  for (const [field, found] of Object.entries({ apiVersion, kind })) {
    if (found === undefined || found === null || found === "") return fault(`${field} not set`);
    if (typeof found !== "string") {
      return fault(`${field} is ${writeJson(found)}, expected a string`);
    }
  }
  if (typeof apiVersion !== "string" || typeof kind !== "string") return fault("no type");
  if (kind.endsWith("List") && (items === null || Array.isArray(items))) {
    return (items ?? []).flatMap((item: unknown, at) =>
      flattenLists(isRecord(item) ? withKind(item, { apiVersion, kind }) : item, {
        ...place,
        place: `${place.place}, items[${at}]`,
      }),
    );
  }
  if (!isRecord(metadata)) return fault("metadata is not a mapping");
  if (!isRecord(metadata["annotations"] ?? {}))
    return fault("metadata.annotations is not a mapping");
  for (const field of ["name", "namespace", "generateName"]) {
    const found = metadata[field];
    if (found !== undefined && found !== null && typeof found !== "string") {
      return fault(`metadata.${field} is ${writeJson(found)}, expected a string`);
    }
  }
  return [{ apiVersion, kind, object: { ...value, metadata }, ...place }];
}

/** Adds the kind to the items of a typed list such as PodList, whose items may omit it. */
function withKind(
  item: Readonly<Record<string, unknown>>,
  list: { readonly apiVersion: string; readonly kind: string },
): Readonly<Record<string, unknown>> {
  if (list.kind === "List") return item;
  return { apiVersion: list.apiVersion, kind: list.kind.slice(0, -"List".length), ...item };
}
