/** JSON, and two human-readable formats derived from it: indented JSON and YAML. */
import {
  escapeHtmlCharacters,
  KUBERNETES_YAML,
  type ObjectType,
  readJson,
  writeJson,
} from "@sagong/api/codec";
import { BoundedMap, encodeUtf8 } from "@sagong/base";
import { stringify } from "yaml";
import {
  type ListParts,
  type Media,
  type Parts,
  type StreamMedia,
  type Tree,
  TURN,
} from "./media.ts";
import { yamlBytes } from "./yaml-parts.ts";

const MAX_HEADS = 10_000;
/** Cache of encoded prefixes: one per object kind and per event type. There are only a few. */
const HEADS = new BoundedMap<string, Uint8Array>(MAX_HEADS);
const COMMA = encodeUtf8(",");
const END = encodeUtf8("}");
const EVENT_END = encodeUtf8("}\n");
const LIST_END = encodeUtf8("]}");

export const JSON_MEDIA: StreamMedia = {
  contentType: "application/json",
  streamContentType: "application/json",
  bodyName: "json",
  body: (_type, value) => encodeUtf8(escapeHtmlCharacters(writeJson(value))),
  object: objectParts,
  event: (type, object) => [
    HEADS.getOrInsertComputed(`{"type":${JSON.stringify(type)},"object":`, encodeUtf8),
    ...object,
    EVENT_END,
  ],
  *list({ type, head, itemsName, items, itemType }) {
    yield encodeUtf8(
      `${writeJson({ ...type, ...head }).slice(0, -1)},${JSON.stringify(itemsName)}:[`,
    );
    let isFirst = true;
    for (const item of items()) {
      if (!isFirst) yield COMMA;
      isFirst = false;
      if (itemType) yield* objectParts(itemType, item);
      else yield item;
    }
    yield LIST_END;
  },
};

/** `kind` and `apiVersion` come first, like in Go's output. */
function objectParts({ kind, apiVersion }: ObjectType, body: Uint8Array): Parts {
  const head = `{"kind":${JSON.stringify(kind)},"apiVersion":${JSON.stringify(apiVersion)}`;
  return body.length === 2
    ? [HEADS.getOrInsertComputed(head, encodeUtf8), END]
    : [HEADS.getOrInsertComputed(`${head},`, encodeUtf8), body.subarray(1)];
}

export const PRETTY_JSON_MEDIA: Media = {
  ...JSON_MEDIA,
  object: (type, body) => [encodeUtf8(toIndentedJson({ ...type, ...parseJsonBytes(body) }))],
  *list({ type, head, itemsName, items, itemType }) {
    // The text ends with `[]` and the closing brace.
    const empty = toIndentedJson({ ...type, ...head, [itemsName]: [] });
    let before = `${empty.slice(0, -"]\n}".length)}\n    `;
    for (const item of items()) {
      const text = toIndentedJson({ ...itemType, ...parseJsonBytes(item) });
      yield encodeUtf8(`${before}${text.replaceAll("\n", "\n    ")}`);
      before = ",\n    ";
    }
    yield encodeUtf8(before.startsWith(",") ? "\n  ]\n}" : empty);
  },
};

/** Other requests get a turn after an object of this size is parsed. */
const TURN_FROM_BYTES = 64 * 1024;

export const YAML_MEDIA: Media = {
  ...JSON_MEDIA,
  contentType: "application/yaml",
  *object(type, body) {
    const value = { ...type, ...parseJsonBytes(body) };
    if (body.length >= TURN_FROM_BYTES) yield TURN;
    yield* yamlBytes(value);
  },
  *list({ type, head, itemsName, items, itemType }: ListParts) {
    yield encodeUtf8(`${stringify({ ...type, ...head }, KUBERNETES_YAML)}${itemsName}:`);
    let isEmpty = true;
    for (const item of items()) {
      if (isEmpty) yield encodeUtf8("\n");
      isEmpty = false;
      yield* yamlBytes([{ ...itemType, ...parseJsonBytes(item) }]);
    }
    if (isEmpty) yield encodeUtf8(" []\n");
  },
};

function parseJsonBytes(body: Uint8Array): Tree {
  return readJson(Buffer.from(body.buffer, body.byteOffset, body.length).toString("utf8")) as Tree; // This module has written the JSON.
}

function toIndentedJson(value: unknown): string {
  return writeJson(value, 2);
}
